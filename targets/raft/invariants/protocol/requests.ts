/** How a leader must treat client requests during one term: ReadIndex, leases, backpressure and transfers. */
import type { NodeId } from '../../../../src/index.ts';
import { readChange, readOutcome } from '../../admin.ts';
import type { MemberState } from '../../consensus/group.ts';
import type { Reply, Request } from '../../messages.ts';
import type { LeaderRules } from './leader.ts';
import { FAST_CLOCK, SLOW_CLOCK, type Turn } from './turn.ts';

interface Read {
  readonly request: Request;
  /** When it arrived: the highest commit index of any node, and the latest round that had been sent. */
  readonly commitIndex: number;
  readonly round: number;
}

export class RequestRules {
  readonly #turn: Turn;
  readonly #leader: LeaderRules;
  /** In order of arrival. A reply to a client that is gone is not observed. */
  readonly #reads: Read[] = [];
  /** The read of this turn, if the lease covers it. */
  #leaseRead: Read | null = null;
  /** By session, the sequence number of a command that this leader has proposed and not yet answered. */
  readonly #proposed = new Map<string, number>();
  #transfer: { readonly to: NodeId; readonly startedMs: number } | null = null;

  constructor(turn: Turn, leader: LeaderRules) {
    this.#turn = turn;
    this.#leader = leader;
  }

  /** `commitIndex` is the highest of any node. */
  onRequest(request: Request, commitIndex: number): void {
    const { before, group, cluster, id } = this.#turn;
    if (request.f === 'query' || request.f === 'members') {
      const read = { request, commitIndex, round: this.#leader.round };
      if (group.leaseRemainingMs > 0 && before.appliedIndex === before.commitIndex) this.#leaseRead = read;
      else this.#reads.push(read);
    } else if (request.f === 'lead') {
      const { node } = readChange(request.body);
      if (node !== id && before.members.voters.includes(node))
        this.#transfer = { to: node, startedMs: cluster.timeMs };
    }
  }

  onReply(reply: Reply): void {
    const { message } = this.#turn;
    if (message?.kind === 'request' && isReplyTo(reply, message)) this.#onImmediateReply(message, reply);
    if (this.#proposed.get(reply.session) === reply.sequence && reply.attempt === 0)
      this.#proposed.delete(reply.session);
    if (this.#leaseRead !== null) {
      this.#checkFresh(this.#leaseRead, reply);
      return;
    }
    const at = this.#reads.findIndex(({ request }) => isReplyTo(reply, request));
    if (at < 0) return;
    const read = this.#reads.splice(0, at + 1)[at]!;
    if (reply.status !== 'ok') return;
    this.#checkFresh(read, reply);
    const isConfirmedIn = (state: MemberState) =>
      this.#leader.hasQuorum(state, ({ round }) => round > read.round);
    if (!isConfirmedIn(this.#turn.before) && !isConfirmedIn(this.#turn.group.inspect()))
      this.#turn.fail('read-index', 'served a read before a quorum had confirmed a later heartbeat');
  }

  #checkFresh({ commitIndex }: Read, { status, index }: Reply): void {
    if (status === 'ok' && index < commitIndex)
      this.#turn.fail('read-index', `served a read at index ${index} after ${commitIndex} was committed`);
  }

  #onImmediateReply({ f, session, sequence, body }: Request, reply: Reply): void {
    const { before, config, id } = this.#turn;
    if (f === 'command' && reply.status === 'busy') {
      if (pendingOf(before) < config.pendingEntries && !this.#isTransferring(FAST_CLOCK))
        this.#turn.fail('backpressure', `rejected a command with ${pendingOf(before)} entries pending`);
    } else if (f === 'command' && (reply.status !== 'ok' || this.#proposed.get(session) === sequence))
      this.#turn.fail('leader-duties', `did not answer a command of ${session} when it applied it`);
    else if (f === 'lead') {
      const { node } = readChange(body);
      const expected = node === id ? 'done' : before.members.voters.includes(node) ? 'busy' : 'impossible';
      const actual = reply.status === 'ok' ? readOutcome(reply.body) : reply.status;
      if (actual !== expected)
        this.#turn.fail('leadership-transfer', `answered a transfer to ${node} with ${actual}`);
    }
  }

  #isTransferring(clockRatio: number): boolean {
    const { cluster, config } = this.#turn;
    return (
      this.#transfer !== null && cluster.timeMs - this.#transfer.startedMs < clockRatio * config.electionMaxMs
    );
  }

  afterTurn(after: MemberState): void {
    const { before, message, config } = this.#turn;
    if (this.#leaseRead !== null && after.pendingReads > before.pendingReads)
      this.#turn.fail('read-index', 'did not serve a read under its lease');
    this.#leaseRead = null;
    if (message?.kind === 'request' && message.f === 'command' && after.lastIndex > before.lastIndex) {
      this.#proposed.set(message.session, message.sequence);
      if (pendingOf(before) >= config.pendingEntries || this.#isTransferring(SLOW_CLOCK))
        this.#turn.fail('backpressure', 'accepted a command beyond its limit or during a transfer');
    }
    if (!this.#leader.isUndisturbed) return;
    if (this.#transfer !== null && !this.#leader.hasHandedOver) this.#checkHandOver(after, this.#transfer.to);
    if (after.commitIndex >= this.#leader.firstIndex) this.#checkRound(after);
  }

  #checkHandOver({ lastIndex }: MemberState, to: NodeId): void {
    const { isSteady, acked } = this.#leader.peer(to);
    if (isSteady && acked === lastIndex && this.#isTransferring(SLOW_CLOCK))
      this.#turn.fail('leadership-transfer', `did not hand over to ${to}, which has caught up`);
  }

  /** Once the latest round is confirmed, it has served its reads and, if so configured, renewed the lease. */
  #checkRound(after: MemberState): void {
    const { config, cluster, group } = this.#turn;
    const leader = this.#leader;
    const isWaiting = after.pendingReads > 0 && after.appliedIndex === after.commitIndex;
    const isRecent = cluster.timeMs - leader.roundMs < config.electionMinMs / 2;
    const lacksLease = config.leaseReads && isRecent && !leader.hasHandedOver && group.leaseRemainingMs <= 0;
    if (!isWaiting && !lacksLease) return;
    if (leader.round <= leader.firstRound || after.members.voters.length === 1) return;
    if (!leader.hasQuorum(after, ({ isSteady, round }) => isSteady && round >= leader.round)) return;
    const lack = isWaiting ? 'keeps reads waiting' : 'has no lease';
    this.#turn.fail('read-index', `${lack} although a quorum has confirmed its latest heartbeat`);
  }
}

function isReplyTo({ session, sequence }: Reply, request: Request): boolean {
  return sequence === request.sequence && session === request.session;
}

function pendingOf({ lastIndex, appliedIndex }: MemberState): number {
  return lastIndex - (appliedIndex ?? 0);
}
