/** What the faults of a plan need, and which real deployments can inject them. */

import type { Catalog } from '../../catalog.ts';
import { capabilityWords } from '../../core/capability-words.ts';
import { type Capability, CLIENTS } from '../../core/cluster.ts';
import { BadInputError } from '../../core/errors.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { PlanOp } from '../../core/plan.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { isShrunk } from '../../core/scenario.ts';
import { isFault } from '../../rca/planned-faults.ts';
import { capabilitiesOf, checkDeployment, type TargetDeployment } from '../../run/capabilities.ts';
import { reportsLeader } from '../../target/server-target.ts';
import { nemesesOf } from '../recheck.ts';

/** These need no other machines. The simplest comes first. */
const SUGGESTED = ['local', 'netns', 'docker', 'compose'];

type Deployment = TargetDeployment['deployment'];
type Planned = Pick<Reproduction, 'scenario' | 'plan'>;

/** A shrunk scenario may also list a nemesis of which only a heal is left. */
export async function injectingNemeses(
  { scenario, plan }: Planned,
  catalog: Catalog,
): Promise<Map<string, Nemesis>> {
  const plugins = await nemesesOf(scenario, catalog);
  const named = scenario.nemeses.map((name, i) => [name, plugins[i]!] as const);
  return new Map(named.filter(([, { faults }]) => plan.ops.some((op) => isFault(op, faults))));
}

function neededCapabilities({ value }: PlanOp, { needs, parameters = {} }: Nemesis): Capability[] {
  const { links, shape, ...fields } = Object(value);
  const ofParameters = Object.entries(parameters).flatMap(([name, parameter]) =>
    (fields[name] ?? shape?.[name]) ? (parameter.needs ?? []) : [],
  );
  const affectsClients = Array.isArray(links) && links.flat().includes(CLIENTS);
  return [...needs, ...ofParameters, ...(affectsClients ? (['net.clients'] as const) : [])];
}

/** Undefined if the deployment can run the target and inject every fault of the plan. */
async function obstacle(run: Planned, deployment: Deployment, catalog: Catalog): Promise<string | undefined> {
  const { plugin: target } = await catalog.target(run.scenario.target);
  const setup = { target, deployment, workload: run.scenario.workload };
  if (deployment.needsCompose && target.kind !== 'compose')
    return `the deployment "${deployment.name}" runs only Compose projects`;
  try {
    checkDeployment(setup);
  } catch (thrown) {
    if (thrown instanceof BadInputError) return thrown.message;
    throw thrown;
  }
  const capabilities = capabilitiesOf(setup);
  const impossible = new Set<string>();
  for (const nemesis of (await injectingNemeses(run, catalog)).values())
    for (const op of run.plan.ops.filter((each) => isFault(each, nemesis.faults))) {
      const lacking = neededCapabilities(op, nemesis).filter((need) => !capabilities.includes(need));
      if (lacking.length > 0)
        impossible.add(`"${op.f}" (which needs ${lacking.map(capabilityWords).join(' and ')})`);
    }
  if (impossible.size === 0) return undefined;
  return `the deployment "${deployment.name}" cannot inject the fault ${[...impossible].join(' or ')}`;
}

/** Throws a `BadInputError` that names the faults in question, and the deployments that have them. */
export async function checkFaults(run: Planned, deployment: Deployment, catalog: Catalog): Promise<void> {
  const problem = await obstacle(run, deployment, catalog);
  if (problem === undefined) return;
  const able: string[] = [];
  for (const other of await catalog.all('deployment'))
    if (!other.deterministic && (await obstacle(run, other, catalog)) === undefined) able.push(other.name);
  const clauses = [
    problem,
    able.length > 0
      ? `this failure can run on ${able.join(', ')}`
      : 'no real deployment can run this failure, which does not mean that it cannot happen',
    ...(isShrunk(run.scenario) ? [] : ['"faultline shrink" removes the faults that it does not need']),
  ];
  throw new BadInputError('no-capability', clauses.join('; '));
}

/** A deployment on the user's own machine that can run the failure, if there is one. */
export async function suggestedDeployment(run: Planned, catalog: Catalog): Promise<string | undefined> {
  const { plugin: target } = await catalog.target(run.scenario.target);
  // On `local`, replicas may not find each other, because all connections come from one address.
  const isReplicated = target.kind === 'server' && reportsLeader(target);
  for (const name of new Set([...(isReplicated ? ['netns'] : []), ...SUGGESTED])) {
    const { plugin } = await catalog.find('deployment', name);
    // Namespaces need root, but they run this machine's programs, which a container may lack.
    if (name === 'netns' && !(target.kind === 'server' && (await plugin.available()).available)) continue;
    if ((await obstacle(run, plugin, catalog)) === undefined) return name;
  }
  return undefined;
}
