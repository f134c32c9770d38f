/** A worker process in which the functions of targets are instrumented and can be patched. */
import { register } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { rewriteCodeWith } from '../../runtimes/node/loader/rewrite.ts';
import { serveJobs } from '../pool/worker.ts';
import { type BlameJob, ExperimentRunner } from './experiment-runner.ts';
import { instrumentedProgram } from './loader-hooks.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
register(new URL(`./loader-hooks${EXTENSION}`, import.meta.url));
rewriteCodeWith(instrumentedProgram);
const runner = new ExperimentRunner();

serveJobs((job: BlameJob) => runner.run(job));
