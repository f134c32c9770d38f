/** Finds and shrinks one bug in this process. */
import { Catalog } from '../../../src/catalog.ts';
import { isSameFailure, type Reproduction, type Trial } from '../../../src/core/reproduction.ts';
import { firstViolation } from '../../../src/core/verdict/first-violation.ts';
import { pluginsOf, worstFailure } from '../../../src/engine/shrink.ts';
import { type ShrinkInput, shrink } from '../../../src/rca/shrink.ts';
import { planOfRun } from '../../../src/run/plan-of-run.ts';
import { tryOut } from '../../../src/run/trial.ts';
import { run } from '../../../src/run.ts';
import { sizeOf } from '../../../src/text/shrink.ts';
import { scenariosOf } from '../../mutation/planted.ts';
import type { PlantedSeeds } from '../../mutation/planted-seeds.ts';
import { cpuMs, type Row } from '../main.ts';

export const SHRINK_S = 120;

const catalog = new Catalog();

async function failingRun({ target, bug, seeds }: PlantedSeeds): Promise<Reproduction> {
  for await (const scenario of scenariosOf({ target, bug }, seeds - 1)) {
    const outcome = await run({ scenario, catalog });
    const failure = worstFailure(outcome.results);
    if (failure !== null) return { version: 1, scenario, plan: planOfRun(outcome, scenario), failure };
  }
  throw new Error(`no seed shows ${bug} of ${target}`);
}

export async function shrinkFigures(planted: PlantedSeeds): Promise<Row['figures']> {
  const original = await failingRun(planted);
  const { pairs, simplifiers } = await pluginsOf(original, catalog);
  const known = new Map<string, Trial>();
  const { results } = await run({ ...original, catalog });
  const startMs = cpuMs();
  const trials = trialsUntil(startMs + 1000 * SHRINK_S, known);
  const { reproduction: smallest, isMinimal } = (await shrink({
    reproduction: original,
    firstViolation: firstViolation(results),
    pairs,
    simplifiers,
    trials,
  }))!;
  const cpuSeconds = (cpuMs() - startMs) / 1000;
  const correct = { ...smallest, scenario: { ...smallest.scenario, bug: null } };
  const isFalseAlarm = Number((await tryOut(correct, catalog)).fails);
  const { faults, operations } = sizeOf(smallest, pairs);
  return {
    faults,
    operations,
    replays: known.size,
    cpuSeconds,
    isMinimal: Number(isMinimal),
    isFalseAlarm,
    isFirstViolation: Number(!isSameFailure(original.failure, smallest.failure)),
  };
}

/** In this process, within a limit of its CPU time. */
function trialsUntil(endMs: number, known: Map<string, Trial>): ShrinkInput['trials'] {
  return {
    get isOver() {
      return cpuMs() > endMs;
    },
    async firstFailing(candidates) {
      let index = 0;
      for (const reproduction of candidates) {
        if (this.isOver) break;
        const key = JSON.stringify(reproduction);
        const trial = known.get(key) ?? (await tryOut(reproduction, catalog));
        known.set(key, trial);
        if (trial.fails) return { reproduction, trial, index };
        index++;
      }
      return null;
    },
  };
}
