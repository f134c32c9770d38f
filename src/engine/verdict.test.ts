import { expect, it } from 'vitest';
import { BURST } from '../core/burst.ts';
import { neverStarts, verdictOf } from './verdict.ts';

/** A seed with these nemeses, of which some had no effect. */
function seed(nemeses: readonly string[], idleNemeses: readonly string[] = []) {
  const isIdle = nemeses.length > 0 && idleNemeses.length === nemeses.length;
  const reasons = idleNemeses.map((name) => `the nemesis "${name}" had no effect`);
  return { seed: 7, valid: isIdle ? 'unknown' : true, scenario: { nemeses }, idleNemeses, reasons } as never;
}

const reasonsOf = (results: readonly never[], planned: number | null = results.length) =>
  verdictOf({ results, planned }).reasons;
const never = (name: string) => `the nemesis "${name}" had no proven effect in any seed`;

it('seeds are valid if their faults took effect, or if they have none', () => {
  expect(verdictOf({ results: [seed(['kill']), seed(['kill'])], planned: 2 }).valid).toBe(true);
  expect(verdictOf({ results: [seed([])], planned: null }).valid).toBe(true);
});

it('a requested nemesis must take effect in at least one seed', () => {
  const missed = seed(['kill', 'clock'], ['clock']);
  expect(reasonsOf([missed, seed(['kill', 'clock'])])).toEqual([]);
  expect(reasonsOf([missed, missed])).toEqual([never('clock')]);
  expect(reasonsOf([missed])).toEqual([never('clock')]);
  expect(reasonsOf([seed(['kill'], ['kill'])])).toHaveLength(2);
});

it("so must a user's nemesis, which the scenario lists by its path", () => {
  const missed = seed(['kill', './mine.ts'], ['mine']);
  expect(reasonsOf([missed, missed])).toEqual([never('mine')]);
  expect(reasonsOf([missed, seed(['kill', './mine.ts'])])).toEqual([]);
});

it('a sampled nemesis that the user has aimed must take effect, and the reason says why it did not', () => {
  const missed = { ...seed(['rot'], ['rot']), missedAims: { rot: 'no file matches' } };
  expect(reasonsOf([seed(['kill']), missed])).toEqual([`${never('rot')} (no file matches)`]);
  expect(reasonsOf([seed(['kill']), missed, seed(['rot'])])).toEqual([]);
});

it('a sampled nemesis may miss now and then, but not always', () => {
  const missed = seed(['clock'], ['clock']);
  expect(verdictOf({ results: [seed(['kill']), missed], planned: 2 })).toMatchObject({
    valid: true,
    skippedSeeds: [7],
  });
  expect(reasonsOf([seed(['kill']), ...Array<never>(10).fill(missed)], null)).toEqual([never('clock')]);
  expect(reasonsOf([missed, seed(['pause'], ['pause'])])).toEqual([
    'no fault had a proven effect in any seed',
  ]);
});

it('in a soak, a requested nemesis may be the only one of a seed and miss', () => {
  const results = [seed(['partition']), seed(['partition'], ['partition'])];
  expect(verdictOf({ results, campaign: results, planned: 2 })).toMatchObject({
    valid: true,
    skippedSeeds: [7],
  });
  const missed = results.slice(1);
  expect(verdictOf({ results: missed, campaign: missed, planned: 1 }).causes).toEqual([
    { code: 'idle-nemesis', message: never('partition') },
  ]);
});

it('a function may be always rejected in a few seeds of a soak, but not in most or in a single run', () => {
  const valid = seed(['kill']);
  const unknown = { ...(valid as object), valid: 'unknown', reasons: ['cas never succeeded'] } as never;
  const rejected = { ...(unknown as object), isOnlyRejected: true } as never;
  const soakOf = (results: never[]) => verdictOf({ results, campaign: results, planned: null });
  expect(soakOf([valid, valid, rejected])).toMatchObject({ valid: true, skippedSeeds: [7] });
  expect(soakOf([valid, valid, unknown]).valid).toBe('unknown');
  expect(soakOf([valid, rejected]).valid).toBe('unknown');
  expect(reasonsOf([valid, valid, rejected])).toEqual(['cas never succeeded']);
});

it('a soak needs only one seed with the situation that a checker looks at', () => {
  const causes = [{ code: 'untested', message: 'no request met a signal' }];
  const untested = { ...seed(['restart']), valid: 'unknown', causes };
  const soakOf = (results) => verdictOf({ results, campaign: results, planned: null }).valid;
  expect(soakOf([untested, untested, seed(['restart'])])).toBe(true);
  expect(soakOf([untested, untested])).toBe('unknown');
  expect(reasonsOf([untested, seed(['restart'])])).toEqual(['no request met a signal']);
});

