/** What a compaction writes, read or not, loses nothing and keeps nothing that it should remove. */
import { around, type Check } from '../../shared/invariants/calls.ts';
import { type BatchHead, HEAD_BYTES, headsOf, isIntact, readHead, recordsOf } from '../batch.ts';
import type { Replica } from '../replication/replica.ts';
import { MARK_BYTES } from '../storage/mark.ts';
import { keyText, type PartitionHistory } from './history.ts';
import { isSameWindow, ServedBatches } from './served-batches.ts';

/** Far below the size at which a merged batch is full. */
const SMALL_BYTES = 4096;

export function watchCompaction(replica: Replica, history: PartitionHistory, check: Check): void {
  const { log, env, state } = replica;
  const { tombstoneMs } = replica.settings;
  const served = new ServedBatches(tombstoneMs);
  const prefix = `p${state.partition}-`;
  let running: { readonly keys: Set<string>; readonly expiredMs: number } | null = null;

  around(log, 'compact', (compact, options, done) => {
    const latestMs = Math.max(...[...log.segments].map(({ index }) => index.latestMs));
    const own = { keys: new Set<string>(), expiredMs: Math.min(env.now(), latestMs) - tombstoneMs };
    running ??= own;
    compact(options, () => {
      if (running === own) running = null;
      done();
    });
  });

  around(env.disk, 'write', (write, file, position, bytes, done) => {
    // Only a compaction writes to a temporary file behind its header. The footer is no batch.
    const isOutput = running !== null && position > 0 && file.startsWith(prefix) && file.endsWith('.new');
    if (isOutput && isIntact(bytes, MARK_BYTES)) checkOutput(bytes.subarray(MARK_BYTES));
    write(file, position, bytes, done);
  });

  function checkOutput(bytes: Uint8Array): void {
    const { keys, expiredMs } = running!;
    const end = served.check({ history, log: history.committed, from: readHead(bytes).baseOffset, bytes });
    check(typeof end === 'number', `is compacted to ${end}`);
    let previous: BatchHead | undefined;
    for (const { at, head } of headsOf(bytes)) {
      const isExpired = head.timeMs < expiredMs;
      check(head.kind === 'data' || !isExpired, 'keeps an expired marker');
      check(previous === undefined || !areMergeable(previous, head), 'keeps small batches apart');
      for (const { key, value } of recordsOf(bytes, at)) {
        if (key === null) continue;
        const name = keyText(key);
        check(value !== null || !isExpired, 'keeps an expired tombstone');
        check(!keys.has(name), 'keeps a superseded record');
        keys.add(name);
      }
      previous = head;
    }
  }

  function areMergeable(a: BatchHead, b: BatchHead): boolean {
    if (a.producer.id !== 0 || b.producer.id !== 0 || a.epoch !== b.epoch || a.size > SMALL_BYTES)
      return false;
    return Math.min(a.size, b.size) === HEAD_BYTES || isSameWindow(a.timeMs, b.timeMs, tombstoneMs);
  }
}
