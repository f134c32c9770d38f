/**
 * A broker's part of the metadata quorum, as in KRaft. A Raft group of all brokers replicates the metadata,
 * so each has a local copy that may be slightly stale. `sync` waits until it is current.
 */
import {
  CorruptFileError,
  crc32,
  type Env,
  type NodeId,
  Reader,
  replaceFile,
  scopedEnv,
  Writer,
} from '../../../src/index.ts';
import { CONFIG, type GroupOwner, type PeerMessage, RaftGroup } from '../../raft/system.ts';
import { type Change, change, nodeOf, Rules } from './changes.ts';
import { Controller } from './controller.ts';
import { MetadataMachine } from './machine.ts';
import type { MetadataMessage } from './messages.ts';
import { type MetadataState, NO_LEADER } from './state.ts';

const TICK_MS = 100;
const INCARNATIONS = 0x1_0000_0000_0000;
/** The file that holds this disk's unique id. */
const IDENTITY = 'identity';

const GROUP_CONFIG = { ...CONFIG, snapshotEntries: 500, trailingEntries: 500 } as const;

/** Called with true once the local metadata is current, or with false on timeout. */
type SyncCallback = (isLatest: boolean) => void;

export class MetadataQuorum implements GroupOwner {
  readonly #env: Env<MetadataMessage>;
  readonly #machine: MetadataMachine;
  readonly #rules: Rules;
  readonly #group: RaftGroup;
  readonly #controller: Controller;
  readonly #incarnation: number;
  #disk = 0;
  #isLeading = false;

  /** Callers of `sync`: those waiting, those whose request is in flight, and that request's id. */
  #waiting: SyncCallback[] = [];
  #inFlight: SyncCallback[] = [];
  #requestId: number;
  /** The index in the reply; 0 until it arrives. */
  #readIndex = 0;
  #requestedMs = 0;

