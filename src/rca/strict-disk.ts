/** Whether a failure of a server on the `posix` disk is one that ext4 does not allow. */
import type { Reproduction, Trial } from '../core/reproduction.ts';
import { forked } from './change.ts';
import type { Tally } from './tally.ts';
import type { Trials } from './trials.ts';

const RERUNS = 20;

/**
 * How many re-seeded reruns fail on the strict disk. Undefined unless the run and all of them pass on ext4:
 * one run proves little, because the model also changes the time that a sync takes.
 */
export async function strictDiskNeed(run: Reproduction, trials: Trials): Promise<Tally | undefined> {
  const reruns = Array.from({ length: RERUNS }, (_, rerun) => forked(run, 0, rerun));
  const passOnExt4 = async (runs: readonly Reproduction[]) =>
    (await trials.observe(runs.map(onExt4))).filter(passes).length === runs.length;
  if (!(await passOnExt4([run])) || !(await passOnExt4(reruns))) return undefined;
  const outcomes = await trials.tryAll(reruns);
  return outcomes.length === RERUNS ? { failing: outcomes.filter(Boolean).length, runs: RERUNS } : undefined;
}

function onExt4(run: Reproduction): Reproduction {
  return { ...run, scenario: { ...run.scenario, whatIf: { ...run.scenario.whatIf, ext4: true } } };
}

/** A trial that could not be run has no hash. */
function passes({ fails, traceHash }: Trial): boolean {
  return !fails && traceHash !== '';
}
