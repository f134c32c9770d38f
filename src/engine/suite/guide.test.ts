import { describe, expect, it } from 'vitest';
import { StateCoverage } from '../seeds/state-coverage.ts';
import { Guide } from './guide.ts';
import type { Unit, UnitLine } from './unit.ts';

const unit = (place: number): Unit => ({
  cell: 'cell',
  place,
  work: { input: { target: 'raft', nemeses: ['kill'] }, firstSeed: 100 },
});
const SCENARIO = {
  target: 'raft',
  workload: 'set',
  nemeses: ['pause'],
  nemesisTargets: ['leader'],
  triggers: ['any'],
};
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
  const units = Array.from({ length: 60 }, (_, i) => guide.guided(unit(2 * i + 1), OPEN));
  return new Set(units.map(({ work }) => 'input' in work && work.input.rate));
}

describe('a guide', () => {
  it('mutates a scenario that reached a new state in every second seed, and keeps fixed options', () => {
    const guide = new Guide();
    guide.learn(line([1, 2], 100));
    expect(guide.guided(unit(2), OPEN)).toEqual(unit(2));
    const { work } = guide.guided(unit(3), OPEN);
    expect(work).toMatchObject({
      firstSeed: 100,
      input: { workload: 'set', nemesisTargets: ['leader'], nemeses: ['kill'], triggers: ['any'] },
    });
    expect(guide.guided(unit(3), OPEN)).toEqual(guide.guided(unit(3), OPEN));
  });

  it('ignores scenarios that reached only known states', () => {
    const guide = new Guide();
    guide.learn(line([1, 2], 100));
    guide.learn(line([2], 7000));
    expect(ratesOf(guide)).toEqual(new Set([50, 100, 200]));
    guide.learn(line([3], 7000));
    expect(ratesOf(guide)).toContain(7000);
  });

  it('does not guide a cell with a fixed number of seeds, which shards must agree on', () => {
    const guide = new Guide();
    guide.learn(line([1], 100));
    expect(guide.guided(unit(3), { seeds: 10 })).toEqual(unit(3));
  });

  it('ignores seeds that could not be run', () => {
    const guide = new Guide();
    guide.learn({ cell: 'cell', place: 0, trouble: 'gone', reproduce: null } satisfies UnitLine);
    expect(guide.guided(unit(3), OPEN)).toEqual(unit(3));
  });
});

it('states are sequences of events, regardless of node names and values', () => {
  const seen = (...lines: readonly (readonly [string, string])[]) => {
    const states = new StateCoverage();
    for (const [node, text] of lines) states.log({ node, text, timeNs: 0 });
    return new Set(states.states.map(([state]) => state));
  };
  const one = seen(['n1', 'elected term=1'], ['n2', 'follows']);
  expect(seen(['n3', 'elected term=7'], ['n1', 'follows'])).toEqual(one);
  expect(seen(['n1', 'elected term=1'], ['n1', 'follows'])).not.toEqual(one);
});
