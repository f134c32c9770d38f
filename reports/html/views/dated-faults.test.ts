import { expect, it } from 'vitest';
import { faultsOf, History } from '../../../src/index.ts';
import { faultText } from './active-faults.ts';
import { bandsOf } from './bands.ts';
import { withDatedFaults } from './dated-faults.ts';

/** A fault from 16 s, whose heal lasts from 23 s to 50 s, and is then repeated as the final heal. */
function resultOf(on, kind, evidence) {
  const op = (type, f, s, value) => ({ process: 'nemesis', type, f, timeNs: s * 1e9, value });
  const history = History.of([
    op('invoke', 'begin', 16, { nodes: ['n3'] }),
    op('info', 'begin', 16, { nodes: ['n3'], effect: { count: 1 } }),
    op('invoke', 'end', 23, {}),
    op('info', 'end', 50, { effect: { evidence } }),
    op('invoke', 'end', 50, {}),
    op('info', 'end', 50, {}),
  ]);
  const faults = faultsOf(history, [{ name: kind, faults: [{ begin: 'begin', end: 'end', kind }] }]);
  return withDatedFaults({ history, result: { scenario: { on, nemeses: [kind] }, faults } }).result;
}

const WAIT = '; the heal then waited for nodes until 50.000 s';

it.each([
  ['sim', 'partition', { startupMs: 25_000 }, 23, WAIT],
  ['sim', 'partition', {}, 23, WAIT],
  ['docker', 'partition', { startupMs: 25_000 }, 25, WAIT],
  ['docker', 'partition', {}, 50, ''],
  ['sim', 'kill', { startupMs: 25_000 }, 50, ''],
])('on %s, a %s whose heal has the evidence %j ends at %i s', (on, kind, evidence, endS, wait) => {
  const result = resultOf(on, kind, evidence);
  expect(faultText(result.faults[0])).toBe(`${kind} of n3 from 16.000 s, healed at ${endS}.000 s${wait}`);
  expect(bandsOf(result, 60_000)).toMatchObject([{ fromMs: 16_000, untilMs: 1000 * endS }]);
});
