/**
 * The state that all components of a Raft node share: role, term, vote, log and commit index, their
 * durability, and the node's only timer. `group.ts` lists the components.
 */
import type { DiskError, DurableEnv, Env, NodeId, Timer } from '../../../src/index.ts';
import type { StateMachine } from '../state-machine.ts';
import type { RaftConfig } from './config.ts';
import type { Entry } from './entry.ts';
import { Log } from './log.ts';
import { isVoter, MemberHistory } from './members.ts';
import type { PeerMessage } from './messages.ts';
import { RecoveredLog } from './recovered-log.ts';
import type { Snapshot } from './snapshot.ts';
import { type HardState, Wal, type WalOwner } from './wal.ts';

export type RaftState = 'starting' | 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'stopped';

/** Options for constructing a group. */
export interface GroupOptions {
  /** The voters of the initial configuration; defaults to all nodes. Other nodes can join later. */
  readonly bootstrapVoters?: readonly NodeId[];
  /** Which nodes may ever be members, for ids that are not known in advance. Defaults to `env.nodes`. */
  readonly isAllowedMember?: (node: NodeId) => boolean;
  readonly machine: StateMachine;
  readonly config: RaftConfig;
  readonly owner: GroupOwner;
}

/** Callbacks to the server that embeds the group. */
export interface GroupOwner {
  /** Called on every node after a command is applied. The leader replies to the client. */
  onApplied(command: Uint8Array, response: Uint8Array, index: number): void;
  /** This node is no longer the leader. Its pending proposals may still commit. */
  onLeadershipLost(): void;
}

interface DeferredMessage {
  readonly to: NodeId;
  readonly message: PeerMessage;
}

/** What the core reports to the other components. */
export interface CoreEvents {
  onNewTerm(): void;
  /** Called before the state changes to follower. */
  onLeadershipLost(): void;
  onMembersChanged(): void;
  /** An fsync has completed. */
  onSynced(): void;
  onHeartbeatTimer(): void;
  onCandidateTimer(): void;
  onElectionTimeout(): void;
  /** An assertion has failed, and continuing could corrupt data. */
  onInvariantViolated(reason: string): void;
}

export class RaftCore implements WalOwner {
  readonly env: Env<PeerMessage>;
  readonly config: RaftConfig;
  readonly owner: GroupOwner;
  readonly machine: StateMachine;
  readonly members: MemberHistory;
  readonly isAllowedMember: (node: NodeId) => boolean;
  state: RaftState = 'starting';
  term = 0;
  /** The paper's `votedFor`; empty if this node has not voted in the current term. */
  vote = '';
  /** The hard state says that the group is bootstrapped. */
  isBootstrapRecorded = false;
  /** The leader of the current term; empty if unknown. */
  leader = '';
  /** When this node last heard from a leader. */
  leaderContactMs = Number.NEGATIVE_INFINITY;
  readonly log = new Log();
  recovered = new RecoveredLog();
  readonly wal: Wal;
  commitIndex = 0;
  readonly #events: CoreEvents;
  /** When the election timeout expires, on the monotonic clock. */
  #electionDeadlineMs = 0;
  #timeoutMs = 0;
  #timer: Timer | null = null;
  #deferred: DeferredMessage[] = [];

  constructor(env: Env<PeerMessage>, options: GroupOptions, events: CoreEvents) {
    const { machine, config, owner, bootstrapVoters = env.nodes } = options;
    this.isAllowedMember = options.isAllowedMember ?? ((node) => env.nodes.includes(node));
    this.#events = events;
    this.env = env;
    this.config = config;
    this.owner = owner;
    this.machine = machine;
    this.members = new MemberHistory(bootstrapVoters);
    this.wal = this.newWal(env);
  }

  protected newWal(env: DurableEnv): Wal {
    return new Wal(env, { segmentBytes: this.config.segmentBytes, owner: this });
  }

  /** `promise` is a constant. Where the values matter, test the condition and call `invariantViolated`. */
  assert(holds: boolean, promise: string): void {
    if (!holds) this.invariantViolated(promise);
  }

  invariantViolated(reason: string): void {
    this.#events.onInvariantViolated(reason);
  }

  /**
   * The group has committed its first entry. From then on, a majority is a quorum; see `admission.ts`. An
   * installed snapshot proves it before the hard state does.
   */
  get isBootstrapped(): boolean {
    return this.isBootstrapRecorded || this.commitIndex > 0;
  }

  /** Only voters may campaign. */
  get isVoter(): boolean {
    return isVoter(this.members.latest, this.env.id);
  }

  /** False until recovery has finished, and after a disk failure. */
  get isRunning(): boolean {
    return this.state !== 'starting' && this.state !== 'stopped';
  }

  // ---- terms and leaders ------------------------------------------------------------------------

  /** Steps down to follower on seeing a higher term (paper, section 5.1). */
  observeTerm(term: number): void {
    if (term > this.term) {
      this.enterTerm(term, '');
      this.becomeFollower();
    }
  }

  enterTerm(term: number, vote: NodeId): void {
    if (term <= this.term) this.invariantViolated(`term ${term} would be entered after term ${this.term}`);
    this.assert(vote === '' || this.state === 'candidate', 'only a candidate starts a term with a vote');
    this.term = term;
    this.vote = vote;
    this.leader = '';
    this.#events.onNewTerm();
    this.saveHardState();
  }

  castVote(candidate: NodeId): void {
    this.assert(this.vote === '', 'a node votes at most once per term');
    this.assert(this.state === 'follower' || this.state === 'pre-candidate', 'a candidate votes for itself');
    this.vote = candidate;
    this.saveHardState();
  }

