/** Localizes one shrunk bug in an instrumented process, within a limit of its CPU time. */
import { register } from 'node:module';
import path from 'node:path';
import { getOneMessage } from 'execa';
import { ExperimentRunner } from '../../../src/engine/explain/experiment-runner.ts';
import { blame } from '../../../src/rca/blame.ts';
import { PROJECT } from '../../paths.ts';
import { cpuLimitedProbe } from '../shared/cpu-limited-probe.ts';
import { BLAME_S } from './bugs.ts';
import type { ShrunkBug } from './shrunk-bug.ts';

register(
  new URL(`../../../src/engine/explain/loader-hooks${path.extname(import.meta.url)}`, import.meta.url),
);
const runner = new ExperimentRunner();
const { original, smallest } = (await getOneMessage()) as ShrunkBug;
const probe = cpuLimitedProbe(runner, smallest, BLAME_S);
const home = path.join(PROJECT, 'targets', original.scenario.target, path.sep);
process.send!(await blame({ original, smallest, home }, probe), () => process.disconnect());
