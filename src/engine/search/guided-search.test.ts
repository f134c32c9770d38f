import { expect, it } from 'vitest';
import type { Scenario } from '../../core/scenario.ts';
import { WAIT } from '../pool/batch.ts';
import type { SeedSpec } from '../seeds/seed.ts';
import type { SeedOutcome } from '../seeds/seed-loop.ts';
import { GuidedSearch } from './guided-search.ts';

const RARE_SEED = 5;

/** Every run reaches one common state, and one run also a rare state at 4 s. */
function outcomeOf(spec: SeedSpec): SeedOutcome {
  const scenario =
    'scenario' in spec
      ? spec.scenario
      : ({ seed: spec.seed, nemeses: ['kill'], timeLimitS: 10 } as unknown as Scenario);
  const states =
    scenario.seed === RARE_SEED
      ? [
          [1, 1e9],
          [2, 4e9],
        ]
      : [[1, 1e9]];
  return { result: { valid: true, scenario }, wallMs: 0, states } as unknown as SeedOutcome;
}

/** The jobs, if up to `inFlightMax` of them run at a time. */
function specsWith(inFlightMax: number): SeedSpec[] {
  const search = new GuidedSearch({ target: 'any' });
  const specs: SeedSpec[] = [];
  let done = 0;
  for (const job of search.jobs(0, 200)) {
    if (job !== WAIT) specs.push(job.spec);
    if (job === WAIT || specs.length - done >= inFlightMax) search.add(outcomeOf(specs[done++]!));
  }
  return specs;
}

it('chooses the same seeds however far the workers run ahead', () => {
  expect(specsWith(1)).toHaveLength(200);
  expect(specsWith(7)).toEqual(specsWith(1));
  expect(specsWith(1000)).toEqual(specsWith(1));
});

it('branches just after the rarest state', () => {
  const branches = specsWith(1).flatMap((spec) =>
    'scenario' in spec && spec.seed! > 40 ? [spec.scenario] : [],
  );
  expect(branches.slice(0, 3)).toMatchObject(Array(3).fill({ seed: RARE_SEED, forks: [{ atNs: 4.001e9 }] }));
});
