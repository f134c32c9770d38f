/**
 * A test driver for a partition log. It checks every read against the reference model, and the producer state
 * against a replay of all batches.
 */
import { assert } from '../../../../src/core/errors.ts';
import type { Machine } from '../../../../src/env/durable/testing/machine.ts';
import { type DurableEnv, Writer } from '../../../../src/index.ts';
import { assignOffset, type BatchKind, encodeBatch, readHead } from '../../batch.ts';
import { beginAt } from '../begin-at.ts';
import { PartitionLog, type PartitionLogOptions } from '../partition-log.ts';
import { ProducerStates } from '../producer-states.ts';
import { endOf, endOfBatch, type LogModel } from './log-model.ts';

export interface NewBatch {
  readonly producer: number;
  readonly kind: BatchKind;
  readonly records: number;
  readonly bytes: number;
}

export const SMALL = { segmentBytes: 1500, indexBytes: 200, cacheBytes: 600, flush: 'before-ack' } as const;

export class Replica {
  readonly log: PartitionLog;
  readonly #model: LogModel;
  isReady = false;
  readonly #inUse: { readonly batches: Uint8Array; readonly expected: Uint8Array }[] = [];
  readonly failures: string[] = [];

  constructor(
    machine: Machine,
    env: DurableEnv,
    { model, options = SMALL }: { model: LogModel; options?: Omit<PartitionLogOptions, 'name' | 'owner'> },
  ) {
    this.#model = model;
    machine.onTurnEnd = () => this.endTurn();
    this.log = new PartitionLog(env, { name: 'p0', owner: this, ...options });
    this.log.recover(() => {
      assert(this.log.synced === this.log.end, 'all that was found is durable');
      this.#readAll(this.log.start, []);
    });
  }

  #readAll(from: number, before: readonly Uint8Array[]): void {
    const { log } = this;
    if (from < log.end)
      log.read(from, { bytesMax: 700, below: log.end }, (batches) => {
        assert(batches.length > 0, `no batch at ${from}`);
        const copy = batches.slice();
        this.#readAll(endOfBatches(copy), [...before, copy]);
      });
    else {
      this.#model.onRecovered(log.start, log.end, Buffer.concat(before));
      this.isReady = true;
      this.checkProducers();
    }
  }

  append(batches: readonly NewBatch[]): void {
    const { log } = this;
    const model = this.#model;
    let baseOffset = log.end;
    const encoded = batches.map(({ producer: id, kind, records, bytes }) => {
      const value = new Uint8Array(bytes).fill(++model.count % 251);
      const isMarker = kind === 'commit' || kind === 'abort';
      const origin = { kind, producer: { id, epoch: 1 }, sequence: model.count, timeMs: 1000 + model.count };
      const batch = encodeBatch(origin, isMarker ? [] : new Array(records).fill({ key: null, value }));
      assignOffset(batch, { baseOffset, epoch: model.epoch });
      baseOffset = endOfBatch(batch);
      return batch;
    });
    log.append(Buffer.concat(encoded));
    model.append(encoded);
    assert(log.end === endOf(model.content), `the log ends with ${log.end}`);
  }

  /** Truncates the log at one of its batch boundaries. */
  truncate(ratio: number): void {
    const { log } = this;
    const bounds = [log.start, ...this.#model.content.batches.map(endOfBatch)].filter(
      (each) => each >= log.start,
    );
    const to = bounds[Math.floor(ratio * bounds.length)]!;
    if (to === log.end) return;
    log.truncate(to);
    this.#model.truncate(to);
    this.#model.epoch++;
  }

  reset(distance: number): void {
    const start = this.log.end + distance;
    this.log.reset(start);
    this.#model.reset(start);
  }

  dropBefore(ratio: number): void {
    const { log } = this;
    log.dropBefore(Math.floor(log.start + ratio * (log.synced - log.start)));
    this.#model.onStart(log.start);
  }

  /** The result must match the log as it is when the read completes. */
  read({ from: ratio, bytesMax }: { readonly from: number; readonly bytesMax: number }): void {
    const { log } = this;
    const below = log.end;
    const from = Math.floor(log.start + ratio * (below - log.start));
    log.read(from, { bytesMax, below }, (batches) => {
      if (batches.length === 0) {
        // The log may have been truncated since, and the batch at `from` may now extend beyond `below`.
        const exists = from >= log.start && this.#model.bytes(from, from + 1).length > 0;
        const isBelow = exists && endOfBatch(this.#model.bytes(from, from + 1)) <= below;
        assert(!isBelow, `no batch at ${from}`);
        return;
      }
      const { size } = readHead(batches);
      assert(batches.length <= Math.max(size, bytesMax), `${batches.length} bytes came, not ${bytesMax}`);
      const expected = beginAt(this.#model.bytes(from, endOfBatches(batches)), from);
      assert(Buffer.compare(expected, batches) === 0, `unexpected batches at ${from}`);
      this.#inUse.push({ batches, expected });
    });
  }

  /** Bytes read in this turn must still be unchanged. */
  endTurn(): void {
    for (const { batches, expected } of this.#inUse.splice(0))
      assert(Buffer.compare(expected, batches) === 0, 'batches have changed within the turn');
    this.log.flush();
  }

  #checkEpochs(): void {
    const heads = this.#model.content.batches.map((batch) => readHead(batch));
    const ends = new Map(heads.map(({ epoch, baseOffset, span }) => [epoch, baseOffset + span]));
    for (const [epoch, end] of ends)
      assert(
        end <= this.log.start || this.log.endOfEpoch(epoch).end === end,
        `epoch ${epoch} ends at ${end}`,
      );
  }

  /** Compares the leader epochs and the producer state with a replay of all batches. */
  checkProducers(): void {
    this.#checkEpochs();
    const { producers, start, end } = this.log;
    const expected = new ProducerStates();
    const { begin, batches } = this.#model.content;
    expected.reset(begin);
    for (const batch of batches) expected.apply(readHead(batch));
    expected.dropBefore(start);
    if (producers.isBehind) {
      assert(producers.lastStable(end) <= expected.lastStable(end), 'a record is called stable too early');
      return;
    }
    const [known, written] = [producers, expected].map((each) => {
      const writer = new Writer();
      each.write(writer);
      return writer.bytesCopy();
    });
    assert(Buffer.compare(known!, written!) === 0, 'the producer states differ');
    const [found, aborted] = [producers, expected].map((each) => JSON.stringify(each.abortedIn(start, end)));
    assert(found === aborted, `expected the aborted transactions ${aborted}, not ${found}`);
  }

  onSynced(): void {
    this.#model.onSynced(this.log.synced);
  }

  onDiskError(operation: string, error: string): void {
    this.failures.push(`${operation} ${error}`);
  }
}

function endOfBatches(batches: Uint8Array): number {
  let last = 0;
  for (let at = 0; at < batches.length; at += readHead(batches, at).size) last = at;
  return endOfBatch(batches.subarray(last));
}
