import { expect, it } from 'vitest';
import { play } from '../core/generators/play.ts';
import { nemesis as onNemesis } from '../core/generators/routing.ts';
import { scheduledFaults } from './scheduled-faults.ts';

/** Its injections take two seconds. */
const SLOW = {
  name: 'slow',
  needs: [],
  faults: [{ begin: 'begin', end: 'end' }],
  generator: () => ({ f: 'begin', value: { nodes: ['n1'] } }),
  invoke:
    ({ f }, { time }) =>
    (done) =>
      time.after(f === 'begin' ? 2e9 : 0, () => done({ count: 1, evidence: {} })),
};

const IDLE = { ...SLOW, name: 'idle', faults: [{ begin: 'try', end: 'give-up' }], generator: () => null };

/** The invocations, with their times in seconds, of faults that are to last one second. */
function invocations(timesS) {
  const faults = timesS.map((atS) => ({ atS, forS: 1, fault: 'slow', on: [], settings: {}, line: 1 }));
  const injectors = { nemeses: [SLOW], optionsOf: () => ({}) };
  const history = play(onNemesis(scheduledFaults(faults, injectors, 0)), { nemeses: [SLOW] });
  const invoked = [...Array(history.length).keys()].filter((i) => history.typeAt(i) === 'invoke');
  return invoked.map((i) => `${history.fAt(i)} ${history.timeNsAt(i) / 1e9}`).join(', ');
}

it('a late fault has its whole duration and its turn, and the schedule catches up', () => {
  expect(invocations([1, 2.5, 20])).toBe('begin 1, end 4, begin 4, end 7, begin 20, end 23');
});

function firstOpOfTwoLines(nemeses) {
  const faults = ['idle', 'slow'].map((fault, atS) => ({
    atS,
    forS: 1,
    fault,
    on: [],
    settings: {},
    line: 1,
  }));
  const history = play(onNemesis(scheduledFaults(faults, { nemeses, optionsOf: () => ({}) }, 0)), {
    nemeses,
  });
  return [history.fAt(0), history.valueAt(0)];
}

it.each([
  ['that its nemesis cannot inject', [SLOW, IDLE]],
  ['whose nemesis shrinking has removed', [SLOW]],
])('a schedule continues after a fault %s', (_, nemeses) => {
  expect(firstOpOfTwoLines(nemeses)).toEqual(['begin', { nodes: ['n1'], scheduleIndex: 1 }]);
});

it('does not inject a skipped fault later, when its nemesis could', () => {
  const generator = ({ timeNs }) => (timeNs === 0 ? null : { f: 'try', value: { nodes: ['n1'] } });
  const nemeses = [SLOW, { ...IDLE, generator: () => generator }];
  expect(firstOpOfTwoLines(nemeses)[0]).toBe('begin');
});

it('faults that end together share one heal, which names all their nodes', () => {
  const generator = ({ targets }) => ({ f: 'begin', value: { nodes: targets } });
  const nemeses = [{ ...SLOW, endsTogether: true, generator }];
  const faults = ['a', 'b'].map((node, i) => ({
    atS: i,
    forS: 9 - i,
    fault: 'slow',
    on: [node],
    settings: {},
  }));
  const schedule = scheduledFaults(faults, { nemeses, optionsOf: () => ({}) }, 0);
  const invoked = [...play(onNemesis(schedule), { nemeses })].filter(({ type }) => type === 'invoke');
  expect(invoked.map(({ f, value }) => `${f} ${value.nodes}`)).toEqual(['begin a', 'begin b', 'end a,b']);
});
