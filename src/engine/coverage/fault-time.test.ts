import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { runFaultTime, soakFaultTime } from './fault-time.ts';

/** A success every 100 ms for 20 s, except that the request at 4 s takes 2 s. */
function runWith(evidence, faults) {
  const history = new History();
  for (let ms = 1000; ms < 20_000; ms += ms === 4000 ? 2000 : 100) {
    const op = { process: 0, f: 'write', value: 1 };
    history.append({ ...op, type: 'invoke', timeNs: ms * 1e6 });
    history.append({ ...op, type: 'ok', timeNs: (ms === 4000 ? 6000 : ms) * 1e6 });
  }
  const records = faults.map(([atMs, untilMs]) => ({ atMs, untilMs }));
  return { scenario: { rate: 10, timeLimitS: 10 }, history, faults: records, evidence, durationMs: 20_000 };
}

const WITHHELD = { faultDelays: [{ kind: 'withheld', fromNs: 5e9, untilNs: 8e9 }] };
const FAULTS = [
  [3000, 5000],
  [9000, 11_000],
];

it('a phase lasts from the first success to its last heal, without the time of withheld faults', () => {
  const { underFaults, downMs } = runFaultTime(runWith(WITHHELD, [...FAULTS, [17_000, 18_000]]), 0);
  expect(underFaults.join(' ')).toBe('1000,5000 8000,11000 17000,18000');
  expect(downMs).toBe(1000);
});

it('the recovery between rounds, and a round without faults, do not count', () => {
  const rounds = [1000, 8000, 14_000].map((beginMs) => ({ beginMs, healedMs: beginMs + 5000 }));
  expect(runFaultTime(runWith({ rounds }, FAULTS), 0).underFaults.join(' ')).toBe('1000,5000 8000,11000');
});

it('the time in which two clusters are under faults counts once, but the outages of both count', () => {
  const runs = [2000, 5000].map((beginMs) => runFaultTime(runWith(WITHHELD, FAULTS), beginMs));
  expect(soakFaultTime(runs, 28_000)).toEqual({
    afterFirstBootMs: 26_000,
    underFaultsRatio: 0.5,
    servedRatio: 0.857,
    withheldMs: 6000,
    prolongedMs: 0,
  });
});
