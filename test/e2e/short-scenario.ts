/** The scenarios of the determinism tests. */

import type { Scenario } from '../../src/index.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { scaled } from '../tiers.ts';

export const SEEDS = [0, 7, 2 ** 40 + 1];
const LENGTH = scaled({ timeLimitS: 4, recoveryS: 1 }, { timeLimitS: 6, recoveryS: 4 });

export function shortScenario(target: string, nemesis: string, seed: number): Promise<Scenario> {
  return resolveScenario({ target, nemeses: [nemesis], nemesisIntervalS: 1, ...LENGTH, rate: 40, seed });
}
