/** Localizes one shrunk bug in an instrumented process, within a limit of its CPU time. */
import { register } from 'node:module';
import path from 'node:path';
import { getOneMessage } from 'execa';
import { ExperimentRunner } from '../../../src/engine/explain/experiment-runner.ts';
import type { Probe } from '../../../src/rca/blame/experiment.ts';
import { blame } from '../../../src/rca/blame.ts';
import { PROJECT } from '../../paths.ts';
import { cpuMs } from '../main.ts';
import { BLAME_S } from './bugs.ts';
import type { ShrunkBug } from './shrunk-bug.ts';

register(
  new URL(`../../../src/engine/explain/loader-hooks${path.extname(import.meta.url)}`, import.meta.url),
);
const runner = new ExperimentRunner();
const { original, smallest } = (await getOneMessage()) as ShrunkBug;
const endMs = cpuMs() + 1000 * BLAME_S;

const probe: Probe = async (experiments, share, onOutcome) => {
  const untilMs = cpuMs() + share * (endMs - cpuMs());
  for (const [i, experiment] of experiments.entries()) {
    if (cpuMs() > untilMs) return false;
    if (onOutcome(await runner.run({ warmUp: smallest, experiment }), i)) break;
  }
  return true;
};

const home = path.join(PROJECT, 'targets', original.scenario.target, path.sep);
process.send!(await blame({ original, smallest, home }, probe), () => process.disconnect());
