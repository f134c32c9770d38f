import { expect, it } from 'vitest';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { play } from '../core/generators/play.ts';
import { repeat } from '../core/generators/repeat.ts';
import { nemesis as onNemesis } from '../core/generators/routing.ts';
import { sleep } from '../core/generators/sleep.ts';
import { mainPhase } from './main-phase.ts';
import { UnprovenNemeses } from './unproven-nemeses.ts';

const kill: Nemesis = {
  name: 'kill',
  summary: 'a mock',
  needs: [],
  faults: [{ begin: 'kill', end: 'start' }],
  targets: {},
  generator: () => null,
  finalGenerator: () => null,
  invoke: () => ({ count: 1, evidence: {} }),
};

it.each([
  [false, 3000],
  [true, 3900],
])('after a late heal, with waitsForHeals=%s, the load ends at %i ns', (waitsForHeals, endNs) => {
  const phase = mainPhase({
    load: repeat({ f: 'read' }),
    loadNs: 3000,
    faults: onNemesis([{ f: 'kill' }, sleep(2900), { f: 'start' }]),
    recoveryNs: 1000,
    waitsForHeals,
    required: [],
    makeUpFault: () => null,
  });
  const history = play(phase, { nemeses: [kill] });
  expect(history.timeNsAt(history.length - 1)).toBe(endNs);
});

it.each([
  [{}, true],
  [{ error: 'timeout' }, false],
])('a fault without effect whose heal ends with %j gets a make-up fault: %s', (outcome, expected) => {
  const completed = (f, fields) => [
    { type: 'invoke', f, value: { nodes: ['n1'] } },
    { type: 'info', f, value: { nodes: ['n1'], effect: { count: 0, evidence: {} } }, ...fields },
  ];
  const unproven = [...completed('kill'), ...completed('start', outcome)].reduce(
    (state, op, timeNs) => state.after({ ...op, process: 'nemesis', timeNs }),
    UnprovenNemeses.of([kill]),
  );
  expect(unproven.needsMakeUp(kill)).toBe(expected);
});

it.each([
  [1, 7],
  [400, 3],
])('with a limit of 7 operations that take %i ns each, invokes %i in 1000 ns', (latencyNs, count) => {
  const phase = mainPhase({
    load: repeat({ f: 'read' }),
    loadNs: 1000,
    opLimit: 7,
    faults: null,
    recoveryNs: 0,
    waitsForHeals: false,
    required: [],
    makeUpFault: () => null,
  });
  const history = play(phase, { concurrency: 1, end: () => ({ type: 'ok', latencyNs }) });
  expect([...history].filter(({ type }) => type === 'invoke')).toHaveLength(count);
});
