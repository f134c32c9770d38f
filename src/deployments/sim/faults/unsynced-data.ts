/**
 * A power failure takes effect as soon as it stops a node, even if it loses nothing that a client then reads.
 * A short run can therefore pass a server that is not durable. This result says when the disks suggest that.
 */

import type { CheckResult } from '../../../core/verdict/verdict.ts';
import { UNSYNCED_DATA } from '../../../core/warnings/of-results.ts';
import { warning, withWarnings } from '../../../core/warnings/warning.ts';
import type { Storage } from '../../../sim/storage.ts';

export type DiskRecord = Pick<
  Storage,
  'crashCount' | 'hasCrashedUnsynced' | 'lostBytes' | 'syncedNs' | 'writtenNs'
>;

const STRONGER = 'for a stronger test, lower --nemesis-interval and raise --time-limit';

/** Undefined if no power failed, or if nothing suggests that the power failures were too mild. */
export function unsyncedDataResult(
  disks: readonly DiskRecord[],
  loadStartNs: number,
): CheckResult | undefined {
  if (disks.every(({ crashCount }) => crashCount === 0)) return undefined;
  const hadUnsyncedData = disks.some(({ hasCrashedUnsynced }) => hasCrashedUnsynced);
  const hasWritten = hadUnsyncedData || disks.some(({ writtenNs }) => writtenNs > loadStartNs);
  const result = { checker: UNSYNCED_DATA, valid: true, anomalies: [] };
  if (hasWritten && disks.every(({ syncedNs }) => syncedNs <= loadStartNs)) {
    const summary = 'no node synced a file under load';
    return withWarnings<CheckResult>({ ...result, summary }, [warning('never-synced', { advice: STRONGER })]);
  }
  if (!hadUnsyncedData || disks.some(({ lostBytes }) => lostBytes > 0)) return undefined;
  // Some seeds of every soak are this lucky, so only a single run shows this warning.
  const singleRunWarning =
    'the power failures discarded no unsynced byte although nodes had unsynced data, so durability was ' +
    `not tested; ${STRONGER}, or run a soak`;
  return { ...result, summary: 'all of it survived the power failures', stats: { singleRunWarning } };
}
