import { expect, it } from 'vitest';
import { checkerWarnings, singleRunWarnings } from '../../../core/warnings/of-results.ts';
import { unsyncedDataResult } from './unsynced-data.ts';

const LOAD_START_NS = 10;
const IDLE = { crashCount: 1, hasCrashedUnsynced: false, lostBytes: 0, syncedNs: 5, writtenNs: 5 };
const CARELESS = { ...IDLE, hasCrashedUnsynced: true, lostBytes: 100, writtenNs: 20 };
const DURABLE = { ...IDLE, syncedNs: 21, writtenNs: 20 };
const LUCKY = { ...DURABLE, hasCrashedUnsynced: true };
const NEVER = [expect.stringMatching(/never synced.*--nemesis-interval/)];
const KEPT = [expect.stringMatching(/discarded no unsynced byte.*--nemesis-interval/)];

it.each([
  ['syncs only at its start', [CARELESS], NEVER, []],
  ['never syncs, and has lost nothing', [{ ...CARELESS, lostBytes: 0 }], NEVER, []],
  ['writes only after the power failure', [{ ...IDLE, writtenNs: 20 }], NEVER, []],
  ['has kept all of its unsynced data', [LUCKY], [], KEPT],
  ['has lost unsynced data on one node', [LUCKY, { ...LUCKY, lostBytes: 1 }], [], []],
  ['had synced everything', [DURABLE], [], []],
  ['has a proxy with a log beside a database', [CARELESS, DURABLE], [], []],
  ['writes nothing under load', [IDLE], [], []],
  ['has had no power failure', [{ ...IDLE, crashCount: 0, writtenNs: 20 }], [], []],
])('the warnings for a system that %s', (_, disks, always, inSingleRuns) => {
  const results = [unsyncedDataResult(disks, LOAD_START_NS) ?? []].flat();
  expect(checkerWarnings(true, results).map(({ message }) => message)).toEqual(always);
  expect(singleRunWarnings(results).map(({ message }) => message)).toEqual(inSingleRuns);
});
