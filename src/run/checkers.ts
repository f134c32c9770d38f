/** The checkers of a scenario: its workload's and those of `--also-check`, with their options applied. */

import type { Catalog } from '../catalog.ts';
import { isBurst } from '../core/burst.ts';
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import type { Scenario } from '../core/scenario.ts';
import { settingValues } from '../core/setting.ts';
import {
  type Checker,
  type CheckerOptions,
  parseCheckerOption,
  UnknownOptionError,
} from '../core/verdict/checker.ts';
import type { WorkloadOptions } from '../core/workload.ts';
import type { LearnedResources } from '../target/resource-description.ts';
import { resourceShapes } from '../target/resource-shapes.ts';
import { validateResources } from './stored-resources.ts';
import { attributed } from './user-errors.ts';

/** What a workload may know about the scenario. */
export function workloadOptionsOf(scenario: Scenario): WorkloadOptions {
  const { consistencyModels } = scenario;
  return {
    concurrency: scenario.concurrency,
    nodeCount: scenario.nodes,
    opsPerKey: scenario.opsPerKey,
    keyCount: scenario.keyCount,
    ...(scenario.keyDist === undefined ? {} : { keyDist: scenario.keyDist }),
    ...(scenario.maxWritesPerKey === undefined ? {} : { maxWritesPerKey: scenario.maxWritesPerKey }),
    ...(scenario.backlog !== undefined && { backlog: scenario.backlog }),
    ...(scenario.smallCounters === true && { smallCounters: true }),
    ...(scenario.resources && { resources: resourceShapes(scenario.resources as LearnedResources) }),
    timeLimitS: scenario.timeLimitS,
    ...(scenario.opLimit !== undefined && isBurst(scenario) && { burstOpCount: scenario.opLimit }),
    ...(scenario.nemeses.length === 0 && { isFaultFree: true }),
    recoveryS: scenario.recoveryS,
    ...(consistencyModels.length === 0 ? {} : { consistencyModels }),
    ...(scenario.isWorkloadInTarget && { settings: settingValues(scenario.settings) }),
  };
}

/** Throws `BadInputError` for an option that no checker of the workload takes. */
export async function checkersOf(scenario: Scenario, catalog: Catalog): Promise<readonly Checker[]> {
  const workload = await catalog.workload(scenario);
  if (scenario.resources !== undefined) await validateResources(scenario.resources);
  let checkers: readonly Checker[];
  try {
    checkers = workload.checkers(workloadOptionsOf(scenario));
  } catch (thrown) {
    throw attributed(thrown);
  }
  for (const name of scenario.extraCheckers ?? []) {
    const { plugin } = await catalog.find('checker', name);
    if (!checkers.some((each) => each.name === plugin.name)) checkers = [...checkers, plugin.create({})];
  }
  for (const [option, value] of Object.entries(scenario.checkerOptions ?? {}))
    checkers = await withOption(checkers, parseCheckerOption(option, value), catalog);
  return checkers;
}

/** An option without a checker's name goes to every checker that takes it. */
async function withOption(
  checkers: readonly Checker[],
  { checker: wanted, name, value }: ReturnType<typeof parseCheckerOption>,
  catalog: Catalog,
): Promise<readonly Checker[]> {
  const names = checkers.map((checker) => checker.name);
  if (wanted !== undefined && !names.includes(wanted))
    throw new BadInputError('bad-option', `--checker-option: ${unknownName('checker', wanted, names)}`);
  const rejections: string[] = [];
  const configure = async (checker: Checker): Promise<Checker> => {
    const { configuration } = checker;
    if (configuration === undefined || (wanted ?? checker.name) !== checker.name) return checker;
    const { plugin } = await catalog.find('checker', checker.name);
    try {
      // The plug-in validates and parses the value. The workload's other options stay as they are.
      const parsed: CheckerOptions = plugin.create({ [name]: value }).configuration!.options;
      const recreated = configuration.recreate({ ...configuration.options, [name]: parsed[name] });
      return checker.isAuxiliary ? { ...recreated, isAuxiliary: true } : recreated;
    } catch (error) {
      if (!(error instanceof UnknownOptionError)) throw error;
      rejections.push(`${checker.name} takes ${error.known.join(', ') || 'none'}`);
      return checker;
    }
  };
  const configured = await Promise.all(checkers.map(configure));
  if (configured.some((checker, i) => checker !== checkers[i])) return configured;
  const known = rejections.sort().join('; ') || `${wanted ?? 'they'} cannot be configured`;
  throw new BadInputError(
    'bad-option',
    `--checker-option: no checker of this workload takes "${name}" (${known})`,
  );
}
