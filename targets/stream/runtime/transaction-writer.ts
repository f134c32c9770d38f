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

/** Encodes records immediately: a checkpoint can have millions, and the state changes after the barrier. */
export class TransactionWriter {
  readonly #batches = new Map<number, BatchBuilder[]>();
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

  /** Writes the partitions in parallel, and each partition's batches in order. */
  write(link: BrokerClient, producer: ProducerId, done: Done): void {
    let left = this.#batches.size;
    let isWritten = true;
    if (left === 0) done(true);
    for (const [partition, batches] of this.#batches)
      writeAll(link, { producer, partition, batches, sequence: 0 }, (isComplete) => {
        isWritten &&= isComplete;
        if (--left === 0) done(isWritten);
      });
  }
}

interface Part {
  readonly producer: ProducerId;
  readonly partition: number;
  readonly batches: readonly BatchBuilder[];
  readonly sequence: number;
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
    if (reply.kind === 'produced')
      writeAll(link, { ...part, batches, sequence: sequence + first.count }, done);
    else done(false);
  });
}
