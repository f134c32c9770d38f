import { describe, expect, it } from 'vitest';
import { hashString } from '../core/random.ts';
import type { VariantOutcome } from '../core/reproduction.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Hunk } from './bisect/hunks.ts';
import { Sampler } from './bisect/sampler.ts';
import { bisect, type Revision } from './bisect.ts';
import type { Family } from './variants.ts';

/**
 * Commits are numbered from 0, the good one, to 30. A variant is a seed; the second family's are negative.
 */
const LAST = 30;
const RUNS_PER_BUDGET = 200;
const HUNKS: Hunk[] = [...'abcdefgh'].map((file) => ({ file, lines: null }));
const variantOf = (seed: number) => ({ scenario: { seed } as Scenario });
const FAMILIES: Family[] = [
  { failuresWanted: 7, variant: (i) => variantOf(1 + i) },
  { failuresWanted: 2, variant: (i) => variantOf(-1 - i) },
];

interface Project {
  /** The probability that a variant fails. Every commit draws differently, as if it changed the timing. */
  rate(commit: number, seed: number, files: string | undefined): number | VariantOutcome;
  builds?(commit: number, files: string | undefined): boolean;
  readonly interruptAfter?: number;
}

function search({ rate, builds = () => true, interruptAfter = Infinity }: Project) {
  let samples = 0;
  const outcomeOf = ({ commit, patch }: Revision, seed: number): VariantOutcome => {
    const files = patch?.hunks.map(({ file }) => file).join('');
    const chance = rate(Number(commit), seed, files);
    if (typeof chance !== 'number') return chance;
    return { kind: (hashString(`${commit} ${files} ${seed}`) >>> 0) / 2 ** 32 < chance ? 'fails' : 'passes' };
  };
  return bisect({
    good: '0',
    bad: String(LAST),
    sampler: new Sampler(FAMILIES, [variantOf(0)]),
    graph: {
      async candidates(bad, good) {
        const from = Math.max(...good.map(Number));
        const middle = (from + Number(bad)) / 2;
        const all = Array.from({ length: Number(bad) - from }, (_, i) => from + 1 + i);
        return all.sort((a, b) => Math.abs(a - middle) - Math.abs(b - middle)).map(String);
      },
      firstParent: async (commit) => String(Number(commit) - 1),
      hunks: async () => HUNKS,
    },
    async sample(revision, measure) {
      if (samples++ >= interruptAfter) return null;
      const files = revision.patch?.hunks.map(({ file }) => file).join('');
      if (!builds(Number(revision.commit), files)) return { verdict: 'skip', reason: 'no build' };
      return measure(async (variants, onOutcome, share = 1) => {
        let left = share * RUNS_PER_BUDGET;
        for (const variant of variants)
          if (left-- <= 0 || onOutcome(outcomeOf(revision, variant.scenario.seed), variant)) return;
      });
    },
    onStep: async () => {},
  });
}

/** The bug needs the hunks `c` and `f` of its commit. */
const bugAt = (first: number, chance: number) => (commit: number, _: number, files?: string) =>
  commit >= first || (files?.includes('c') && files.includes('f')) ? chance : 0;

describe('bisect', () => {
  it('finds every commit, although only one variant in five fails', async () => {
    for (let first = 1; first <= LAST; first++) {
      const { firstBad, untested, comparison } = await search({ rate: bugAt(first, 0.2) });
      expect({ firstBad, untested }).toEqual({ firstBad: String(first), untested: [] });
      expect(comparison!.pValue).toBeLessThan(0.01);
    }
  });

  it('narrows the commit to the hunks that fail, and keeps one that they need to build', async () => {
    const builds = (_: number, files = 'h') => !files.includes('c') || files.includes('h');
    const { hunks } = await search({ rate: bugAt(9, 0.5), builds });
    expect(hunks).toEqual({ needed: [HUNKS[2], HUNKS[5], HUNKS[7]], total: 8, isMinimal: true });
  });

  it('does not blame a later commit that only made the shrunk run fit', async () => {
    const rate = (commit: number, seed: number) =>
      seed < 0 ? 0.8 * Number(commit >= 7) : Number(commit >= 20);
    expect((await search({ rate })).firstBad).toBe('7');
  });

  it('resumes when a commit that passed fails with the fresh variants of the confirmation', async () => {
    // The first sample, seeds 1 to 7, fails only from commit 20 on.
    const rate = (commit: number, seed: number) => (seed <= 0 ? 0 : Number(commit >= (seed <= 7 ? 20 : 5)));
    const { firstBad, steps } = await search({ rate });
    const verdicts = steps
      .filter(({ revision }) => revision.commit === '19')
      .map(({ sample }) => sample.verdict);
    expect(verdicts).toEqual(['good', 'bad']);
    expect(firstBad).toBe('5');
  });

  it('lists the skipped commits that may be the first', async () => {
    const builds = (commit: number) => ![11, 12, 22].includes(commit);
    const { firstBad, untested, comparison } = await search({ rate: bugAt(12, 1), builds });
    expect([firstBad, untested.toSorted(), comparison!.lastGood]).toEqual(['13', ['11', '12'], '10']);
  });

  it.each([{ kind: 'idle' }, { kind: 'masked', reason: 'crash' }] as const)(
    'does not call a commit good if its runs are $kind',
    async (outcome) => {
      const rate = (commit: number) => (commit === 15 ? outcome : Number(commit >= 4));
      const { firstBad, steps } = await search({ rate });
      expect([firstBad, steps[2]!.sample.verdict]).toEqual(['4', 'skip']);
    },
  );

  it('has no confidence if only the stored run ever fails', async () => {
    const { comparison } = await search({ rate: (commit, seed) => Number(commit >= 9 && seed === 0) });
    expect(comparison).toMatchObject({ lastGood: '8', pValue: 1 });
  });

  it('reports the remaining range when it is interrupted', async () => {
    const { firstBad, untested, comparison } = await search({ rate: bugAt(9, 1), interruptAfter: 3 });
    expect([firstBad, untested.length, comparison]).toEqual(['15', 14, null]);
  });

  it('rejects endpoints that are not what they should be', async () => {
    await expect(search({ rate: () => 1 })).rejects.toThrow('the good commit 0 fails in the same way');
    await expect(search({ rate: () => 0 })).rejects.toThrow('the bad commit 30 does not fail');
    await expect(search({ rate: () => 1, builds: () => false })).rejects.toThrow(
      'cannot be tested: no build',
    );
  });
});
