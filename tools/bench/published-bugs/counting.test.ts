import { describe, expect, it } from 'vitest';
import { type Commands, hasSignature, type RunOutput, type SoakOutput, searchResult } from './counting.ts';

const reproduce = "npx --no-install faultline test ./target.yaml --nemesis-option 'step=GET /a' --seed 1";
const PASS: RunOutput = { valid: true, reasons: [], anomalies: [], reproduce };
const BUG = failure('node-exit', 'api-1');

function failure(type: string, node: string): RunOutput {
  return { ...PASS, valid: false, anomalies: [{ type, detail: { node } }] };
}

/** The affected version returns the given soaks, and then passes until its budget ends. */
async function scriptedSearch(
  soaks: SoakOutput[],
  { rerun = PASS, fixedSeed = PASS, lacksFixed = false } = {},
) {
  const calls: unknown[][] = [];
  const commands: Commands = {
    lacksFixed,
    async test(version, args) {
      calls.push([version, ...args]);
      return rerun;
    },
    async soakAffected(firstSeed, budgetS, keepsGoing) {
      calls.push(['affected', { firstSeed, budgetS, keepsGoing }]);
      return soaks.shift() ?? { seeds: [PASS], cpuS: budgetS + 1 };
    },
    async soakFixed(count) {
      calls.push(['fixed', { count }]);
      return { seeds: [fixedSeed], cpuS: 500 };
    },
  };
  const signature = { types: ['node-exit'], node: 'api-1' };
  return { calls, result: await searchResult(commands, signature, { budgetS: 90, firstSeed: 10 }) };
}

describe('the search for a published bug', () => {
  it('continues after another failure, and charges only the affected version', async () => {
    const { calls, result } = await scriptedSearch([
      { seeds: [PASS, failure('lost', 'api-1')], cpuS: 30 },
      { seeds: [BUG], cpuS: 20 },
    ]);
    expect(result).toEqual({ reproduce, cpuS: 50, seeds: 3, otherFailures: [reproduce] });
    expect(calls).toEqual([
      ['affected', { firstSeed: 10, budgetS: 90, keepsGoing: false }],
      ['affected', { firstSeed: 12, budgetS: 60, keepsGoing: true }],
      ['fixed', './target.yaml', '--nemesis-option', 'step=GET /a', '--seed', '1'],
      ['fixed', { count: 3 }],
    ]);
  });

  it('counts the bug if the fixed version fails in another way', async () => {
    const { result } = await scriptedSearch([{ seeds: [BUG], cpuS: 5 }], { rerun: failure('lost', 'api-1') });
    expect(result.reproduce).toBe(reproduce);
  });

  it('counts the signature alone if the case has no fixed version', async () => {
    const { calls, result } = await scriptedSearch([{ seeds: [BUG], cpuS: 5 }], { lacksFixed: true });
    expect(result.reproduce).toBe(reproduce);
    expect(calls.map(([version]) => version)).toEqual(['affected']);
  });

  it('tells anomalies of one type apart by their content', () => {
    expect(hasSignature(BUG, { types: ['node-exit'], matches: '"node":"api-' })).toBe(true);
    expect(hasSignature(BUG, { types: ['node-exit'], matches: '"node":"db-' })).toBe(false);
  });

  it.each([
    ['of another node', failure('node-exit', 'db-1'), 5, {}],
    ['with an unknown verdict', { ...BUG, valid: 'unknown' as const }, 5, {}],
    ['after the budget', BUG, 91, {}],
    ['that the fixed version has in the same scenario', BUG, 5, { rerun: BUG }],
    ['that the fixed version has in another seed', BUG, 5, { fixedSeed: BUG }],
  ])('does not count an anomaly %s', async (_, seed, cpuS, fixed) => {
    const { result } = await scriptedSearch([{ seeds: [seed], cpuS }], fixed);
    expect(result.reproduce).toBeUndefined();
  });
});
