/**
 * Writes a worker's share of a checkpoint. All workers use one producer id, each for its own partitions, in
 * the transaction that the manager commits. State and output are therefore atomic.
 */
import { Writer, writeValue } from '../../../src/index.ts';
import { BatchBuilder, type BrokerClient, type ProducerId } from '../../log/system.ts';

/** A batch is closed at this size, just before its buffer would double. */
const BATCH_BYTES = 250 << 10;

/** `isWritten` is false if the producer has been fenced. */
type Done = (isWritten: boolean) => void;

/** A batch that the log has acknowledged, and the offset after it. */
export interface WrittenBatch {
  readonly partition: number;
  readonly batch: Uint8Array;
  readonly next: number;
}

/** Encodes records immediately: a checkpoint can have millions, and the state changes after the barrier. */
export class TransactionWriter {
  readonly #batches = new Map<number, BatchBuilder[]>();
  /** By partition, the number of records that earlier calls of `write` have taken. */
  readonly #sequences = new Map<number, number>();
  readonly #key = new Writer(64);
  readonly #value = new Writer(64);

  /** A null value deletes the key. */
  add(partition: number, key: string, value: unknown): void {
    writeValue(value, this.#value.clear());
    this.#openBatch(partition).add(this.#key.clear().rawString(key), value === null ? null : this.#value);
  }

  #openBatch(partition: number): BatchBuilder {
    const batches = this.#batches.get(partition) ?? [];
    const last = batches[batches.length - 1];
    if (last !== undefined && last.size < BATCH_BYTES) return last;
    const next = new BatchBuilder();
    this.#batches.set(partition, [...batches, next]);
    return next;
  }

  /** The size of what is not yet written. */
  get bytes(): number {
    return [...this.#batches.values()].flat().reduce((sum, { size }) => sum + size, 0);
  }

  /** Writes the partitions in parallel, and each one's batches in order. One call at a time. */
  write(link: BrokerClient, producer: ProducerId, done: Done, onBatch?: Part['onBatch']): void {
    const all = [...this.#batches];
    this.#batches.clear();
    let left = all.length;
    let isWritten = true;
    if (left === 0) done(true);
    for (const [partition, batches] of all) {
      const sequence = this.#sequences.get(partition) ?? 0;
      const count = batches.reduce((sum, batch) => sum + batch.count, 0);
      this.#sequences.set(partition, sequence + count);
      writeAll(link, { producer, partition, batches, sequence, onBatch }, (isComplete) => {
        isWritten &&= isComplete;
        if (--left === 0) done(isWritten);
      });
    }
  }
}

interface Part {
  readonly producer: ProducerId;
  readonly partition: number;
  readonly batches: readonly BatchBuilder[];
  readonly sequence: number;
  readonly onBatch: ((written: WrittenBatch) => void) | undefined;
}

function writeAll(link: BrokerClient, part: Part, done: Done): void {
  const { sequence, partition, producer } = part;
  const [first, ...batches] = part.batches;
  if (first === undefined) {
    done(true);
    return;
  }
  const batch = first.encode({ kind: 'transactional', producer, sequence, timeMs: link.env.now() });
  link.request(link.leaderOf(partition), { kind: 'produce', partition, acks: 'all', batch }, (reply) => {
    if (reply.kind === 'produced') {
      part.onBatch?.({ partition, batch, next: reply.offset + first.count });
      writeAll(link, { ...part, batches, sequence: sequence + first.count }, done);
    } else done(false);
  });
}