  constructor(env: Env<MetadataMessage>, rules = new Rules()) {
    this.#env = env;
    this.#rules = rules;
    this.#machine = new MetadataMachine(rules);
    this.#controller = new Controller(env);
    this.#incarnation = 1 + env.random.int(INCARNATIONS);
    this.#requestId = env.random.int(INCARNATIONS);
    const wrap = (message: PeerMessage): MetadataMessage => ({ kind: 'raft', message });
    this.#group = new RaftGroup(scopedEnv(env, { files: '', wrap }), {
      machine: this.#machine,
      config: GROUP_CONFIG,
      owner: this,
    });
  }

  get state(): MetadataState {
    return this.#machine.state;
  }

  /** This broker's id; see `NodeState`. */
  get brokerId(): number {
    return 1 + this.#env.nodes.indexOf(this.#env.id);
  }

  nodeId(node: number): NodeId {
    return this.#env.nodes[node - 1]!;
  }

  /**
   * This process's registration (Kafka's broker epoch), or 0 until the metadata has it. Before that, the
   * metadata describes an earlier process and must not be acted on.
   */
  get registration(): number {
    const known = nodeOf(this.state, this.brokerId);
    return known?.incarnation === this.#incarnation ? known.registration : 0;
  }

  /** The random id of this data directory; 0 until it is read, which precedes any metadata. */
  get diskId(): number {
    return this.#disk;
  }

  get group(): RaftGroup {
    return this.#group;
  }

  get isController(): boolean {
    return this.#group.isLeader;
  }

  start(): void {
    this.#env.disk.read(IDENTITY, (error, content) => {
      if (error === null) this.#begin(readIdentity(content));
      else this.#createIdentity();
    });
  }

  /** Gives an empty disk its id before the broker contacts any other. */
  #createIdentity(): void {
    const disk = 1 + this.#env.random.int(INCARNATIONS);
    replaceFile(this.#env.disk, IDENTITY, identityOf(disk), (error) => {
      if (error === null) this.#begin(disk);
      else this.#env.after(TICK_MS, () => this.#createIdentity());
    });
  }

  #begin(disk: number): void {
    this.#disk = disk;
    this.#group.onStart();
    this.#tick();
  }

  onMessage(from: NodeId, message: MetadataMessage): void {
    switch (message.kind) {
      case 'raft':
        this.#group.onMessage(from, message.message);
        return;
      case 'alive':
        if (!this.#group.isLeader) return;
        this.#onHeartbeat(1 + this.#env.nodes.indexOf(from), message);
        return;
      case 'ask':
        this.#propose(message.change);
        return;
      case 'latest':
        this.#group.read((isReadable) => {
          if (isReadable)
            this.#env.send(from, { kind: 'latest-is', id: message.id, index: this.#machine.index });
        });
        return;
      case 'latest-is':
        if (message.id === this.#requestId) this.#readIndex = message.index;
    }
  }

  /** Proposes a change. It may be lost, so callers retry until they see the result. */
  submit(proposal: Change): void {
    if (this.#group.isLeader) this.#propose(proposal);
    else if (this.#group.leaderId !== '')
      this.#env.send(this.#group.leaderId, { kind: 'ask', change: proposal });
  }

  #propose(proposal: Change): void {
    if (!this.#group.isLeader || this.#rules.apply(this.state, proposal) === this.state) return;
    const writer = new Writer(64);
    change.encode(proposal, writer);
    this.#group.propose(writer.bytesCopy());
  }

  // ---- broker heartbeats ------------------------------------------------------------------------

  readonly #tick = (): void => {
    this.#env.after(TICK_MS, this.#tick);
    // The election may have been won earlier in this turn.
    this.#followLeadership();
    const alive = { kind: 'alive', incarnation: this.#incarnation, disk: this.#disk } as const;
    if (this.#group.isLeader) {
      this.#onHeartbeat(this.brokerId, alive);
      for (const proposal of this.#controller.due(this.state)) this.#propose(proposal);
    } else if (this.#group.leaderId !== '') this.#env.send(this.#group.leaderId, alive);
  };

  #followLeadership(): void {
    if (this.#group.isLeader && !this.#isLeading) this.#controller.onElected();
    this.#isLeading = this.#group.isLeader;
  }

  #onHeartbeat(node: number, alive: { incarnation: number; disk: number }): void {
    const proposal = this.#controller.onHeartbeat(this.state, { node, ...alive });
    if (proposal !== null) this.#propose(proposal);
  }

  // ---- linearizable metadata reads --------------------------------------------------------------

  /** Calls back once the local metadata has everything committed before this call. */
  sync(done: SyncCallback): void {
    this.#waiting.push(done);
  }

  /** Call at the end of each turn. */
  endTurn(): void {
    this.#followLeadership();
    this.#completeSync();
    if (this.#waiting.length > 0 && this.#inFlight.length === 0) this.#requestReadIndex();
    this.#group.flush();
  }

  #requestReadIndex(): void {
    this.#inFlight = this.#waiting;
    this.#waiting = [];
    this.#readIndex = 0;
    this.#requestedMs = this.#env.monotonic();
    const id = ++this.#requestId;
    if (this.#group.isLeader)
      this.#group.read((isReadable) => {
        if (isReadable && id === this.#requestId) this.#readIndex = this.#machine.index;
      });
    else if (this.#group.leaderId !== '') this.#env.send(this.#group.leaderId, { kind: 'latest', id });
  }

  #completeSync(): void {
    if (this.#inFlight.length === 0) return;
    const isLatest = this.#readIndex > 0 && this.#machine.index >= this.#readIndex;
    if (!isLatest && this.#env.monotonic() - this.#requestedMs < SYNC_TIMEOUT_MS) return;
    const callbacks = this.#inFlight;
    this.#inFlight = [];
    for (const done of callbacks) done(isLatest);
  }

  onApplied(): void {}
  onLeadershipLost(): void {}

  status(): Readonly<Record<string, string | number | boolean | null>> {
    const { term, leader, commitIndex } = this.#group.status();
    const partitions = this.state.topics.flatMap((topic) => topic.partitions);
    return {
      term: term!,
      controller: leader!,
      commitIndex: commitIndex!,
      offlinePartitions: partitions.filter((each) => each.leader === NO_LEADER).length,
      underReplicatedPartitions: partitions.filter(({ isr, replicas }) => isr.length < replicas.length)
        .length,
      underMinIsrPartitions: partitions.filter(({ isr, minIsr }) => isr.length < minIsr).length,
    };
  }
}

const IDENTITY_BYTES = 8;

function identityOf(disk: number): Uint8Array {
  const writer = new Writer(16).f64(disk);
  return writer.u32(crc32(writer.buffer, 0, IDENTITY_BYTES)).bytesCopy();
}

/** Verifies the checksum, because a wrong id would make this disk look empty. */
function readIdentity(content: Uint8Array): number {
  const hasRightSize = content.length === IDENTITY_BYTES + 4;
  if (!hasRightSize || new Reader(content, IDENTITY_BYTES).u32() !== crc32(content, 0, IDENTITY_BYTES))
    throw new CorruptFileError(`${IDENTITY} is damaged: nobody knows whose disk this is`);
  return new Reader(content).f64();
}

/** Timeout for a ReadIndex request. */
const SYNC_TIMEOUT_MS = 300;
