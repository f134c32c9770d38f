import { expect, it } from 'vitest';
import { History } from '../core/history/history.ts';
import { failingRoundText, findFailingRound } from '../core/verdict/failing-round.ts';
import { fewerRounds, withoutRounds } from './fewer-rounds.ts';
import { scheduledRounds } from './schedule/scheduled-rounds.ts';

/** The rounds begin at 1, 11 and 21 s, and each is healed 8 s later. */
const SPANS = [1000, 11_000, 21_000].map((beginMs) => ({ beginMs, healedMs: beginMs + 8000 }));
const NAMES = ['pause', 'kill', 'power'];
const ROUNDS = NAMES.map((name, i) => ({ nemeses: [name], rate: 10 * (i + 1), timeLimitS: 8 }));
const SCENARIO = { seed: 1, nemeses: NAMES, rounds: ROUNDS };

/** An anomaly whose witness has one operation at each of these times. */
function anomalyAt(...seconds) {
  const history = History.of(
    [0, ...seconds].flatMap((s) =>
      ['invoke', 'ok'].map((type) => ({ type, process: 0, f: 'read', value: null, timeNs: s * 1e9 })),
    ),
  );
  return { history, anomaly: { ops: seconds.map((_, i) => 2 * i + 2) } };
}

it.each([
  [[5, 15], 'in round 2 of 3 (kill)'],
  [[25, 35], 'after round 3 of 3 (power)'],
  [[35], 'after round 3 of 3 (power)'],
  [[], 'after round 3 of 3 (power)'],
  [[5, 15, 35], 'after the last round, and involves an operation of round 2 of 3 (kill)'],
])('an anomaly with operations at %j s appeared %s', (seconds, text) => {
  const { anomaly, history } = anomalyAt(...seconds);
  const round = findFailingRound(anomaly, history, SPANS);
  expect(failingRoundText(SCENARIO, round)).toBe(`the anomaly appeared ${text}`);
});

it('blames no round for an anomaly before the first', () => {
  const { anomaly, history } = anomalyAt(0.5);
  expect(findFailingRound(anomaly, history, SPANS)).toBeUndefined();
});

it.each([
  [{ index: 2, isAfterRounds: false }, ['power', 'power', 'power']],
  [{ index: 0, isAfterRounds: false }, ['pause']],
  [{ index: 1, isAfterRounds: true }, ['kill', 'kill', 'kill', 'power', 'pause kill', 'kill power']],
])('for %j, tries the rounds %j with their heals and the final read', (failing, expected) => {
  const op = (thread, s, f) => ({ thread, timeNs: s * 1e9, f });
  const ofRounds = NAMES.flatMap((f, i) => [
    op(-1, 10 * i + 1, f),
    op(0, 10 * i + 5, f),
    op(-1, 10 * i + 9, f),
  ]);
  const plan = { ops: [op(0, 0.5, 'first'), ...ofRounds, op(0, 35, 'final')], endNs: 36e9 };
  const candidates = fewerRounds({ scenario: SCENARIO, plan }, SPANS, failing).map(
    (each) => each.reproduction,
  );
  const thrice = (names) => names.split(' ').flatMap((name) => [name, name, name]);
  expect(candidates.map((each) => each.plan.ops.map(({ f }) => f))).toEqual(
    expected.map((names) => ['first', ...thrice(names), 'final']),
  );
  expect(candidates.map((each) => each.plan.ops[1].timeNs)).toEqual(expected.map(() => 1e9));
  expect(new Set(candidates.map((each) => JSON.stringify(each))).size).toBe(expected.length);
});

it('replaces the rounds by the one that has the needed nemeses, or else by random faults', () => {
  const scenario = { ...SCENARIO, rounds: ROUNDS.map((round) => ({ ...round, pace: 'brief' })) };
  expect(withoutRounds(scenario, ['kill'])).toEqual({ seed: 1, ...ROUNDS[1], pace: 'brief' });
  const mixed = { seed: 1, ...ROUNDS[2], nemeses: ['pause', 'kill'], nemesisTargets: [] };
  expect(withoutRounds(scenario, ['pause', 'kill'])).toEqual(mixed);
});

it('moves the faults of a real round to the start of a schedule, with the rate of that round', () => {
  const faults = NAMES.map((fault, i) => ({ fault, atS: 10 * i + 1, forS: 8 }));
  const whole = { original: { faults, recoveryS: 5, rate: 30 }, witness: { fromS: 14, untilS: 15 } };
  const { anomaly, history } = anomalyAt(14, 15);
  const [alone, upToIt] = scheduledRounds(whole, { scenario: SCENARIO, history, spans: SPANS }, anomaly);
  expect(alone.original).toMatchObject({ faults: [{ fault: 'kill', atS: 0.1 }], timeLimitS: 9, rate: 20 });
  expect(alone.witness.fromS).toBeCloseTo(3.1);
  expect(upToIt.original.faults.map(({ fault }) => fault)).toEqual(['pause', 'kill']);
});
