/**
 * Reruns a failing scenario on its real deployment under other schedules, one at a time, since concurrent
 * clusters would disturb each other's timing. Only one failing rerun is kept on disk.
 */

import { existsSync, realpathSync, rmSync } from 'node:fs';
import path from 'node:path';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { type Failure, withoutCrash } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { RunResult } from '../../core/verdict/run-result.ts';
import { type ComparedLogs, templatesOf } from '../../rca/log-templates.ts';
import type { Schedule } from '../../rca/schedule/schedule.ts';
import type { RerunOutcome, Reruns } from '../../rca/schedule/shrink-schedule.ts';
import { optionsInUse } from '../../run/resolve/fault-parameters.ts';
import { resolveScenario, type ScenarioInput } from '../../run/resolve.ts';
import { nemesisFor } from '../../run/scheduled-faults.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { LATEST, linkLatest } from '../../store/run-directory.ts';
import { readRun, type StoredRun } from '../../store/stored-run.ts';
import { anomaliesOf, type RecordedRun } from '../../views/seed.ts';
import { type Context, quietContext } from '../context.ts';
import { nemesesOf } from '../recheck.ts';
import { recordedRun } from '../recorded-run.ts';
import type { TimeBudget } from '../time-budget.ts';

export interface RerunRequest {
  readonly stored: StoredRun;
  readonly failure: Failure;
  readonly runsDir: string;
  /** The schedule file that the reruns name in their reproduce command. */
  readonly scheduleFile: string;
  readonly budgets: Readonly<Record<'search' | 'measure', TimeBudget>>;
  readonly recordsCalls?: boolean;
  /** Receives each rerun that fails in the same way, while its directory exists. */
  readonly onFailing?: ((run: RecordedRun) => Promise<void>) | undefined;
}

export class Rerunner implements Reruns {
  runs = 0;
  readonly #request: RerunRequest;
  readonly #context: Context;
  readonly #failing: { readonly key: string; readonly dir: string; readonly templates: Set<string> }[] = [];
  readonly #passing: Set<string>[] = [];
  /** The latest failing rerun of each schedule. */
  readonly #kept = new Map<string, RecordedRun>();
  readonly #latest: string | null;
  /** The fixed overhead of a run: startup, final reads and checking. */
  #overheadMs: number;
  #recordsCalls: boolean;

  constructor(request: RerunRequest, context: Context) {
    this.#request = request;
    this.#recordsCalls = request.recordsCalls === true;
    this.#context = { ...context, observer: quietContext(context.signal, context.observer.note).observer };
    const { wallMs, durationMs } = request.stored.result!;
    this.#overheadMs = Math.max(0, wallMs - durationMs);
    const latest = path.join(request.runsDir, LATEST);
    this.#latest = existsSync(latest) ? realpathSync(latest) : null;
  }

