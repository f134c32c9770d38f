/** A worker process in which the functions of targets are instrumented and can be patched. */
import { rewriteCodeWith } from '../../runtimes/node/loader/rewrite.ts';
import { serveJobs } from '../pool/worker.ts';
import { type BlameJob, ExperimentRunner } from './experiment-runner.ts';
import { instrumentedProgram, instrumentTargets } from './loader-hooks.ts';

instrumentTargets();
rewriteCodeWith(instrumentedProgram);
const runner = new ExperimentRunner();

serveJobs((job: BlameJob) => runner.run(job));
