/** What each service is to a run, on an engine and in the simulator: a job, a tester, or a dependency. */
import { BadInputError } from '../../core/errors.ts';
import { unknownName } from '../../core/nearest.ts';
import type { NodeId } from '../../core/node.ts';
import type { ClusterSpec } from '../deployment.ts';
import type { ExitRole } from '../project/exits.ts';
import { listIn } from './isolation/sharing.ts';
import type { ComposeService, Replica } from './model.ts';
import type { Stack } from './stack.ts';

/** The services that run to completion during startup. Those that the setting names are nodes too. */
export function jobsOf({ settings }: ClusterSpec, { replicas }: Stack): string[] {
  const services = [...new Set(replicas.map(({ service }) => service))];
  const named = listIn(settings.jobs);
  const unknown = named.find((job) => !services.includes(job));
  if (unknown !== undefined)
    throw new BadInputError('unknown-name', unknownName('service in "jobs"', unknown, services));
  return [...named, ...replicas.flatMap(({ service, isJob }) => (isJob ? [service] : []))];
}

export interface ServiceRole extends ExitRole {
  /** Nemeses must not select the service. */
  readonly isSpared: boolean;
}

/**
 * A service may finish if it is a job, or if nothing shows that it is a server. `restart: "no"` does not make
 * it a one-shot service: that is the default, and workers have it too.
 */
export function serviceRole(
  { ports }: ComposeService,
  facts: Readonly<Record<'isJob' | 'isSpared' | 'hasCommands' | 'hasHealthCheck' | 'mayLeave', boolean>>,
): ServiceRole {
  const { isJob, isSpared, hasCommands, hasHealthCheck, mayLeave } = facts;
  const isServer = hasCommands || hasHealthCheck || mayLeave || ports !== undefined;
  return { isSpared, isOneShot: isJob, mayFinish: isJob || !isServer };
}

export function jobHint({ service }: Replica): string {
  return ` (if it is meant to exit, list it under x-faultline.jobs or pass --set jobs=${service})`;
}

/** Why nothing can be said about the health of a service that may be a job, as a predicate. */
export function givenUpText(replica: Replica, lastLines: string): string {
  return (
    `exited with code 0 after a fault, so it has either finished or given up${jobHint(replica)}; ` +
    `if it is not, give it a health check or a restart policy; ${lastLines}`
  );
}

/** The nodes on which a service depends with the condition `service_healthy`. */
export function awaitedBy({ depends_on: needs }: ComposeService, replicas: readonly Replica[]): NodeId[] {
  return replicas
    .filter(({ isJob, service }) => !isJob && needs?.[service]?.condition === 'service_healthy')
    .map(({ id }) => id);
}

/** The nodes on which a service depends with any condition, directly or through others, such as a job. */
export function neededBy(service: ComposeService, { model, replicas }: Stack): NodeId[] {
  const names = new Set(Object.keys(service.depends_on ?? {}));
  for (const name of names)
    for (const next of Object.keys(model.services?.[name]?.depends_on ?? {})) names.add(next);
  return replicas.filter((each) => !each.isJob && names.has(each.service)).map(({ id }) => id);
}

/** The jobs that differ in the next version, in the order in which they run. */
export function upgradedJobs(stack: Stack): Replica[] {
  return inStartOrder(stack).filter(({ isJob, service }) => isJob && stack.next?.services.includes(service));
}

/** Each replica comes after those that it depends on. */
export function inStartOrder({ model, replicas }: Stack): Replica[] {
  const depthOf = (service: string): number =>
    1 + Math.max(0, ...Object.keys(model.services![service]?.depends_on ?? {}).map(depthOf));
  return replicas.toSorted((a, b) => depthOf(a.service) - depthOf(b.service));
}
