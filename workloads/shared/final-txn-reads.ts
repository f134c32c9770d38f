/**
 * Final reads for transactional workloads: every key that any transaction tried to write is read once more
 * after the last heal. Without them, the last writes to most keys would never be observed.
 */
import type { GeneratorLike, History, WorkloadOptions } from '../../src/index.ts';
import { readAll } from './read-all.ts';

type MicroOp = readonly [f: string, key: number, value: unknown];
type Txn = readonly MicroOp[];

export interface FinalTxnReads {
  /** The name of the micro-operation that reads a key. All others are writes. */
  readonly read: string;
  /** No more than the workload's own transactions have, so that every client supports it. */
  readonly keysPerTxn: number;
}

/** A workload's `finalGenerator`. Each read is retried until it succeeds. */
export function finalTxnReads({ read, keysPerTxn }: FinalTxnReads) {
  return (options: WorkloadOptions, history?: History): GeneratorLike => {
    if (history === undefined) return null;
    const reads = writtenKeys(history, read).map((key): MicroOp => [read, key, null]);
    const txns = Array.from({ length: Math.ceil(reads.length / keysPerTxn) }, (_, i) =>
      reads.slice(i * keysPerTxn, (i + 1) * keysPerTxn),
    );
    return readAll(
      txns.map((value) => ({ f: 'txn', value })),
      options,
    );
  };
}

/** Includes failed writes: if one of them is visible, that is an aborted read. */
function writtenKeys(history: History, read: string): number[] {
  const keys = new Set<number>();
  for (let i = 0; i < history.length; i++) {
    if (history.typeAt(i) !== 'invoke' || history.fAt(i) !== 'txn') continue;
    for (const [f, key] of history.valueAt(i) as Txn) if (f !== read) keys.add(key);
  }
  return [...keys].sort((a, b) => a - b);
}
