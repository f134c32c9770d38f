/** All that a run needs to know about a project before it has a world. It is made once per process. */
import { hash } from 'node:crypto';
import { SECRET_NAME } from '../../../core/credentials.ts';
import type { FileDigest } from '../../../core/fingerprint.ts';
import type { NodeId } from '../../../core/node.ts';
import type { ContainerSpec } from '../../../sim/kernel/containers/spec.ts';
import { hostsOf, NO_HOST } from '../../compose/isolation/host-access.ts';
import { listIn } from '../../compose/isolation/sharing.ts';
import { type ComposeModel, type Replica, unsupported } from '../../compose/model.ts';
import { namesOf } from '../../compose/names.ts';
import { composeTarget, type Stack } from '../../compose/stack.ts';
import type { ClusterSpec } from '../../deployment.ts';
import { ignoredFields, startedServices } from './fields.ts';
import { emptiedPaths, type MountSources, mountsOf, ownersOf, type PlannedMount } from './mounts.ts';
import { imagesOf } from './project-images.ts';
import { planOf, type ServicePlan } from './service-plan.ts';

export interface ContainerPlan extends ServicePlan {
  readonly replica: Replica;
  readonly mounts: readonly PlannedMount[];
  readonly spec: Omit<ContainerSpec, 'image' | 'mounts'>;
}

export interface ProjectPlan {
  readonly stack: Stack;
  /** For each node and job, its current version and, in a run with upgrades, its next. */
  readonly containers: ReadonlyMap<NodeId, readonly ContainerPlan[]>;
  /** By volume, the node whose disk holds it. */
  readonly owners: ReadonlyMap<string, NodeId>;
  /** The images and the commands. */
  readonly inputs: readonly FileDigest[];
}

/** By the options that a plan depends on. The seeds of a soak share a stack, and so build its images once. */
const plans = new WeakMap<Stack, Map<string, Promise<ProjectPlan>>>();

/** Throws `BadInputError`. */
export async function projectPlan(spec: ClusterSpec): Promise<ProjectPlan> {
  const { stack } = composeTarget(spec.target);
  const { images, empty, share } = spec.settings;
  const key = JSON.stringify([images, empty, share, spec.needs.includes('process.upgrade')]);
  const known = plans.get(stack) ?? new Map<string, Promise<ProjectPlan>>();
  const plan = known.get(key) ?? made(spec, stack);
  plans.set(stack, known.set(key, plan));
  const ignored = ignoredFields(stack.model);
  for (const note of stack.notes) spec.onNote?.(note);
  if (ignored.length > 0) spec.onNote?.(`ignored in the simulator: ${ignored.join(', ')}`);
  return plan;
}

async function made(
  { settings, needs, onPhase = () => {} }: ClusterSpec,
  stack: Stack,
): Promise<ProjectPlan> {
  const sources = { stack, onPhase, archives: listIn(settings.images), share: listIn(settings.share) };
  const mountSources = { stack, empty: emptiedPaths(listIn(settings.empty), stack) };
  const containers = new Map<NodeId, ContainerPlan[]>(stack.replicas.map(({ id }) => [id, []]));
  const inputs: FileDigest[] = [];
  for (const model of needs.includes('process.upgrade') ? [stack.model, stack.next!.model] : [stack.model]) {
    const images = await imagesOf(model, sources);
    const planned = startedServices(model).map(
      ([name, each]) => [name, planOf(name, each, images.get(name)!)] as const,
    );
    const services = new Map(planned);
    checkDependencies(services);
    for (const replica of stack.replicas)
      containers
        .get(replica.id)!
        .push(containerOf(replica, services.get(replica.service)!, model, mountSources));
    const version = model === stack.model ? '' : ' after the upgrade';
    for (const [name, plan] of services) inputs.push(...inputsOf(`${name}${version}`, plan));
  }
  const mountsIn = (id: NodeId): PlannedMount[] => containers.get(id)!.flatMap(({ mounts }) => mounts);
  const nodes = stack.replicas.flatMap(({ id, isJob }) => (isJob ? [] : [[id, mountsIn(id)] as const]));
  return { stack, containers, owners: ownersOf(new Map(nodes)), inputs };
}

/** The file may interpolate variables of the user's shell, so a replay must notice if they have changed. */
function inputsOf(name: string, { image, argv, environment, cwd, user }: ServicePlan): FileDigest[] {
  // A short password could be guessed from the digest.
  const variables = Object.entries(environment).filter(([each]) => !SECRET_NAME.test(each));
  const sha256 = hash('sha256', JSON.stringify([argv, variables, cwd, user]));
  return [
    { path: `the image of ${name}`, sha256: image.id.replace(/^sha256:/, '') },
    { path: `the command and variables of ${name}`, sha256 },
  ];
}

function checkDependencies(services: ReadonlyMap<string, ServicePlan>): void {
  for (const [name, { service }] of services)
    for (const [other, { condition }] of Object.entries(service.depends_on ?? {}))
      if (condition === 'service_healthy' && services.has(other) && services.get(other)!.health === undefined)
        throw unsupported(
          `service "${name}" waits until "${other}" is healthy, but that has no health check`,
        );
}

function containerOf(
  replica: Replica,
  plan: ServicePlan,
  model: ComposeModel,
  sources: MountSources,
): ContainerPlan {
  const { service } = plan;
  const capabilities = (names: readonly string[] = []): string[] =>
    names.map((name) => name.toUpperCase().replace(/^CAP_/, ''));
  const links = (service.links ?? []).map((link) => link.split(':'));
  return {
    ...plan,
    replica,
    mounts: mountsOf(replica, plan, sources),
    spec: {
      isReadOnly: service.read_only === true,
      hostname: service.hostname ?? replica.id,
      capabilities: { add: capabilities(service.cap_add), drop: capabilities(service.cap_drop) },
      hasNoNewPrivileges: (service.security_opt ?? []).some((each) =>
        /^no-new-privileges([:=]true)?$/.test(each),
      ),
      hasInit: service.init === true,
      networks: service.network_mode === 'none' ? new Map() : namesOf(model, replica, sources.stack.replicas),
      links: new Map(links.map(([name, alias = name]) => [alias!, name!])),
      extraHosts: hostsOf(service).map((entry) => {
        const [, name, address] = /^(.*?)[=:](.*)$/.exec(entry)!;
        return { name: name!, address: address === 'host-gateway' ? NO_HOST : address! };
      }),
    },
  };
}
