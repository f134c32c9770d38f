/** What a short seed is sampled from, and what the sampling yields. */
import type { NodeId } from '../../core/node.ts';
import type { Random } from '../../core/random.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { Choice } from './strategies.ts';

export interface ShortSeed extends Choice {
  readonly input: ScenarioInput;
  /** False if the user has given a part of the load, which may not suit a long seed. */
  readonly isLoadOpen: boolean;
  readonly clientNodes: readonly NodeId[];
  readonly random: Random;
}

export type Load = Required<Pick<ScenarioInput, 'rate' | 'timeLimitS'>> & Partial<ScenarioInput>;
