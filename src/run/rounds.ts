/**
 * Divides the fault phase into rounds. Without quiet windows there is a single round that lasts for the
 * time limit. With them, each round ends in a fault-free window in which the system can recover. With
 * rotation, each nemesis gets a round of its own, followed by one round with all of them.
 */

import type { Nemesis } from '../core/faults/nemesis.ts';
import type { Stretch } from '../core/generators/between.ts';
import type { QuietWindows, Scenario } from '../core/scenario.ts';
import { NS_PER_S } from '../core/time.ts';

export interface Round extends Stretch {
  readonly nemeses: readonly Nemesis[];
}

/** The number of rounds in a full rotation: one per nemesis, and one for all of them together. */
export function roundsPerRotation(nemesisCount: number): number {
  return nemesisCount > 1 ? nemesisCount + 1 : 1;
}

export function roundCount(timeLimitS: number, { lengthS, everyS }: QuietWindows): number {
  // The remainder counts as a round if it leaves time for faults.
  return Math.ceil(timeLimitS / everyS - lengthS / everyS / 2);
}

export function roundsOf(scenario: Scenario, nemeses: readonly Nemesis[], startNs: number): readonly Round[] {
  const { timeLimitS, quiet, rotates } = scenario;
  const endNs = startNs + timeLimitS * NS_PER_S;
  if (quiet === undefined) return [{ beginNs: startNs, endNs, nemeses }];
  const rotation = roundsPerRotation(nemeses.length);
  return Array.from({ length: roundCount(timeLimitS, quiet) }, (_, i) => {
    const beginNs = startNs + i * quiet.everyS * NS_PER_S;
    const alone = nemeses[i % rotation];
    return {
      beginNs,
      endNs: Math.min(endNs, beginNs + (quiet.everyS - quiet.lengthS) * NS_PER_S),
      nemeses: rotates === true && alone !== undefined ? [alone] : nemeses,
    };
  });
}
