import { describe, expect, it } from 'vitest';
import { StateCoverage } from '../seeds/state-coverage.ts';
import { Guide } from './guide.ts';
import type { Unit, UnitLine } from './unit.ts';

const order = (place: number): Unit => ({
  cell: 'cell',
  place,
  work: { input: { target: 'raft', nemeses: ['kill'] }, firstSeed: 100 },
});
const SCENARIO = { target: 'raft', workload: 'set', nemeses: ['pause'], nemesisTargets: ['leader'] };
const line = (states: readonly number[], rate: number) =>
  ({
    cell: 'cell',
    place: 0,
    states,
    scenario: { ...SCENARIO, rate, nemesisIntervalS: 1, concurrency: 5 },
  }) as never;
const OPEN = { seeds: null };

/** Rates of many guided seeds. */
function ratesOf(guide: Guide): ReadonlySet<unknown> {
  const orders = Array.from({ length: 60 }, (_, i) => guide.guided(order(2 * i + 1), OPEN));
  return new Set(orders.map(({ work }) => 'input' in work && work.input.rate));
}

describe('a guide', () => {
  it('lets every second seed follow one that saw something new, and leaves what the user has fixed', () => {
    const guide = new Guide();
    guide.learn(line([1, 2], 100));
    expect(guide.guided(order(2), OPEN)).toEqual(order(2));
    const { work } = guide.guided(order(3), OPEN);
    expect(work).toMatchObject({
      firstSeed: 100,
      input: { workload: 'set', nemesisTargets: ['leader'], nemeses: ['kill'] },
    });
    expect(guide.guided(order(3), OPEN)).toEqual(guide.guided(order(3), OPEN));
  });

  it('follows nobody who saw only what was known', () => {
    const guide = new Guide();
    guide.learn(line([1, 2], 100));
    guide.learn(line([2], 7000));
    expect(ratesOf(guide)).toEqual(new Set([50, 100, 200]));
    guide.learn(line([3], 7000));
    expect(ratesOf(guide)).toContain(7000);
  });

  it('leaves a cell with a number of seeds alone: it must come to the same on several machines', () => {
    const guide = new Guide();
    guide.learn(line([1], 100));
    expect(guide.guided(order(3), { seeds: 10 })).toEqual(order(3));
  });

  it('learns nothing from what could not be run', () => {
    const guide = new Guide();
    guide.learn({ cell: 'cell', place: 0, trouble: 'gone', reproduce: null } satisfies UnitLine);
    expect(guide.guided(order(3), OPEN)).toEqual(order(3));
  });
});

it('states are the steps from one thing to the next, whoever takes them', () => {
  const seen = (...lines: readonly (readonly [string, string])[]) => {
    const states = new StateCoverage();
    for (const [node, text] of lines) states.log({ node, text, timeNs: 0 });
    return new Set(states.states.map(([state]) => state));
  };
  const one = seen(['n1', 'elected term=1'], ['n2', 'follows']);
  expect(seen(['n3', 'elected term=7'], ['n1', 'follows'])).toEqual(one);
  expect(seen(['n1', 'elected term=1'], ['n1', 'follows'])).not.toEqual(one);
});
