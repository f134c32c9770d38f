/**
 * One planted bug, found, shrunk and blamed on one core. What each step gives is kept in `.cache/root-cause`,
 * so that the bench goes on where it was; delete a file there to have it measured again.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { scenariosOf } from '../../mutants/planted.ts';
import { Catalog } from '../../src/catalog.ts';
import type { BlameLab } from '../../src/cli/blame-lab.ts';
import type { Shrinking } from '../../src/cli/shrink-text.ts';
import { nemesesOf } from '../../src/cli/shrunk.ts';
import { TimeBudget } from '../../src/cli/time-budget.ts';
import type { Reproduction, Trial } from '../../src/core/reproduction.ts';
import { type Clues, cluesOf } from '../../src/rca/blame/clues.ts';
import type { Site } from '../../src/rca/blame/probe.ts';
import { type ShrinkOrder, shrink } from '../../src/rca/shrink.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { tryOut } from '../../src/run/trial.ts';
import { run } from '../../src/run.ts';

const PROJECT = fileURLToPath(new URL('../../..', import.meta.url));
const KEPT = path.join(PROJECT, '.cache/root-cause');
/** A tenth of what the commands take by default on two cores, or less: there are many bugs. */
export const SHRINK_S = 30;
export const BLAME_S = 15;

export interface Planted {
  readonly target: string;
  readonly bug: string;
  /** Seeds that a soak takes to find it. */
  readonly seeds: number;
}

export interface ShrunkCase extends Omit<Shrinking, 'file'> {
  /** Then it would prove nothing. */
  readonly failsWithoutBug: boolean;
}

export interface KnownLead {
  readonly within: Site['within'];
  readonly clues: Clues;
  /** The function is one that the bug has brought. Only the bench knows that. */
  readonly isPlanted: boolean;
}

export interface Case extends Planted {
  readonly shrunk: ShrunkCase;
  readonly leads: readonly KnownLead[];
}

export function shrunkCase(planted: Planted): Promise<ShrunkCase> {
  return kept(planted, 'shrunk', async () => {
    const catalog = new Catalog();
    const original = await failingRun(planted);
    const pairs = (await nemesesOf(original, catalog)).flatMap(({ faults }) => faults);
    const known = new Map<string, Trial>();
    const begunMs = performance.now();
    const trials = trialsUntil(begunMs + 1000 * SHRINK_S, known);
    const { reproduction: smallest, isMinimal } = (await shrink({ reproduction: original, pairs, trials }))!;
    const wallMs = performance.now() - begunMs;
    const { fails } = await tryOut({ ...smallest, scenario: { ...smallest.scenario, bug: null } }, catalog);
    return { original, smallest, pairs, isMinimal, runs: known.size, wallMs, failsWithoutBug: fails };
  });
}

export function leadsOf(planted: Planted, lab: BlameLab): Promise<KnownLead[]> {
  return kept(planted, 'leads', async () => {
    const shrunk = await shrunkCase(planted);
    await lab.ready(shrunk.smallest);
    const { leads } = await lab.blame(shrunk, new TimeBudget(1000 * BLAME_S, new AbortController().signal));
    const isPlanted = plantedAmong(
      leads.map(({ way }) => way.site),
      planted,
    );
    return leads.map((lead) => ({
      within: lead.way.site.within,
      clues: cluesOf(lead),
      isPlanted: isPlanted(lead.way.site),
    }));
  });
}

/** The functions in the file of the bug, but for those that only put its classes in place. */
function plantedAmong(sites: readonly Site[], { target, bug }: Planted): (site: Site) => boolean {
  const file = path.join(PROJECT, 'targets', target, 'bugs', `${bug}.ts`);
  const classes = [...readFileSync(file, 'utf8').matchAll(/^class (\w+)/gm)].map(([, name]) => name);
  const makers = sites.filter(({ text }) => classes.some((name) => text.includes(`new ${name}(`)));
  const wiring = new Set(makers.map(({ within }) => within.name));
  if (classes.length > 0) wiring.add('program');
  return ({ within }) => within.file === file && !wiring.has(within.name);
}

async function failingRun({ target, bug, seeds }: Planted): Promise<Reproduction> {
  for await (const scenario of scenariosOf({ target, bug }, seeds - 1)) {
    const outcome = await run({ scenario });
    const bad = outcome.results.find(({ valid, anomalies }) => valid === false && anomalies.length > 0);
    if (bad === undefined) continue;
    const failure = { checker: bad.checker, type: bad.anomalies[0]!.type };
    return { version: 1, scenario, plan: planOfRun(outcome, scenario), failure };
  }
  throw new Error(`no seed shows ${bug} of ${target}`);
}

/** In this process, which is warm from the bugs before. */
function trialsUntil(endMs: number, known: Map<string, Trial>): ShrinkOrder['trials'] {
  const catalog = new Catalog();
  return {
    get isOver() {
      return performance.now() > endMs;
    },
    async firstFailing(candidates) {
      let place = 0;
      for (const reproduction of candidates) {
        if (this.isOver) break;
        const key = JSON.stringify(reproduction);
        const trial = known.get(key) ?? (await tryOut(reproduction, catalog));
        known.set(key, trial);
        if (trial.fails) return { reproduction, trial, place };
        place++;
      }
      return null;
    },
  };
}

async function kept<T>({ target, bug }: Planted, step: string, make: () => Promise<T>): Promise<T> {
  const file = path.join(KEPT, `${target}.${bug}.${step}.json`);
  if (!existsSync(file)) {
    mkdirSync(KEPT, { recursive: true });
    writeFileSync(`${file}.new`, JSON.stringify(await make()));
    renameSync(`${file}.new`, file);
  }
  return JSON.parse(readFileSync(file, 'utf8')) as T;
}
