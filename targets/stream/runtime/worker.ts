/**
 * A worker in one attempt of a job. It reads its share of the sources, and runs every stage for its key
 * groups. Any failure ends the attempt, and the next one restarts from the last checkpoint.
 */

import { assert } from '../../../src/index.ts';
import { type ProducerId, Table } from '../../log/system.ts';
import type { StreamEvent } from '../api/job.ts';
import type { SourceOffset, StreamMessage } from '../messages.ts';
import type { RunnerObserver, WorkerObserver } from '../observer.ts';
import { settingsOf } from '../settings.ts';
import type { Assignment } from './assignment.ts';
import { Gate } from './gate.ts';
import type { Item } from './item.ts';
import { type KeyChange, StateVersionError, type StoredKey } from './keyed-state.ts';
import { OutputBuffer, type OutputHint } from './output-buffer.ts';
import { OutputChannel } from './output-channel.ts';
import { restoreState } from './restore.ts';
import { SourcePart } from './source-part.ts';
import { StagePart } from './stage-part.ts';
import { outputValue, readStateValue, stateTopic, stateValue } from './topics.ts';
import { TransactionWriter } from './transaction-writer.ts';

export interface WorkerOptions extends Assignment {
  readonly observer?: RunnerObserver | undefined;
  /** Opens a state topic and returns its partitions by key group. */
  openState(topic: string, done: (partitions: readonly number[]) => void): void;
  send(to: number, message: StreamMessage): void;
  /** Sends a message to the attempt's manager. */
  notifyManager(message: StreamMessage): void;
}

/** A stage's watermark is stored with its state, under a reserved key. */
export const WATERMARK = '\u0000watermark';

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
    const { job, self, placement, sources } = options;
    this.#output = new OutputBuffer(job);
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
        sourceOf,
        onPolled: (polled) => this.#observer?.onPolled(polled),
        onEvent: (event) => this.#emit(0, event),
        onWatermark: (timeMs) => this.#broadcast(0, { kind: 'watermark', timeMs }),
        isFull: () => this.#isStopped || this.#isFull,
      },
      placement.shareOf(self, sources),
    );
  }

  #newStage(stage: number): Stage {
    const { attempt, job, link, self, placement, send } = this.options;
    const part = new StagePart(job.stages[stage]!, {
      onEmit: (event, hint) => {
        this.#observer?.onEmit(stage, event);
        this.#emit(stage + 1, event, hint);
      },
    });
    const gate = this.newGate(placement.workers, {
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
    });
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
    const { job, openState, state } = this.options;
    openState(state, (partitions) =>
      this.#restoreFrom(partitions, () => {
        if (state !== stateTopic(job.name)) for (const { part } of this.#stages) part.keys.markAllDirty();
        this.#observer?.onRestored();
        done();
      }),
    );
  }

  #restoreFrom(partitions: readonly number[], done: () => void): void {
    const own = this.ownGroups().map((group) => partitions[group]!);
    restoreState(own, {
      tableOf: (partition) => this.tableOf(partition),
      onKey: (stage, key, stored) => {
        const part = this.#stages[stage]?.part;
        if (part === undefined || this.#isStopped) return;
        if (key !== WATERMARK) this.#restore(part, key, readStateValue(stored));
        else part.watermarkMs = Math.max(part.watermarkMs, Number(stored));
      },
      done,
    });
  }

  protected restored(stored: StoredKey | null): StoredKey | null {
    return stored;
  }

  protected tableOf(partition: number): Table {
    return new Table(this.options.link, partition);
  }

  /** Unreadable state fails the attempt, instead of being dropped silently. */
  #restore(part: StagePart, key: string, stored: StoredKey | null): void {
    try {
      part.keys.restore(key, this.restored(stored));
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

  #emit(stage: number, event: StreamEvent, hint?: OutputHint): void {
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

  #onBarrier(stage: number, checkpoint: number): void {
    const { keys } = this.#stages[stage]!.part;
    const { savepointPartitions } = this.#checkpoint!;
    assert(checkpoint > this.#passed, 'a barrier passes once');
    this.#writeState(stage, keys.takeChanges(), this.options.partitions.state);
    if (savepointPartitions.length > 0) this.#writeState(stage, keys.all(), savepointPartitions);
    this.#observer?.onBarrier(stage, checkpoint);
    this.#broadcast(stage + 1, { kind: 'barrier', checkpoint });
    if (stage === this.#stages.length - 1) this.#writeAll(checkpoint);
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
        this.#writeState(stage, part.keys.takeChanges(), partitions.state);
    if (this.#output.size > changesMax) this.writeOutput(this.#output.take(), this.#passed + 1);
  }

  /** `partitions` is indexed by key group. */
  #writeState(stage: number, keys: Iterable<KeyChange>, partitions: readonly number[]): void {
    const { self, placement } = this.options;
    const { watermarkMs } = this.#stages[stage]!.part;
    const prefix = `${stage}/`;
    for (const { key, stored } of keys) {
      this.#observer?.onKeyWritten(stage, key, partitions !== this.options.partitions.state);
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
    const { attempt, link, notifyManager } = this.options;
    this.writeOutput(this.#output.take(), checkpoint);
    this.#passed = checkpoint;
    this.#observer?.onEncoded(checkpoint);
    const writes = this.#writes;
    this.#writes = new TransactionWriter();
    const { producer, sources } = this.#checkpoint!;
    writes.write(link, producer, (isWritten) => {
      if (this.#isStopped) return;
      const read = this.offsetsFor(sources, this.#source.offsets);
      if (!isWritten) this.#fail('its producer has a successor');
      else {
        this.#writtenReply = { kind: 'written', attempt, checkpoint, sources: read };
        notifyManager(this.#writtenReply);
      }
    });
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
    for (const { channels } of this.#stages) for (const channel of channels.values()) channel.flush();
    this.#encodeAhead();
    if (this.#isStarted) this.#source.resume();
  }

  tick(): void {
    for (const { channels } of this.#stages) for (const channel of channels.values()) channel.tick();
  }

  /** Called when a later attempt has started. */
  stop(): void {
    this.#isStopped = true;
  }
}
