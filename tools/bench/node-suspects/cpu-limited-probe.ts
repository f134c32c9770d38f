/** Runs the experiments of fault localization in this process, with a budget of CPU time. */
import type { ExperimentRunner } from '../../../src/engine/explain/experiment-runner.ts';
import type { Experiment, Probe } from '../../../src/rca/blame/experiment.ts';
import { cpuMs } from '../main.ts';

export function cpuLimitedProbe(runner: ExperimentRunner, warmUp: Experiment['run'], budgetS: number): Probe {
  const endMs = cpuMs() + 1000 * budgetS;
  return async (experiments, share, onOutcome) => {
    const untilMs = cpuMs() + share * (endMs - cpuMs());
    for (const [i, experiment] of experiments.entries()) {
      if (cpuMs() > untilMs) return false;
      if (onOutcome(await runner.run({ warmUp, experiment }), i)) break;
    }
    return true;
  };
}