  async run(schedule: Schedule, phase: 'search' | 'measure'): Promise<RerunOutcome | null> {
    const { stored, budgets } = this.#request;
    // A rerun that is cut off must still stop its cluster, which is a part of the overhead.
    const limit = budgets.measure.less(this.#overheadMs);
    const signal = limit.signal();
    const loadMs = 1000 * (schedule.timeLimitS + (schedule.faults.length === 0 ? 0 : schedule.recoveryS));
    if (signal.aborted || loadMs + this.#overheadMs > Math.min(budgets[phase].leftMs, limit.leftMs))
      return null;
    const scenario = await this.scenarioOf(schedule).catch((thrown) => {
      // The target may reject a number of nodes.
      if (thrown instanceof BadInputError && schedule.nodes !== stored.scenario.nodes) return null;
      throw thrown;
    });
    if (scenario === null) return 'inconclusive';
    const startMs = performance.now();
    const run = await this.#rerun(scenario, signal);
    if (signal.aborted) {
      discard(run);
      return null;
    }
    this.runs++;
    this.#overheadMs = Math.max(0, performance.now() - startMs - loadMs);
    if (schedule.recoveryS < stored.scenario.recoveryS && hasNewAnomaly(run.result, stored.result!)) {
      discard(run);
      return 'inconclusive';
    }
    const outcome = this.#record(JSON.stringify(schedule), run);
    if (outcome === 'fails') await this.#request.onFailing?.(run);
    return outcome;
  }

  /** The original scenario with this schedule. The seed is the same, and with it the sampled settings. */
  async scenarioOf({ faults, nodes, timeLimitS, recoveryS, rate }: Schedule): Promise<Scenario> {
    const { stored, scheduleFile: file } = this.#request;
    const { rounds, preparedFor, ...shared } = stored.scenario;
    const { nemeses, nemesisTargets, nemesisIntervalS, quiet, rotates, schedule, pace, ...rest } = shared;
    const numbered = faults.map((fault, i) => ({ ...fault, line: i + 1 }));
    const plugins = await nemesesOf(stored.scenario, this.#context.catalog);
    const input: ScenarioInput = {
      ...rest,
      nemesisOptions: optionsInUse({
        ...rest,
        nemeses: faults.map((each) => nemesisFor(each, plugins).name),
      }),
      settings: givenSettings(stored.scenario),
      // A real run that was stored without the field had no sync before its load.
      testsFirstStart: rest.testsFirstStart ?? true,
      nodes,
      timeLimitS,
      recoveryS,
      rate,
      ...(faults.length > 0 && { schedule: { file, faults: numbered } }),
    };
    return resolveScenario(input, this.#context.catalog);
  }

  /** Deletes all reruns but the latest failing one of this schedule, and returns that with the other logs. */
  finish(schedule: Schedule | null): { readonly run: RecordedRun | null; readonly logs: ComparedLogs } {
    const key = JSON.stringify(schedule);
    const run = this.#kept.get(key) ?? null;
    for (const each of this.#kept.values()) if (each !== run) discard(each);
    if (this.#latest !== null) linkLatest(this.#request.runsDir, this.#latest);
    const others = this.#failing.filter((each) => each.key === key && each.dir !== run?.dir);
    return { run, logs: { failing: others.map(({ templates }) => templates), passing: this.#passing } };
  }

  /** Interception needs privileges and kernel features that the original run may have done without. */
  async #rerun(scenario: Scenario, signal: AbortSignal): Promise<RecordedRun> {
    const request = {
      scenario,
      runsDir: this.#request.runsDir,
      report: false,
      recordsCalls: this.#recordsCalls,
    };
    try {
      return await recordedRun(request, { ...this.#context, signal });
    } catch (thrown) {
      if (!this.#recordsCalls || this.runs > 0 || signal.aborted || !(thrown instanceof FaultlineError))
        throw thrown;
      this.#recordsCalls = false;
      // If this fails too, the recording was not the reason.
      const run = await this.#rerun(scenario, signal);
      this.#context.observer.note(
        `faultline: the reruns continue without recording calls: ${thrown.message}`,
      );
      return run;
    }
  }

  #record(key: string, run: RecordedRun): RerunOutcome {
    const { dir, result } = run;
    const templates = templatesOf(readRun(dir).logs);
    if (anomaliesLike(repeatable(this.#request.failure), result.results).length > 0) {
      const earlier = this.#kept.get(key);
      if (earlier !== undefined) discard(earlier);
      this.#kept.set(key, run);
      this.#failing.push({ key, dir, templates });
      return 'fails';
    }
    discard(run);
    if (result.valid !== true) return 'inconclusive';
    this.#passing.push(templates);
    return 'passes';
  }
}

/** A crash without an error is identified by the last log line, which differs among real runs. */
function repeatable(failure: Failure): Failure {
  return failure.crash?.source === 'status' ? withoutCrash(failure) : failure;
}

/** After a shorter recovery period, such an anomaly is probably an artifact of it. */
function hasNewAnomaly(rerun: RunResult, original: RunResult): boolean {
  return anomaliesOf(rerun.results).some(
    (anomaly) => anomaliesLike(repeatable(anomaly), original.results).length === 0,
  );
}

/** The settings that the user fixed. */
export function givenSettings({ settings }: Scenario): NonNullable<ScenarioInput['settings']> {
  const given = Object.entries(settings).filter(([, { by }]) => by === 'user');
  return Object.fromEntries(given.map(([name, { value }]) => [name, value]));
}

function discard({ dir }: RecordedRun): void {
  rmSync(dir, { recursive: true, force: true });
}
