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
import { cpuMs, type Row } from '../main.ts';
import { cached } from '../shared/resumable.ts';
import { cacheNameOf, type KnownBug, SHRINK_S, scenariosFor } from './bugs.ts';

export interface ShrunkBug {
  readonly original: Reproduction;
  readonly smallest: Reproduction;
  readonly figures: Row['figures'];
}

const catalog = new Catalog();

export function shrunkBug(bug: KnownBug): Promise<ShrunkBug> {
  return cached(`${cacheNameOf(bug)}.shrunk`, async () => {
    const original = await cached(`${cacheNameOf(bug)}.run`, () => failingRun(bug));
    return { original, ...(await shrunk(bug, original)) };
  });
}

async function failingRun(bug: KnownBug): Promise<Reproduction> {
  for await (const scenario of scenariosFor(bug)) {
    const outcome = await run({ scenario, catalog });
    const failure = worstFailure(outcome.results);
    if (failure !== null) return { version: 1, scenario, plan: planOfRun(outcome, scenario), failure };
  }
  throw new Error(`no seed shows ${bug.name} of ${bug.target}`);
}

async function shrunk(bug: KnownBug, original: Reproduction) {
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
  const isFalseAlarm = Number(bug.kind === 'planted' && (await tryOut(correct, catalog)).fails);
  const { faults, operations } = sizeOf(smallest, pairs);
  return {
    smallest,
    figures: {
      faults,
      operations,
      replays: known.size,
      cpuSeconds,
      isMinimal: Number(isMinimal),
      isFalseAlarm,
      isFirstViolation: Number(!isSameFailure(original.failure, smallest.failure)),
    },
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
