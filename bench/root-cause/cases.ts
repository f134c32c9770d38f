/**
 * One mistake, found, shrunk and blamed on one core. What each step gives is kept in `.cache/root-cause`, so
 * that the bench goes on where it was; delete a file there to have it measured again.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Catalog } from '../../src/catalog.ts';
import type { Reproduction, Trial } from '../../src/core/reproduction.ts';
import { type BlamePool, blameCaseOf } from '../../src/engine/explain/blame-pool.ts';
import { pluginsOf } from '../../src/engine/shrink.ts';
import { type Clues, cluesOf } from '../../src/rca/blame/clues.ts';
import type { ProbeSite } from '../../src/rca/blame/probe.ts';
import { blame } from '../../src/rca/blame.ts';
import { type ShrinkInput, shrink } from '../../src/rca/shrink.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { tryOut } from '../../src/run/trial.ts';
import { run } from '../../src/run.ts';
import type { Shrinking } from '../../src/views/shrinking.ts';
import { culpritsAmong, type Mistake, PROJECT, scenariosFor } from './bugs.ts';
import { Replays } from './replays.ts';

const KEPT = path.join(PROJECT, '.cache/root-cause');
/** Less than half of what `explain` gives them by default on two cores: there are many mistakes. */
export const SHRINK_S = 120;
export const BLAME_S = 40;

export interface ShrunkCase extends Omit<Shrinking, 'file'> {
  /** Then it would prove nothing. */
  readonly failsWithoutBug: boolean;
}

export interface KnownLead {
  readonly within: ProbeSite['within'];
  readonly clues: Clues;
  /** The function holds the mistake. */
  readonly isCulprit: boolean;
}

export interface Case {
  readonly mistake: Mistake;
  readonly shrunk: ShrunkCase;
  readonly leads: readonly KnownLead[];
}

export function shrunkCase(mistake: Mistake): Promise<ShrunkCase> {
  return kept(fileOf(mistake, 'shrunk.json'), async () => {
    const catalog = new Catalog();
    const original = await failingRun(mistake);
    const { pairs, simplifiers } = await pluginsOf(original, catalog);
    const known = new Map<string, Trial>();
    const startMs = performance.now();
    const trials = trialsUntil(startMs + 1000 * SHRINK_S, known);
    const order = { reproduction: original, pairs, simplifiers, trials };
    const { reproduction: smallest, isMinimal } = (await shrink(order))!;
    const wallMs = performance.now() - startMs;
    const correct = { ...smallest, scenario: { ...smallest.scenario, bug: null } };
    const failsWithoutBug = mistake.kind === 'planted' && (await tryOut(correct, catalog)).fails;
    return { original, smallest, pairs, isMinimal, runs: known.size, wallMs, failsWithoutBug };
  });
}

export async function leadsOf(mistake: Mistake, shrunk: ShrunkCase, lab: BlamePool): Promise<KnownLead[]> {
  const replays = new Replays(fileOf(mistake, 'replays'), shrunk.smallest, lab);
  const { leads } = await blame(await blameCaseOf(shrunk), replays.probe(1000 * BLAME_S));
  replays.save();
  const sites = leads.map(({ way }) => way.site);
  const isCulprit = culpritsAmong(sites, mistake);
  return cluesOf(leads).map((clues, i) => ({
    within: sites[i]!.within,
    clues,
    isCulprit: isCulprit(sites[i]!),
  }));
}

async function failingRun(mistake: Mistake): Promise<Reproduction> {
  for await (const scenario of scenariosFor(mistake)) {
    const outcome = await run({ scenario });
    const bad = outcome.results.find(({ valid, anomalies }) => valid === false && anomalies.length > 0);
    if (bad === undefined) continue;
    const failure = { checker: bad.checker, type: bad.anomalies[0]!.type };
    return { version: 1, scenario, plan: planOfRun(outcome, scenario), failure };
  }
  throw new Error(`no seed shows ${mistake.name} of ${mistake.target}`);
}

/** In this process, which is warm from the bugs before. */
function trialsUntil(endMs: number, known: Map<string, Trial>): ShrinkInput['trials'] {
  const catalog = new Catalog();
  return {
    get isOver() {
      return performance.now() > endMs;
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

function fileOf({ target, name }: Mistake, step: string): string {
  return path.join(KEPT, `${target}.${name}.${step}`);
}

async function kept<T>(file: string, make: () => Promise<T>): Promise<T> {
  if (!existsSync(file)) {
    mkdirSync(KEPT, { recursive: true });
    writeFileSync(`${file}.new`, JSON.stringify(await make()));
    renameSync(`${file}.new`, file);
  }
  return JSON.parse(readFileSync(file, 'utf8')) as T;
}
