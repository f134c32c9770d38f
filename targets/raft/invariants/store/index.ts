/**
 * Checks the state machine against a reference model. Replicas agree even if all of them are wrong, and
 * clients see only a part of the state. The run merely records the commands and some replies; they are
 * replayed at its end.
 */
import {
  hash3,
  type InvariantMonitor,
  type NodeId,
  type ObservedCluster,
  type RunningNode,
} from '../../../../src/index.ts';
import { counted } from '../../../shared/invariants/wording.ts';
import { ENTRY } from '../../consensus/entry.ts';
import type { Message, Reply, Request } from '../../messages.ts';
import { storeConfigOf } from '../../settings.ts';
import { REQUEST } from '../../store/protocol.ts';
import { readResponse, splitBatch } from '../../store/responses.ts';
import { Store } from '../../store/store.ts';
import type { StoreServer } from '../../store-server.ts';
import { audit, difference } from './audit.ts';
import { type Command, Replay } from './replay.ts';

/** Longer runs are checked up to this log index. */
const ENTRIES_MAX = 5000;
/** The gap between two sampled requests grows by one after this many samples. */
const SAMPLES_PER_GAP = 4;
/** Larger replies are slow to compare, and may have been cut off at the store's limit. */
const REPLY_BYTES_MAX = 4096;

interface Exchange {
  readonly node: NodeId;
  readonly request: Request;
  readonly reply: Reply;
}

type Node = RunningNode<StoreServer>;

export class StoreModel implements InvariantMonitor<StoreServer, Message> {
  readonly #cluster: ObservedCluster<StoreServer>;
  readonly #commands: Command[] = [];
  /** The log has been recorded up to here. */
  #index = 0;
  readonly #exchanges: Exchange[] = [];
  /** The sampled request that awaits its reply, and how many requests remain until the next sample. */
  #sampled: Request | null = null;
  #gap = 0;

  constructor(cluster: ObservedCluster<StoreServer>) {
    this.#cluster = cluster;
  }

  onMessage(_node: Node, _from: NodeId, message: Message): void {
    if (message.kind !== 'request' || (message.f !== 'command' && message.f !== 'query')) return;
    if (this.#gap-- > 0 || this.#index >= ENTRIES_MAX) return;
    this.#sampled = message;
    this.#gap = 2 + this.#exchanges.length / SAMPLES_PER_GAP;
  }

  onSend({ id }: Node, _to: NodeId, reply: Message): void {
    const request = this.#sampled;
    if (reply.kind !== 'reply' || request?.sequence !== reply.sequence || request.session !== reply.session)
      return;
    if (reply.status === 'ok' && reply.body.length <= REPLY_BYTES_MAX)
      this.#exchanges.push({ node: id, request, reply });
  }

  afterTurn({ program: { group } }: Node): void {
    const { log } = group;
    const end = Math.min(group.lastApplied, ENTRIES_MAX);
    while (this.#index < end && this.#index >= log.baseIndex && this.#index < log.lastIndex) {
      const { kind, data } = log.at(++this.#index);
      if (kind === ENTRY.command)
        this.#commands.push({ index: this.#index, data, timeMs: this.#cluster.timeMs });
    }
  }

  atEnd(): void {
    const replay = new Replay(this.#cluster);
    const exchanges = this.#exchanges.filter(({ reply }) => reply.index <= this.#index);
    exchanges.sort((a, b) => b.reply.index - a.reply.index);
    const checkBefore = (index: number) => {
      while (exchanges.length > 0 && exchanges.at(-1)!.reply.index < index)
        this.#checkReply(replay, exchanges.pop()!);
    };
    for (const command of this.#commands) {
      checkBefore(command.index);
      if (!replay.apply(command)) return;
    }
    checkBefore(Number.POSITIVE_INFINITY);
    this.#checkState(replay);
  }

  #checkReply(replay: Replay, { node, request, reply }: Exchange): void {
    const { f, session, sequence, body } = request;
    const last = replay.sessions.get(session);
    if (f === 'command' && last?.request.sequence !== sequence) {
      this.#fail(
        node,
        `acknowledged command ${sequence} of client ${session} at log index ${reply.index}, ` +
          `where it is not that client's last applied command`,
      );
      return;
    }
    const expected = f === 'query' ? replay.respond(body, 0) : last!.responses;
    if (expected === null) return;
    const bodies = body[0] === REQUEST.batch ? splitBatch(reply.body) : [reply.body];
    const found = difference('the response list', bodies.map(readResponse), expected);
    if (found !== '')
      this.#fail(node, `answered a ${f} of client ${session} wrongly at log index ${reply.index}: ${found}`);
  }

  /** Reads one node, and a copy restored from its snapshot. Which node and keys differs from run to run. */
  #checkState(replay: Replay): void {
    let draws = 0;
    const pick = (count: number) =>
      (hash3(this.#index, Math.floor(this.#cluster.timeMs), draws++) >>> 0) % count;
    const nodes = this.#cluster.nodes.filter(
      ({ program }) => program?.group.inspect().appliedIndex === this.#index,
    );
    if (nodes.length === 0) return;
    const { id, program } = nodes[pick(nodes.length)]!;
    const { store } = program!;
    const { sessions } = program!.replicatedState();
    if (sessions !== replay.sessions.size)
      this.#fail(
        id,
        `has ${counted(sessions!, 'client session')}, but applying its log should have created ${replay.sessions.size}`,
      );
    const found = audit(store, replay, pick);
    if (found !== '') this.#fail(id, found);
    else {
      const lost = audit(this.#copyOf(store), replay, pick);
      if (lost !== '') this.#fail(id, `has a snapshot that ${lost}`);
    }
  }

  #copyOf(store: Store): Store {
    const copy = new Store(storeConfigOf(this.#cluster.settings));
    const capture = store.capture(this.#index, 0);
    for (let part = capture.next(); part !== null; part = capture.next()) copy.restore(part);
    capture.close();
    return copy;
  }

  #fail(node: NodeId, deed: string): void {
    this.#cluster.fail({ invariant: 'store-model', message: `${node} ${deed}`, nodes: [node] });
  }
}
