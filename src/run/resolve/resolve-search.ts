/**
 * Resolves and validates the options that a guided soak samples: triggers, branches and the recovery rate.
 */
import type { Catalog } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import { ANY_TRIGGER, TRIGGERS } from '../../core/faults/trigger.ts';
import { unknownName } from '../../core/nearest.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { Deployment } from '../../deployments/deployment.ts';
import { isServer, type LoadedTarget } from '../../target/kinds.ts';
import { reportsLeader } from '../../target/server-target.ts';
import { DEPOSING_KINDS, deposingNemeses } from '../held-fault.ts';

type SearchOptions = Pick<Scenario, 'triggers' | 'forks' | 'pace'>;

interface Setting {
  readonly catalog: Catalog;
  readonly deployment: Deployment;
  readonly target: LoadedTarget;
  readonly faults: Pick<Scenario, 'nemeses' | 'schedule' | 'quiet'>;
}

function reject(message: string): never {
  throw new BadInputError('bad-option', message);
}

export async function resolveSearch(input: SearchOptions, setting: Setting): Promise<SearchOptions> {
  const { pace } = input;
  if (pace === undefined) return simulatorOptions(input, setting);
  if (pace !== 'adaptive' && pace !== 'brief' && pace !== 'failover')
    reject(`--pace must be "adaptive", "brief" or "failover", not "${pace}"`);
  if (setting.faults.schedule !== undefined) reject('--schedule fixes the times of all faults; omit --pace');
  if (pace === 'failover') await checkFailoverPace(input, setting);
  return { ...(await simulatorOptions(input, setting)), pace };
}

async function checkFailoverPace({ triggers = [] }: SearchOptions, setting: Setting): Promise<void> {
  const { catalog, faults, target } = setting;
  if (target.kind !== 'env' && !(isServer(target) && reportsLeader(target)))
    reject('--pace failover needs a target that declares its leader; see docs/reference/clusters.md');
  if (triggers.length > 0 || faults.quiet !== undefined)
    reject('--pace failover injects one fault; omit --trigger, --fault-free-period and --rotate');
  const found = await Promise.all(faults.nemeses.map((name) => catalog.find('nemesis', name)));
  if (deposingNemeses(found.map(({ plugin }) => plugin)).length === 0)
    reject(`--pace failover needs a fault to hold; add one of ${DEPOSING_KINDS.join(', ')} to --nemesis`);
}

async function simulatorOptions(input: SearchOptions, setting: Setting): Promise<SearchOptions> {
  const { triggers = [], forks = [] } = input;
  const option = triggers.length > 0 ? '--trigger' : forks.length > 0 ? '--branch' : null;
  if (option === null) return {};
  const { deployment } = setting;
  if (deployment.deterministic !== true)
    reject(`${option} works only in the simulator, not with --on ${deployment.name}`);
  if (triggers.length > 0) await checkTriggers(triggers, setting);
  if (forks.some(({ atNs }, i) => i > 0 && atNs < forks[i - 1]!.atNs))
    reject('the times of --branch must be in ascending order');
  return { ...(triggers.length > 0 && { triggers }), ...(forks.length > 0 && { forks }) };
}

async function checkTriggers(triggers: readonly string[], { catalog, faults }: Setting): Promise<void> {
  const known = [ANY_TRIGGER, ...Object.keys(TRIGGERS)];
  for (const trigger of triggers) {
    const [kind = '', name] = trigger.split(':');
    if (!known.includes(kind)) throw new BadInputError('unknown-name', unknownName('trigger', kind, known));
    if (name === '' || (name !== undefined && [ANY_TRIGGER, 'start'].includes(kind)))
      reject(`--trigger ${trigger}: write "${kind}" without a name`);
  }
  if (faults.schedule !== undefined) reject('--schedule lists all faults of the run; omit --trigger');
  if (await canTrigger(faults.nemeses, catalog)) return;
  const able = (await catalog.all('nemesis')).filter(({ triggered }) => triggered !== undefined);
  reject(
    `--trigger needs a fault to inject; add one of ${able.map(({ name }) => name).join(', ')} to --nemesis`,
  );
}

/** Whether one of these nemeses can inject a fault at a trigger. */
export async function canTrigger(nemeses: readonly string[], catalog: Catalog): Promise<boolean> {
  const found = await Promise.all(nemeses.map((name) => catalog.find('nemesis', name)));
  return found.some(({ plugin }) => plugin.triggered !== undefined);
}