it('a seed with neither test commands nor anything to probe does not count beside a valid workload', () => {
  const seedOf = (workload) => ({ ...seed([]), scenario: { nemeses: [], workload } });
  const causes = [{ code: 'untested', message: 'nothing was tested' }];
  const untested = { ...seedOf('test-commands'), valid: 'unknown', causes };
  const probed = { ...untested, probes: { ok: 9, fail: 0, info: 0 } };
  const soakOf = (results) => verdictOf({ results, campaign: results, planned: null }).valid;
  expect(soakOf([probed, seedOf('set')])).toBe(true);
  expect(soakOf([probed, probed])).toBe('unknown');
  expect(soakOf([untested, seedOf('set')])).toBe('unknown');
});

it('incomplete work is unknown', () => {
  expect(reasonsOf([seed(['kill'])], 3)).toEqual(['1 of 3 seeds finished']);
  expect(reasonsOf([], null)).toEqual(['no seed finished']);
  expect(verdictOf({ results: [], errors: ['gone'], planned: 1 }).reasons).toEqual(['gone']);
  expect(verdictOf({ results: [seed([])], planned: null, interrupted: true }).valid).toBe('unknown');
});

it('one invalid seed decides, whatever else happened', () => {
  const invalid = { ...(seed([]) as object), valid: false, reasons: ['stale read'] } as never;
  const set = {
    results: [seed(['kill'], ['kill']), invalid],
    errors: ['gone'],
    planned: 9,
    interrupted: true,
  };
  expect(verdictOf(set)).toMatchObject({ valid: false, reasons: ['stale read'] });
});

it('an assertion may be met by a seed of the same target in another cell', () => {
  const asserting = (target: string, trueCount: number) =>
    ({
      ...(seed([]) as object),
      scenario: { target, nemeses: [] },
      assertions: [{ kind: 'sometimes', message: 'm', trueCount, falseCount: 1, nodes: [] }],
    }) as never;
  const results = [asserting('a', 0)];
  const gapsWith = (other: never) => verdictOf({ results, planned: 1, campaign: [...results, other] }).gaps;
  expect(gapsWith(asserting('a', 1))).toEqual([]);
  expect(gapsWith(asserting('b', 1))).toEqual(['no seed met the assertion sometimes "m": never true']);
  expect(verdictOf({ results, planned: 1 }).valid).toBe(true);
});

it('a burst that the system does not serve does not count, unless it fails to replay or no seed is valid', () => {
  const burstWith = (code) => ({
    ...seed([]),
    scenario: { ...seed([]).scenario, ...BURST },
    ...{ valid: 'unknown', counts: { ok: 0 }, faultCount: 0, causes: [{ code, message: 'too many errors' }] },
  });
  const soakOf = (results) => verdictOf({ results, campaign: results, planned: null }).valid;
  expect(soakOf([burstWith('inconclusive'), seed(['kill'])])).toBe(true);
  expect(soakOf([burstWith('nothing-succeeded'), seed(['kill'])])).toBe(true);
  expect(neverStarts(Array(5).fill(burstWith('nothing-succeeded')))).toBe(false);
  expect(neverStarts(Array(5).fill(burstWith('not-ready')))).toBe(true);
  expect(soakOf([burstWith('no-replay'), seed(['kill'])])).toBe('unknown');
  expect(soakOf([burstWith('inconclusive')])).toBe('unknown');
});

it('a campaign must fail over in some seed if faults have hit a declared leader', () => {
  const untested = (isDeclared) => ({
    ...seed(['kill']),
    untestedFailover: { isDeclared, faultMs: 2000, command: 'faultline test' },
  });
  const verdict = (results, campaign = results) => verdictOf({ results, planned: null, campaign }).valid;
  const failedOver = { ...seed(['kill']), failoverSummary: { count: 1 } };
  expect(verdict([untested(true), seed(['clock'])])).toBe('unknown');
  expect(verdict([untested(true), failedOver])).toBe(true);
  expect(verdict([untested(true)], [failedOver])).toBe(true);
  expect(verdict([untested(false)])).toBe(true);
  expect(verdictOf({ results: [untested(true)], planned: 1 }).valid).toBe(true);
});

it('a burst of mostly errors does not count, even if its final reads failed too', () => {
  const burst = (...causes) => ({
    ...seed([]),
    valid: 'unknown',
    scenario: { ...BURST, nemeses: [] },
    causes,
  });
  const verdict = (first) => verdictOf({ results: [first, seed(['kill'])], planned: 2, campaign: [] }).valid;
  const notRecovered = { code: 'not-recovered' };
  expect(verdict(burst({ code: 'inconclusive', subject: 'client-errors' }, notRecovered))).toBe(true);
  expect(verdict(burst(notRecovered))).toBe('unknown');
});
