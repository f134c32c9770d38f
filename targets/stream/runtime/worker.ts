/**
 * A worker in one attempt of a job. It reads its share of the sources, and runs every stage for its key
 * groups. Any failure ends the attempt, and the next one restarts from the last checkpoint.
 */

import { assert } from '../../../src/index.ts';
import { type Isolation, type ProducerId, Table } from '../../log/system.ts';
import type { StreamEvent } from '../api/job.ts';
import { DiskBackend } from '../disk-state/disk-backend.ts';
import type { LocalStores } from '../disk-state/local-stores.ts';
import type { SourceOffset, StreamMessage } from '../messages.ts';
import type { RunnerObserver, WorkerObserver } from '../observer.ts';
import { settingsOf } from '../settings.ts';
import type { Assignment } from './assignment.ts';
import { Gate, type GateOwner } from './gate.ts';
import type { Item } from './item.ts';
import { type KeyChange, KeyedState, StateVersionError, type StoredKey } from './keyed-state.ts';
import { OutputBuffer, type OutputHint } from './output-buffer.ts';
import { OutputChannel } from './output-channel.ts';
import { restoreState } from './restore.ts';
import { SourcePart } from './source-part.ts';
import { StagePart } from './stage-part.ts';
import {
  KEY_COUNT,
  outputValue,
  readStateValue,
  stateTopic,
  stateValue,
  UNKNOWN_COUNT,
  WATERMARK,
  withStorableKey,
} from './topics.ts';
import { TransactionWriter } from './transaction-writer.ts';

export interface WorkerOptions extends Assignment {
  /** Selects the disk backend. */
  readonly stores?: LocalStores | undefined;
  readonly observer?: RunnerObserver | undefined;
  /** Opens a state topic and returns its partitions by key group. */
  openState(topic: string, done: (partitions: readonly number[]) => void): void;
  send(to: number, message: StreamMessage): void;
  /** Sends a message to the attempt's manager. */
  notifyManager(message: StreamMessage): void;
}

/** With the disk backend: the size of a fetch and of its steps, and how much of a full copy is buffered. */
const FETCH_BYTES = 128 << 10;
const STEP_RECORDS = 16;
const COPY_BYTES = 1 << 20;

interface Stage {
  readonly part: StagePart;
  readonly gate: Gate;
  /** The channels from the previous stage on this worker to this stage on the other workers. */
  readonly channels: ReadonlyMap<number, OutputChannel>;
  /** The last sequence number received from each worker. */
  readonly received: Map<number, number>;
}

