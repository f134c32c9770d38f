/**
 * Rewrites a Compose model into the project of one run.
 *
 * Each container gets a sidecar that owns its network namespace, as the pause container of a Kubernetes pod
 * does. The sidecar has the packet filter and the agent, so nothing is required of the image; and addresses
 * and partitions survive when the service is killed and restarted.
 */
import type { NodeId } from '../../core/node.ts';
import type { Labels } from '../docker/labels.ts';
import { assertionEnvironment } from '../linux/assertion-files.ts';
import { STOP_FAULTS } from '../project/quiet-periods.ts';
import { MAIN_OUTPUT } from '../project/sidecar/assertion-output.ts';
import {
  type ComposeModel,
  type ComposeResource,
  type ComposeService,
  mapValues,
  type Replica,
} from './model.ts';
import { namesOf } from './names.ts';

/** Where every container has the volume for assertion files. */
const OUTPUT_ROOT = '/faultline';
export const OUTPUT_VOLUME = 'faultline-output';
const OUTPUT_MOUNT = { type: 'volume', source: OUTPUT_VOLUME, target: OUTPUT_ROOT };

/** Properties of the network namespace, which move from the service to its sidecar. */
const NETWORK_FIELDS: readonly string[] = [
  'dns',
  'dns_opt',
  'dns_search',
  'domainname',
  'expose',
  'external_links',
  'extra_hosts',
  'hostname',
  'mac_address',
  'ports',
];
const REPLACED_FIELDS: readonly string[] = ['links', 'networks', 'profiles', 'scale'];

export interface ProjectOptions {
  readonly name: string;
  readonly labels: Labels;
  readonly sidecarImage: string;
  readonly replicas: readonly Replica[];
}

export function sidecarOf(id: NodeId): string {
  return `${id}-faultline`;
}

export function containerName(project: string, service: string): string {
  return `${project}-${service}`;
}

export function outputDirectory(id: NodeId): string {
  return `${OUTPUT_ROOT}/${id}`;
}

/** `model` has been isolated: what is still external is shared on purpose. */
export function projectOf(model: ComposeModel, options: ProjectOptions): ComposeModel {
  const { name, labels, replicas } = options;
  const services = replicas.flatMap((replica) => [
    [sidecarOf(replica.id), sidecar(model, replica, options)],
    [replica.id, service(model.services![replica.service]!, replica, options)],
  ]);
  return {
    ...model,
    name,
    services: Object.fromEntries(services),
    networks: scoped({ default: null, ...model.networks }, labels),
    volumes: scoped({ ...model.volumes, [OUTPUT_VOLUME]: null }, labels),
  };
}

/** Drops fixed names: a run must neither use nor remove the volumes of the user's own deployment. */
function scoped(resources: Readonly<Record<string, ComposeResource | null>>, labels: Labels) {
  return Object.fromEntries(
    Object.entries(resources).map(([key, resource]) => {
      if (resource?.external) return [key, resource];
      const { name: _fixed, ...rest } = resource ?? {};
      return [key, { ...rest, labels: { ...resource?.labels, ...labels } }];
    }),
  );
}

function service(original: ComposeService, replica: Replica, options: ProjectOptions): ComposeService {
  const { replicas: _count, ...deploy } = original.deploy ?? {};
  const dependencies = Object.entries(original.depends_on ?? {}).flatMap(([name, condition]) =>
    idsOf(name, options).map((id) => [id, condition]),
  );
  const firstOf = (name: string) => idsOf(name, options)[0] ?? name;
  const joined = (mode: string) => mode.replace(/(?<=^service:).*/, firstOf);
  const { pid, ipc, volumes_from: lenders, ulimits } = original;
  return {
    ...filtered(original, (key) => !NETWORK_FIELDS.includes(key) && !REPLACED_FIELDS.includes(key)),
    ...(pid && { pid: joined(pid) }),
    ...(ipc && { ipc: joined(ipc) }),
    ...(lenders && { volumes_from: lenders.map((lender) => lender.replace(/^[^:]+/, firstOf)) }),
    // Compose omits a limit of 0 from its output, and then rejects that output.
    ...(ulimits && {
      ulimits: mapValues(ulimits, (limit) =>
        typeof limit === 'object' ? { soft: 0, hard: 0, ...limit } : limit,
      ),
    }),
    container_name: containerName(options.name, replica.id),
    network_mode: `service:${sidecarOf(replica.pod)}`,
    depends_on: Object.fromEntries(dependencies),
    deploy,
    environment: {
      ...original.environment,
      ...assertionEnvironment(outputDirectory(replica.id), MAIN_OUTPUT),
      ANTITHESIS_STOP_FAULTS: `${outputDirectory(replica.id)}/${STOP_FAULTS}`,
    },
    labels: { ...original.labels, ...options.labels },
    logging: { driver: 'json-file' },
    sysctls: filtered(original.sysctls ?? {}, (key) => !key.startsWith('net.')),
    volumes: [...(original.volumes ?? []), OUTPUT_MOUNT],
  };
}

function idsOf(name: string, { replicas }: ProjectOptions): NodeId[] {
  return replicas.filter((replica) => replica.service === name).map(({ id }) => id);
}

function sidecar(model: ComposeModel, replica: Replica, options: ProjectOptions): ComposeService {
  return {
    image: options.sidecarImage,
    pull_policy: 'never',
    container_name: containerName(options.name, sidecarOf(replica.id)),
    entrypoint: ['sleep', 'infinity'],
    labels: options.labels,
    cap_drop: ['ALL'],
    cap_add: ['NET_ADMIN', 'NET_RAW', 'DAC_OVERRIDE'],
    security_opt: ['no-new-privileges'],
    volumes: [OUTPUT_MOUNT],
    ...networkOf(model, replica, options),
  };
}

function networkOf(model: ComposeModel, replica: Replica, options: ProjectOptions): ComposeService {
  const { id, service: name, pod } = replica;
  const original = model.services![name]!;
  if (pod !== id) return { network_mode: `service:${sidecarOf(pod)}` };
  if (original.network_mode === 'none') return { network_mode: 'none' };
  const names = namesOf(model, replica, options.replicas);
  const networks = mapValues(original.networks ?? { default: null }, (attachment, key) => ({
    ...attachment,
    aliases: names.get(key)!,
  }));
  const links = (original.links ?? []).flatMap((link) => {
    const [target = '', alias] = link.split(':');
    const linked = options.replicas.filter((other) => other.service === target && other.pod !== id);
    return alias === undefined ? [] : linked.map((other) => `${sidecarOf(other.pod)}:${alias}`);
  });
  return {
    ...filtered(original, (key) => NETWORK_FIELDS.includes(key)),
    ...(links.length > 0 && { links }),
    networks,
    sysctls: filtered(original.sysctls ?? {}, (key) => key.startsWith('net.')),
  };
}

function filtered(fields: Readonly<Record<string, unknown>>, keep: (key: string) => boolean) {
  return Object.fromEntries(Object.entries(fields).filter(([key]) => keep(key)));
}
