import { describe, expect, it } from 'vitest';
import type { Constant, SiteKind, Spectrum, Way } from './probe.ts';
import { Survey } from './survey.ts';

/** A way of the one function that there is. */
function wayAt(kind: SiteKind, more: Partial<Way> = {}, isDeed = false): Way {
  const within = { name: 'A.f', file: 'a.ts', line: 1 };
  const site = { id: `a.ts:0:${kind}#0`, kind, line: 1, text: '', isDeed, isInCallback: false, within };
  const turns = { all: 1, witness: 0, pivot: 0, unsynced: 0 };
  return { site, isSo: true, hows: [], after: null, isEcho: false, isOfClients: false, turns, ...more };
}

/** A run that took each of these ways so often, with this argument and result. */
function runOf(
  ways: Record<string, readonly [count: number, given?: Constant, result?: Constant]>,
): Spectrum {
  return Object.fromEntries(
    Object.entries(ways).map(([way, [count, given = '', result = '']]) => [
      `a.ts:0:${way}`,
      [count, 1, given, result],
    ]),
  );
}

describe('a function is stuck', () => {
  const yes = runOf({ 'result#0+': [500, 'x', 'true'] });
  const cluesIn = (...runs: readonly Spectrum[]) => new Survey(runs).cluesOf(wayAt('result'));

  it('where all runs have one answer of it, the more so the more often', () => {
    expect(cluesIn(yes, yes)).toMatchObject({ stuck: 1, deaf: 0 });
    expect(cluesIn(runOf({ 'result#0+': [3, 'x', 'true'] })).stuck).toBeLessThan(0.3);
  });

  it('and deaf, where it was given different things', () => {
    expect(cluesIn(yes, runOf({ 'result#0+': [1, 'y', 'true'] })).deaf).toBe(1);
  });

  it.each([
    ['another run has another answer', { 'result#0+': [1, 'x', '7'] }],
    ['it once said no', { 'result#0-': [1, 'x', 'nothing'] }],
    ['it once ended at another place', { 'result#1+': [1, 'x', 'true'] }],
    ['it does something beside answering', { 'step#1+': [1] }],
  ] as const)('not where %s', (_, ways) => {
    expect(cluesIn(yes, runOf(ways)).stuck).toBe(0);
  });

  it('not where it only makes a call that yields nothing', () => {
    const survey = new Survey([runOf({ 'result#0-': [500, 'x', 'nothing'] })]);
    const stuckIf = (isDeed: boolean) => survey.cluesOf(wayAt('result', { isSo: false }, isDeed)).stuck;
    expect([stuckIf(true), stuckIf(false)]).toEqual([0, 1]);
  });
});

it('a function is idle where it never came to a step or a result', () => {
  const called = runOf({ 'entry#0+': [500], 'test#1-': [500] });
  const idleIn = (...runs: readonly Spectrum[]) => new Survey(runs).cluesOf(wayAt('entry')).idle;
  expect(idleIn(called)).toBe(1);
  expect(idleIn(called, runOf({ 'step#2+': [1] }))).toBe(0);
  expect(idleIn(called, runOf({ 'result#2-': [1] }))).toBe(0);
});