  becomeFollower(): void {
    if (this.state === 'leader') {
      this.env.log({ name: 'became-follower', term: this.term });
      this.#events.onLeadershipLost();
      this.owner.onLeadershipLost();
    }
    if (this.state !== 'follower') this.resetElectionTimer();
    this.state = 'follower';
  }

  /** Accepts the sender as the leader of the current term and postpones the election timeout. */
  follow(leader: NodeId): void {
    if (this.state === 'leader')
      this.invariantViolated(`${leader} and ${this.env.id} both lead term ${this.term}`);
    this.becomeFollower();
    this.leader = leader;
    // A node that lost its disk may already have voted in this term. This prevents a second vote.
    if (this.vote === '') this.castVote(leader);
    this.leaderContactMs = this.env.monotonic();
    this.#electionDeadlineMs = this.leaderContactMs + this.#timeoutMs;
  }

  hasRecentLeader(): boolean {
    if (this.state === 'leader') return true;
    return this.env.monotonic() - this.leaderContactMs < this.config.electionMinMs;
  }

  /** Ends recovery. */
  startAsFollower(): void {
    if (this.mayHaveGrantedLease()) this.leaderContactMs = this.env.monotonic();
    this.becomeFollower();
    this.armTimer(this.#timeoutMs);
  }

  /** Leader stickiness must survive a restart, because a leader's lease may depend on this node. */
  protected mayHaveGrantedLease(): boolean {
    return this.term > 0;
  }

  // ---- the log ----------------------------------------------------------------------------------

  appendEntry(entry: Entry): void {
    const { lastTerm } = this.log;
    if (entry.term < lastTerm)
      this.invariantViolated(`an entry of term ${entry.term} would follow one of term ${lastTerm}`);
    if (this.state === 'leader') this.assert(entry.term === this.term, 'a leader appends in its own term');
    else this.assert(this.state === 'follower', 'a candidate does not change its log');
    this.log.append(entry);
    this.wal.putEntry(this.log.lastIndex, entry);
    if (this.members.append(this.log.lastIndex, entry)) this.#events.onMembersChanged();
  }

  truncateAfter(index: number): void {
    if (index < this.commitIndex)
      this.invariantViolated(`the log would be cut at ${index}, below commit index ${this.commitIndex}`);
    this.assert(this.state === 'follower', 'only a follower truncates its log');
    this.log.truncateAfter(index);
    if (this.members.truncateAfter(index)) this.#events.onMembersChanged();
    this.wal.truncated(index);
  }

  compactTo(index: number): void {
    this.assert(index <= this.commitIndex, 'only committed entries are compacted');
    this.log.compactTo(index);
    this.members.compactTo(index);
  }

  /** Discards the whole log in favour of a snapshot. */
  resetLog({ index, term, members }: Snapshot): void {
    this.assert(this.state !== 'leader', 'a leader never discards its log');
    this.assert(index === this.commitIndex, 'a log is replaced by a snapshot of all committed entries');
    this.log.reset(index, term);
    this.members.reset(index, members);
    this.#events.onMembersChanged();
    this.wal.reset(index);
  }

  // ---- durability -------------------------------------------------------------------------------

  /** The persistent state other than the log. */
  hardState(): HardState {
    return { term: this.term, vote: this.vote, isBootstrapped: this.isBootstrapRecorded };
  }

  saveHardState(): void {
    this.wal.putHardState(this.hardState());
  }

  /** Defers the message until the term and vote are durable, as figure 2 of the paper requires. */
  sendWhenDurable(to: NodeId, message: PeerMessage): void {
    if (this.wal.hardStateDurable) this.env.send(to, message);
    else this.#deferred.push({ to, message });
  }

  onSynced(): void {
    if (this.wal.hardStateDurable && this.#deferred.length > 0) {
      for (const { to, message } of this.#deferred) this.env.send(to, message);
      this.#deferred = [];
    }
    this.#events.onSynced();
  }

  /** Fail-stop: the node sends nothing more. A restart recovers whatever reached the disk. */
  onDiskError(operation: string, error: DiskError): void {
    if (this.state === 'stopped') return;
    this.env.log({ name: 'disk-failed', operation, error });
    this.state = 'stopped';
    this.#timer?.cancel();
  }

  // ---- the timer --------------------------------------------------------------------------------

  /** Picks a new election timeout at random, which resolves split votes (paper, section 5.2). */
  resetElectionTimer(): void {
    this.#timeoutMs = this.#electionTimeoutMs();
    this.#electionDeadlineMs = this.env.monotonic() + this.#timeoutMs;
  }

  #electionTimeoutMs(): number {
    const { electionMinMs, electionMaxMs } = this.config;
    return electionMinMs + this.env.random.unit() * (electionMaxMs - electionMinMs);
  }

  /** Sets the node's only timer, which drives heartbeats and checks the election deadline. */
  armTimer(ms: number): void {
    this.#timer?.cancel();
    this.#timer = this.env.after(ms, this.#onTimer);
  }

  readonly #onTimer = (): void => {
    if (this.state === 'stopped') return;
    if (this.state === 'leader') this.#events.onHeartbeatTimer();
    else if (this.#electionDeadlineMs <= this.env.monotonic()) {
      if (this.isVoter) this.#events.onElectionTimeout();
      this.resetElectionTimer();
    } else if (this.state !== 'follower') this.#events.onCandidateTimer();
    this.armTimer(this.#nextTimerDelayMs());
  };

  /** Leaders and candidates retransmit every heartbeat interval; followers wait for the election deadline. */
  #nextTimerDelayMs(): number {
    if (this.state === 'leader') return this.config.heartbeatMs;
    const leftMs = Math.max(1, this.#electionDeadlineMs - this.env.monotonic());
    return this.state === 'follower' ? leftMs : Math.min(leftMs, this.config.heartbeatMs);
  }
}
