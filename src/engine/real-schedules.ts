/** The faults of a failing run on a real deployment, as schedules that another cluster can repeat. */
import type { Catalog } from '../catalog.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { Failure } from '../core/reproduction.ts';
import { loadMsOf } from '../core/scenario.ts';
import { scheduleOfRun } from '../rca/schedule/schedule.ts';
import { scheduledRounds } from '../rca/schedule/scheduled-rounds.ts';
import type { SearchStart } from '../rca/schedule/shrink-schedule.ts';
import { periodOf } from '../rca/timeline.ts';
import { isLeaderUnknown } from '../run/blind-selectors.ts';
import { anomaliesLike } from '../run/trial.ts';
import type { StoredRun } from '../store/stored-run.ts';
import { nemesesOf } from './recheck.ts';

export interface RealSchedules {
  readonly nemeses: readonly Nemesis[];
  readonly whole: SearchStart;
  /** The rounds that may be enough for the failure, the likeliest first. Empty for a run without rounds. */
  readonly parts: readonly SearchStart[];
  /** About how long the first real rerun takes. */
  readonly rerunMs: number;
}

export async function realSchedules(
  { scenario, history, result }: StoredRun,
  failure: Failure,
  catalog: Catalog,
): Promise<RealSchedules> {
  const { faults, results, wallMs, evidence } = result!;
  const nemeses = await nemesesOf(scenario, catalog);
  const { plugin: target } = await catalog.target(scenario.target);
  const run = { scenario, history, faults, isLeaderUnknown: isLeaderUnknown(target) };
  const original = scheduleOfRun(run, nemeses);
  const found = anomaliesLike(failure, results)[0]!;
  const { fromMs, untilMs } = periodOf(history, found);
  const whole = {
    original,
    witness: { fromS: fromMs / 1000, untilS: untilMs / 1000 },
    loadS: loadMsOf(scenario) / 1000,
  };
  const parts = scheduledRounds(whole, { scenario, history, spans: evidence?.rounds ?? [] }, found);
  const savedMs = 1000 * (original.timeLimitS - (parts[0]?.original ?? original).timeLimitS);
  return { nemeses, whole, parts, rerunMs: wallMs - savedMs };
}
