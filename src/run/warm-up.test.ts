/** Verdicts of a server that refuses requests for a while after each start, on constructed histories. */
import { expect, it } from 'vitest';
import { availability } from '../../checkers/availability/index.ts';
import { partialOutages } from '../../checkers/partial-outages.ts';
import { faultOf } from '../../checkers/testing/history.ts';
import { History } from '../core/history/history.ts';
import { runCheckers } from './analysis.ts';
import { verdictOfRun } from './verdict.ts';

/** Two requests a second. A fault from 20 to 21 s is the default. `isUp` gets the second and the function. */
function verdict({ isUp, endS, on = 'local', faults = [faultOf(20_000, 21_000)], checkers, failure }) {
  const requests = Array.from({ length: 2 * endS }, (_, i) => {
    const op = { process: 1, f: i % 2 === 0 ? 'read' : 'write', value: null, timeNs: i * 5e8 };
    const completion = isUp(i / 2, op.f)
      ? { type: 'ok' }
      : { type: 'fail', error: 'unavailable', ...failure };
    return [
      { ...op, type: 'invoke' },
      { ...op, ...completion, timeNs: op.timeNs + 1e6 },
    ];
  });
  const injections = faults.map(({ f, atMs }) => {
    const op = { process: 'nemesis', f, value: null, timeNs: atMs * 1e6 };
    return ['invoke', 'ok'].map((type) => ({ ...op, type }));
  });
  const history = History.of([...requests, ...injections].flat().sort((a, b) => a.timeNs - b.timeNs));
  const run = { scenario: { on, nemeses: [] }, history, faults, evidence: { isExternal: true } };
  const results = runCheckers(checkers ?? [availability(), partialOutages()], run);
  return verdictOfRun({ ...run, results });
}

/** Serves from `firstS` until the fault, and again from `againS`. */
const upFrom = (firstS, againS) => (s) => (s >= firstS && s < 20) || s >= againS;

it.each([
  ['until the end', { isUp: upFrom(12, Infinity), endS: 31 }],
  ['until a final read', { isUp: upFrom(12, 33), endS: 33.5 }],
  [
    'only after an earlier heal',
    { isUp: upFrom(12, 33), endS: 52, faults: [faultOf(20_000, 21_000), faultOf(40_000, 41_000)] },
  ],
])('a real server that starts slowly and warms up again %s is unknown, with advice', (_, input) => {
  const { valid, causes } = verdict(input);
  expect(valid).toBe('unknown');
  expect(causes[0].code).toBe('no-response');
  expect(causes[0].message).toMatch(/also at its first start.*`ready`.*--recovery/);
  expect(causes[1].message).toContain('the first response of the run took 12.001 s');
});

it.each([
  ['started quickly, and does not come back', { isUp: upFrom(1, Infinity), endS: 31 }],
  ['started slowly, and stays away for much longer', { isUp: upFrom(12, Infinity), endS: 45 }],
  ['started slowly in the simulator', { isUp: upFrom(12, Infinity), endS: 31, on: 'sim' }],
  ['started slowly, and stalls after it came back', { isUp: (s) => upFrom(12, 33)(s) && s < 35, endS: 50 }],
  [
    'started slowly, and comes back in time without its writes',
    { isUp: (s, f) => s >= 12 && (s < 20 || f === 'read'), endS: 32 },
  ],
])('a server that %s is invalid', (_, input) => {
  expect(verdict(input).valid).toBe(false);
});

it('a run in which nothing succeeded names its errors, with advice', () => {
  const { valid, reasons } = verdict({ isUp: () => false, endS: 12, faults: [], checkers: [] });
  expect(valid).toBe('unknown');
  expect(reasons[1]).toMatch(/most common errors: 24 × unavailable; .*`ready`.*--time-limit/);
});

it('a run in which nothing succeeded shows the message of its client errors', () => {
  const failure = { type: 'info', error: 'client-error', message: 'the response has no id' };
  const { reasons } = verdict({ isUp: () => false, endS: 12, faults: [], checkers: [], failure });
  expect(reasons[1]).toContain('24 × client-error (the response has no id)');
});
