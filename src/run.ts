/**
 * One run, as the list of its phases. Each phase is a file in `run/phases`, and declares its own options.
 * The list is the same for simulated and real deployments, and for a replayed plan.
 */
import { type Analysis, analyze } from './run/phases/analyze.ts';
import { type CollectOptions, collect, type Measurements } from './run/phases/collect.ts';
import { type DriveOptions, drive } from './run/phases/drive.ts';
import { type PrepareOptions, prepare } from './run/phases/prepare.ts';
import { type RecoverOptions, type Round, recover } from './run/phases/recover.ts';
import { type StartOptions, start } from './run/phases/start.ts';

export type { Recorder } from './run/journal.ts';
export type { Progress } from './run/progress.ts';

export interface RunRequest
  extends PrepareOptions,
    StartOptions,
    DriveOptions,
    RecoverOptions,
    CollectOptions {}

export interface RunOutcome extends Analysis, Measurements {}

export function run(request: RunRequest): Promise<RunOutcome> {
  return prepare(request, async (setup) => {
    const system = await start(setup, request);
    let round: Round;
    try {
      const load = await drive(system, request);
      round = await recover(system, load, request);
    } finally {
      // Checking may take a while, and does not need the cluster.
      await system.cluster.close();
    }
    const { record, measurements } = await collect(system, round, request);
    return { ...analyze(record), ...measurements };
  });
}