export class Worker {
  protected readonly options: WorkerOptions;
  readonly #stages: readonly Stage[];
  /** The state backend: either each stage's keys in memory, or the disk. */
  readonly #memory: readonly KeyedState[];
  readonly #disk: DiskBackend | undefined;
  readonly #source: SourcePart;
  readonly #observer: WorkerObserver | undefined;
  /** The output of the last stage since the last barrier. */
  readonly #output: OutputBuffer;
  /** The writes collected so far for the checkpoint in progress. */
  #writes = new TransactionWriter();
  #checkpoint: {
    readonly number: number;
    readonly producer: ProducerId;
    readonly sources: readonly SourceOffset[];
    /** The savepoint's partitions by key group; empty if there is no savepoint. */
    readonly savepointPartitions: readonly number[];
  } | null = null;
  /** The last checkpoint whose barrier has passed all stages. */
  #passed = 0;
  #isStarted = false;
  #isStopped = false;

  constructor(options: WorkerOptions) {
    this.options = options;
    const { job, self, placement, sources, stores } = options;
    this.#output = new OutputBuffer(job);
    this.#memory = stores === undefined ? job.stages.map((operator) => new KeyedState(operator)) : [];
    this.#disk = stores && this.#newDiskBackend(stores);
    this.#stages = job.stages.map((_, stage) => this.#newStage(stage));
    this.#observer = options.observer?.observeWorker(
      options,
      this.#stages.map(({ part }) => part),
    );
    const sourceOf = (partition: number) =>
      job.sources.find(({ topic }) => options.partitions.sources.get(topic)!.includes(partition))!;
    this.#source = new SourcePart(
      {
        link: options.link,
        fetchBytes: stores && FETCH_BYTES,
        stepRecords: stores && STEP_RECORDS,
        sourceOf,
        onPolled: (polled) => this.#observer?.onPolled(polled),
        onEvent: (event) => this.#emit(0, event),
        onWatermark: (timeMs) => this.#broadcast(0, { kind: 'watermark', timeMs }),
        isFull: () => this.#isStopped || this.#isFull,
      },
      placement.shareOf(self, sources),
    );
  }

  #newDiskBackend(stores: LocalStores): DiskBackend {
    return new DiskBackend({
      ...this.options,
      stores,
      restored: (stored) => this.restored(stored),
      onKeyRestored: (stage, key, stored) => this.#observer?.onKeyRestored(stage, key, stored),
      onWatermarkRestored: (stage, timeMs) => this.#restoreWatermark(stage, timeMs),
      onFailed: () => this.stop(),
    });
  }

  #newStage(stage: number): Stage {
    const { attempt, job, link, self, placement, send } = this.options;
    const onEmit = (event: StreamEvent, hint?: OutputHint): void => {
      this.#observer?.onEmit(stage, event);
      this.#emit(stage + 1, event, hint);
    };
    const part = new StagePart(
      job.stages[stage]!,
      { onEmit },
      this.#memory[stage] ?? this.#disk!.keys[stage]!,
    );
    const input: GateOwner = {
      onEvent: (event) => {
        part.onEvent(event);
        this.#observer?.onEvent(stage, event);
      },
      onWatermark: (timeMs) => {
        part.onWatermark(timeMs);
        this.#observer?.onWatermark(stage, timeMs);
        this.#broadcast(stage + 1, { kind: 'watermark', timeMs });
      },
      onBarrier: (checkpoint) => this.#onBarrier(stage, checkpoint),
    };
    const inbox = this.#disk?.newInbox(part, {
      ...input,
      onBarrier: (checkpoint, resume) => this.#onBarrier(stage, checkpoint, resume),
      onOverfull: (checkpoint, resume) => this.#spill(stage, checkpoint, resume),
    });
    const gate = this.newGate(placement.workers, inbox ?? input);
    const others = placement.workers.filter((worker) => worker !== self);
    const nowMs = () => link.env.monotonic();
    const channelTo = (to: number) =>
      new OutputChannel({ attempt, stage, nowMs, send: (message) => send(to, message) });
    return { part, gate, channels: new Map(others.map((to) => [to, channelTo(to)])), received: new Map() };
  }

  protected newGate(...options: ConstructorParameters<typeof Gate>): Gate {
    return new Gate(...options);
  }

  /** Restores the state of this worker's keys from the last checkpoint. */
  restore(done: () => void): void {
    const { openState, state } = this.options;
    const onRestored = (): void => {
      if (this.#isFromSavepoint) for (const keys of this.#memory) keys.markAllDirty();
      this.#observer?.onRestored();
      done();
    };
    openState(state, (partitions) => {
      if (this.#disk === undefined) this.#restoreFrom(partitions, onRestored);
      else this.#disk.restore(this.ownGroups(), partitions, this.isolation(), onRestored);
    });
  }

  /** If so, the first checkpoint must write every key to the job's own changelog. */
  get #isFromSavepoint(): boolean {
    return this.options.state !== stateTopic(this.options.job.name);
  }

  #restoreFrom(partitions: readonly number[], done: () => void): void {
    const own = this.ownGroups().map((group) => partitions[group]!);
    restoreState(own, {
      tableOf: (partition) => new Table(this.options.link, partition, this.isolation()),
      onKey: (stage, key, stored) => {
        const keys = this.#memory[stage];
        if (keys === undefined || this.#isStopped) return;
        if (key !== WATERMARK) this.#restore(keys, key, readStateValue(stored));
        else this.#restoreWatermark(stage, Number(stored));
      },
      onKeyCount: (partition, count) => {
        if (count !== UNKNOWN_COUNT) this.#writes.add(partition, KEY_COUNT, UNKNOWN_COUNT);
      },
      done,
    });
  }

  #restoreWatermark(stage: number, timeMs: number): void {
    const { part } = this.#stages[stage]!;
    part.watermarkMs = Math.max(part.watermarkMs, timeMs);
  }

  protected restored(stored: StoredKey | null): StoredKey | null {
    return stored;
  }

  protected isolation(): Isolation {
    return 'committed';
  }

  /** Unreadable state fails the attempt, instead of being dropped silently. */
  #restore(keys: KeyedState, key: string, stored: StoredKey | null): void {
    try {
      keys.restore(key, this.restored(stored));
    } catch (error) {
      if (!(error instanceof StateVersionError)) throw error;
      this.stop();
      this.#fail(error.message);
    }
  }

  /** The key groups that this worker owns. */
  protected ownGroups(): readonly number[] {
    return this.options.placement.groupsOf(this.options.self);
  }

  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    this.#observer?.onStart();
    this.#source.start();
  }

  // ---- events -----------------------------------------------------------------------------------

  #emit(stage: number, emitted: StreamEvent, hint?: OutputHint): void {
    const event = withStorableKey(emitted);
    const next = this.#stages[stage];
    if (next === undefined) {
      this.#output.add(event, hint);
      return;
    }
    const { self, placement } = this.options;
    const to = placement.workerOf(event.key);
    if (to === self) next.gate.acceptEvent(self, event);
    else next.channels.get(to)!.put({ kind: 'event', event });
  }

  #broadcast(stage: number, item: Item): void {
    const next = this.#stages[stage];
    if (next === undefined) return;
    for (const channel of next.channels.values()) channel.put(item);
    next.gate.accept(this.options.self, [item]);
  }

  get #isFull(): boolean {
    if (this.#disk?.isFull) return true;
    return this.#stages.some(({ channels }) => [...channels.values()].some((channel) => channel.isFull));
  }

  /** Processes each message once and in order, despite loss and duplication. */
  onItems(from: number, { items, number, stage }: Extract<StreamMessage, { kind: 'items' }>): void {
    const { gate, received } = this.#stages[stage]!;
    const last = received.get(from) ?? 0;
    if (this.#isStarted && this.isNext(number, last)) {
      received.set(from, number);
      gate.accept(from, items);
    }
    const { attempt, send } = this.options;
    send(from, { kind: 'items-ack', attempt, stage, number: received.get(from) ?? 0 });
  }

  protected isNext(number: number, last: number): boolean {
    return number === last + 1;
  }

  onItemsAck(from: number, { number, stage }: Extract<StreamMessage, { kind: 'items-ack' }>): void {
    this.#stages[stage]!.channels.get(from)?.onAck(number);
  }

  onBackpressure(from: number, isOn: boolean): void {
    this.#disk?.backpressure.onMessage(from, isOn);
  }

  // ---- checkpoints ------------------------------------------------------------------------------

  /** Idempotent, because the manager retries. `savepoint` is a topic name, or empty. */
  startCheckpoint(number: number, producer: ProducerId, savepoint: string): void {
    if (savepoint === '') this.#injectBarrier(number, producer, []);
    else
      this.options.openState(savepoint, (savepointPartitions) =>
        this.#injectBarrier(number, producer, savepointPartitions),
      );
  }

  #injectBarrier(number: number, producer: ProducerId, savepointPartitions: readonly number[]): void {
    if (this.#isStopped || (this.#checkpoint !== null && this.#checkpoint.number >= number)) return;
    this.#checkpoint = { number, producer, sources: this.#source.offsets, savepointPartitions };
    this.#observer?.onBarrierInjected(number, savepointPartitions.length > 0);
    this.#broadcast(0, { kind: 'barrier', checkpoint: number });
  }

  #onBarrier(stage: number, checkpoint: number, resume?: () => void): void {
    const { keys } = this.#stages[stage]!.part;
    assert(checkpoint > this.#passed, 'a barrier passes once');
    this.#writeState(stage, keys.takeChanges(checkpoint), this.options.partitions.state);
    this.#writeCopies(stage, () => {
      this.#observer?.onBarrier(stage, checkpoint);
      this.#broadcast(stage + 1, { kind: 'barrier', checkpoint });
      if (stage === this.#stages.length - 1) this.#writeAll(checkpoint);
      resume?.();
    });
  }

  /** Writes a part of a checkpoint that does not fit in memory. Its barrier is waiting at this stage. */
  #spill(stage: number, checkpoint: number, done: () => void): void {
    const { keys } = this.#stages[stage]!.part;
    this.#writeState(stage, keys.takeChanges(checkpoint), this.options.partitions.state);
    this.writeOutput(this.#output.take(), checkpoint);
    this.#send(this.#writes, 'changes', () => this.#disk!.spill(stage, checkpoint, done));
  }

  /** Writes all keys of a stage where this checkpoint needs them. From disk, they are sent piece by piece. */
  #writeCopies(stage: number, done: () => void): void {
    const { savepointPartitions } = this.#checkpoint!;
    const disk = this.#disk;
    const topics = savepointPartitions.length > 0 ? [savepointPartitions] : [];
    if (disk === undefined) for (const to of topics) this.#writeState(stage, this.#memory[stage]!.all(), to);
    else if (this.#isFromSavepoint && this.#passed === 0) topics.push(this.options.partitions.state);
    if (disk === undefined || topics.length === 0) {
      done();
      return;
    }
    const writes = this.#writes;
    const writePage = (keys: readonly KeyChange[], next: () => void): void => {
      for (const to of topics) this.#writeState(stage, keys, to);
      if (writes.bytes < COPY_BYTES) next();
      else this.#send(writes, 'copies', next);
    };
    this.#send(writes, 'changes', () =>
      disk.copy(stage, writePage, () => this.#send(writes, 'copies', done)),
    );
  }

  /** The local stores need the changes after the commit, but have the content of the copies. */
  #send(writes: TransactionWriter, content: 'changes' | 'copies', done: () => void): void {
    const { number, producer } = this.#checkpoint!;
    const disk = content === 'changes' ? this.#disk : undefined;
    const onWritten = (isWritten: boolean): void => {
      if (this.#isStopped) return;
      if (isWritten) done();
      else this.#fail('its transaction has ended');
    };
    writes.write(this.options.link, producer, onWritten, (batch) => disk?.onWritten(number, batch));
  }

  /**
   * Encodes dirty keys early. Encoding a million at the barrier would stall the node for seconds, and it
   * would be considered dead. A key that changes again is written again. This must not run while a barrier is
   * between stages, because the earlier stages are already in the next checkpoint.
   */
  #encodeAhead(): void {
    if (this.#checkpoint?.number !== this.#passed) return;
    const { link, partitions } = this.options;
    const { changesMax } = settingsOf(link.env);
    for (const [stage, { part }] of this.#stages.entries())
      if (part.keys.changedCount > changesMax)
        this.#writeState(stage, part.keys.takeChanges(this.#passed + 1), partitions.state);
    if (this.#output.size > changesMax) this.writeOutput(this.#output.take(), this.#passed + 1);
  }

  /** `partitions` is indexed by key group. */
  #writeState(stage: number, keys: Iterable<KeyChange>, partitions: readonly number[]): void {
    const { self, placement } = this.options;
    const { watermarkMs } = this.#stages[stage]!.part;
    const prefix = `${stage}/`;
    for (const { key, stored } of keys) {
      this.#observer?.onKeyWritten(stage, { key, stored }, partitions !== this.options.partitions.state);
      this.#writes.add(partitions[placement.groupOf(key)]!, prefix + key, stateValue(this.stored(stored)));
    }
    if (Number.isFinite(watermarkMs))
      for (const group of placement.groupsOf(self))
        this.#writes.add(partitions[group]!, prefix + WATERMARK, watermarkMs);
  }

  protected stored(stored: StoredKey | null): StoredKey | null {
    return stored;
  }

  /** Adds output to the checkpoint's transaction. */
  protected writeOutput(events: readonly StreamEvent[], checkpoint: number): void {
    this.#observer?.onOutput(events, checkpoint);
    for (const event of events)
      this.#writes.add(this.outputOf(event), event.key, outputValue(event, checkpoint));
  }

  protected outputOf({ key }: StreamEvent): number {
    return this.options.partitions.output[this.options.placement.groupOf(key)]!;
  }

  #writeAll(checkpoint: number): void {
    const { attempt, notifyManager } = this.options;
    this.writeOutput(this.#output.take(), checkpoint);
    this.#passed = checkpoint;
    this.#observer?.onEncoded(checkpoint);
    const writes = this.#writes;
    this.#writes = new TransactionWriter();
    this.#disk?.writeCounts(writes);
    const { sources } = this.#checkpoint!;
    this.#send(writes, 'changes', () => {
      const read = this.offsetsFor(sources, this.#source.offsets);
      this.onWritten(checkpoint);
      this.#writtenReply = { kind: 'written', attempt, checkpoint, sources: read };
      notifyManager(this.#writtenReply);
    });
  }

  /** Hook: the checkpoint is written but not yet committed. */
  protected onWritten(_checkpoint: number): void {}

  onCommitted(checkpoint: number): void {
    this.#disk?.onCommitted(checkpoint);
  }

  /** The next attempt resumes from the offsets at the barrier, not from the current ones. */
  protected offsetsFor(atBarrier: readonly SourceOffset[], _now: readonly SourceOffset[]) {
    return atBarrier;
  }

  #fail(why: string): void {
    this.options.notifyManager({ kind: 'failed', attempt: this.options.attempt, why });
  }

  /** Retained in case the manager did not receive it. */
  #writtenReply: Extract<StreamMessage, { kind: 'written' }> | null = null;

  replyFor(checkpoint: number): StreamMessage | null {
    return this.#writtenReply?.checkpoint === checkpoint ? this.#writtenReply : null;
  }

  // ---- turns and ticks --------------------------------------------------------------------------

  endTurn(): void {
    if (this.#isStopped) return;
    this.#source.passHeld();
    for (const { channels } of this.#stages) for (const channel of channels.values()) channel.flush();
    this.#encodeAhead();
    this.#disk?.endTurn();
    if (this.#isStarted) this.#source.resume();
  }

  tick(): void {
    for (const { channels } of this.#stages) for (const channel of channels.values()) channel.tick();
    this.#disk?.tick();
  }

  /** Called when a later attempt has started. */
  stop(): void {
    this.#isStopped = true;
    this.#disk?.stop();
  }
}
