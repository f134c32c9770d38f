import { expect, it } from 'vitest';
import { untilBetweenHealthChecks } from './health-check-gap.ts';

/** The time at which the wait ends, if it begins at `nowMs` and the checks end at `endsMs`. */
async function pausedAtMs(nowMs, endsMs) {
  const after = (delayMs, fn) => {
    nowMs += delayMs;
    fn();
  };
  const date = (ms) => new Date(ms).toISOString();
  const inspect = async () => {
    const Health = endsMs && { Log: endsMs.filter((ms) => ms <= nowMs).map((ms) => ({ End: date(ms) })) };
    return { Config: { Healthcheck: { Interval: 1e9 } }, State: { StartedAt: date(0), Health } };
  };
  await untilBetweenHealthChecks(inspect, { monotonicMs: () => nowMs, wallMs: () => nowMs, after });
  return nowMs;
}

it.each([
  ['at once without a health check', 2000, undefined, 2000],
  ['at once soon after a check', 1200, [1100], 1200],
  ['after the first check, if that is due', 900, [1100], 1100],
  ['after a check that may be starting', 2100, [1100, 2400], 2400],
  ['during a check that hangs', 2100, [1100], 4100],
])('a pause comes %s', async (_, nowMs, endsMs, expected) => {
  expect(await pausedAtMs(nowMs, endsMs)).toBe(expected);
});
