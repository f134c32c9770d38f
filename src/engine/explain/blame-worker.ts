/** A worker process in which the functions of targets are instrumented and can be patched. */
import type { Outcome } from '../../rca/blame/experiment.ts';
import { rewriteCodeWith } from '../../runtimes/node/loader/rewrite.ts';
import type { JobHandler } from '../pool/worker.ts';
import { type BlameJob, ExperimentRunner } from './experiment-runner.ts';
import { instrumentedProgram, instrumentTargets } from './loader-hooks.ts';

export function createHandler(): JobHandler<BlameJob, Outcome> {
  instrumentTargets();
  rewriteCodeWith(instrumentedProgram);
  const runner = new ExperimentRunner();
  return (job) => runner.run(job);
}
