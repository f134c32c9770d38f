/**
 * Runs many seeds of one target. Simulated seeds are not stored, except the first invalid one, which is run
 * again with recording. Real runs cannot be repeated, so they run one at a time and all are stored. An
 * unknown seed does not stop the soak.
 */
import { availableParallelism } from 'node:os';
import { BadInputError, messageOf } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { assemble } from '../run/assemble.ts';
import type { ScenarioInput } from '../run/resolve.ts';
import { traitsOf } from '../target/kinds.ts';
import {
  type RecordedRun,
  type SeedResult,
  type SoakResult,
  type SoakSubject,
  totalsOf,
} from '../views/seed.ts';
import type { Context } from './context.ts';
import { CoverageTotals } from './coverage/coverage-totals.ts';
import { type Recording, storeFailure } from './recorded-run.ts';
import { noteRetiredSettings } from './retired-settings.ts';
import { GuidedSearch } from './search/guided-search.ts';
import { scenarioOf } from './seeds/seed.ts';
import { type Execution, runSeeds, type SeedError, seedRange } from './seeds/seed-loop.ts';
import { ALL, areFaultsDrawn } from './seeds/swarm.ts';
import { noteUncheckedInvariants } from './unchecked-invariants.ts';
import { verdictOf } from './verdict.ts';

export const SEARCHES = ['guided', 'random'] as const;
export type Search = (typeof SEARCHES)[number];

export interface SoakRequest {
  readonly input: ScenarioInput;
  /** Whether what the input leaves open is sampled per seed, or takes its default. */
  readonly open: 'sampled' | 'default';
  /** How sampled seeds are chosen. Default: `guided` in the simulator, where alone it is possible. */
  readonly search?: Search | undefined;
  readonly firstSeed: number;
  readonly seeds: number;
  /** Worker processes for simulated seeds; by default one per core. With 0 they run in this process. */
  readonly workers?: number | undefined;
  /** Continue after an invalid seed. */
  readonly keepGoing: boolean;
  readonly recording: Recording;
  /** Called once the request has been validated. */
  onStart?(subject: SoakSubject): void;
}

/** Throws if a seed cannot be run, unless an invalid one was found before it. */
export async function soak(request: SoakRequest, context: Context): Promise<SoakResult> {
  const { input, open, firstSeed, seeds } = request;
  const { observer, signal } = context;
  const { subject, execution, isGuided } = await planSoak(request, context);
  request.onStart?.(subject);
  const startMs = performance.now();
  const results: SeedResult[] = [];
  const coverage = new CoverageTotals();
  const runs = new Map<number, RecordedRun>();
  const errors: SeedError[] = [];
  const tracker = execution.kind === 'recorded' ? null : observer.trackSeeds({ seeds, budgetMs: null });
  const search = isGuided ? new GuidedSearch(input) : null;
  await runSeeds(
    {
      jobs: search?.jobs(firstSeed, seeds) ?? seedRange({ input, open, seed: firstSeed }, seeds),
      execution,
      ...(tracker && { tracker }),
      onOutcome(outcome) {
        search?.add(outcome);
        if ('error' in outcome) return errors.push(outcome) > 0;
        const { result, run } = outcome;
        results.push(coverage.take(result));
        if (run !== undefined) {
          runs.set(result.seed, run);
          observer.runStored(run);
        }
        return result.valid === false && !request.keepGoing;
      },
    },
    context,
  ).finally(() => tracker?.end());

  const invalid = results.find(({ valid }) => valid === false);
  for (const { error } of errors) {
    if (invalid === undefined) throw error;
    observer.note(`faultline: the soak stopped early: ${messageOf(error)}`);
  }
  if (invalid !== undefined && !runs.has(invalid.seed) && !signal.aborted) {
    const run = await rerun(invalid, request.recording, context);
    if (run !== null) runs.set(invalid.seed, run);
  }
  return {
    ...verdictOf({
      results,
      planned: seeds,
      interrupted: signal.aborted,
      ...(open === 'sampled' && { campaign: results, drawsFaults: areFaultsDrawn(input) }),
    }),
    subject,
    results,
    runs,
    failure: (invalid && runs.get(invalid.seed)) ?? null,
    totals: totalsOf(results),
    coverage: coverage.summary,
    wallMs: Math.round(performance.now() - startMs),
  };
}

/** Validates what can be validated before the first seed. */
async function planSoak(
  { input, open, search, firstSeed, seeds, workers, recording }: SoakRequest,
  context: Context,
): Promise<{ readonly subject: SoakSubject; readonly execution: Execution; readonly isGuided: boolean }> {
  if (search !== undefined && !SEARCHES.includes(search))
    throw new BadInputError('unknown-name', unknownName('search', String(search), SEARCHES));
  const { catalog } = context;
  const first = await scenarioOf({ input, open, seed: firstSeed }, catalog);
  await noteUncheckedInvariants(first, context);
  await noteRetiredSettings(input, context);
  const { deployment, target: found } = await assemble(first, catalog);
  const { target, bug, on } = first;
  const workload = input.workload === ALL ? 'with all workloads' : first.workload;
  const otherWorkloads = input.workload === undefined ? Object.keys(found.plugin.clients).length - 1 : 0;
  const hasCodeCoverage = deployment.deterministic === true && traitsOf(found.plugin).hasCodeCoverage;
  const subject = { target, workload, bug, on, firstSeed, seeds, otherWorkloads, hasCodeCoverage, jobs: 1 };
  if (deployment.deterministic !== true) {
    if (search === 'guided')
      throw new BadInputError(
        'bad-option',
        `--search guided works only in the simulator, not with --on ${on}`,
      );
    if ((workers ?? 1) <= 1) return { subject, execution: { kind: 'recorded', recording }, isGuided: false };
    throw new BadInputError(
      'bad-option',
      `--jobs must be 1 on ${on}: concurrent real runs disturb each other`,
    );
  }
  const jobs = Math.min(seeds, workers ?? availableParallelism());
  const isGuided = open === 'sampled' && search !== 'random';
  if (jobs === 0) return { subject, execution: { kind: 'inline' }, isGuided };
  return {
    subject: { ...subject, jobs },
    execution: { kind: 'parallel', workers: jobs, ordered: true },
    isGuided,
  };
}

async function rerun(
  failed: SeedResult,
  recording: Recording,
  context: Context,
): Promise<RecordedRun | null> {
  const run = await storeFailure({ scenario: failed.scenario, ...recording }, context);
  if (run === null || run.result.traceHash === failed.traceHash) return run;
  // An interrupted rerun is not the failure, and must not be shown in its place.
  if (context.signal.aborted) return null;
  const hashes = `trace hash ${failed.traceHash} in the soak, ${run.result.traceHash} now`;
  context.observer.note(`faultline: seed ${failed.seed} does not replay: ${hashes}`);
  return run;
}
