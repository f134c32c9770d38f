/** Which fields of a Compose file the simulator follows, ignores or rejects. */
import { accessOf } from '../../compose/isolation/host-access.ts';
import { dangerOf, realPath } from '../../compose/isolation/private-mounts.ts';
import { type ComposeModel, type ComposeService, unescaped } from '../../compose/model.ts';
import type { Stack } from '../../compose/stack.ts';

const SIMULATED: readonly string[] = [
  ...['image', 'build', 'pull_policy', 'pull_refresh_after', 'platform', 'profiles', 'scale', 'deploy'],
  ...['command', 'entrypoint', 'environment', 'env_file', 'working_dir', 'init', 'stdin_open', 'tty'],
  ...['user', 'group_add', 'cap_add', 'cap_drop', 'security_opt'],
  ...['depends_on', 'healthcheck', 'restart', 'stop_signal', 'stop_grace_period', 'post_start', 'pre_stop'],
  ...['networks', 'network_mode', 'links', 'hostname', 'container_name', 'extra_hosts', 'expose', 'ports'],
  ...['volumes', 'tmpfs', 'secrets', 'configs', 'read_only'],
];
/** No program in a container can observe these fields. */
const INVISIBLE: readonly string[] = ['labels', 'label_file', 'annotations', 'logging', 'attach', 'develop'];
/** These fields limit or tune what the simulator does not model. */
const IGNORED = /^(cpu|mem|oom_|dns)|^(pids_limit|shm_size|ulimits|sysctls|blkio_config|storage_opt)$/;
const HARMLESS: readonly string[] = ['cgroup', 'cgroup_parent', 'domainname', 'mac_address', 'isolation'];
const MOUNT_TYPES: readonly string[] = ['bind', 'volume', 'tmpfs'];

/** What the simulator cannot run, in either version of the project. Each reason names its field. */
export function rejectedFields({ model, next }: Stack): string[] {
  const reasons = [model, next?.model ?? {}].flatMap((each) =>
    startedServices(each).flatMap(([name, service]) =>
      reasonsOf(service, each).map((reason) => `service "${name}" ${reason}`),
    ),
  );
  return [...new Set(reasons)];
}

/** As `SERVICE.FIELD`. */
export function ignoredFields(model: ComposeModel): string[] {
  return startedServices(model).flatMap(([name, service]) => {
    const fields = givenFields(service).filter(isIgnored);
    const hasLimits = Object.keys(service.deploy?.resources ?? {}).length > 0;
    return [...fields, ...(hasLimits ? ['deploy.resources'] : [])].map((field) => `${name}.${field}`);
  });
}

export function startedServices({ services = {} }: ComposeModel): [string, ComposeService][] {
  return Object.entries(services).filter(([, { deploy, scale }]) => (deploy?.replicas ?? scale) !== 0);
}

function givenFields(service: ComposeService): string[] {
  return Object.keys(service).filter((field) => service[field] !== null && !field.startsWith('x-'));
}

function isIgnored(field: string): boolean {
  return IGNORED.test(field) || HARMLESS.includes(field);
}

function reasonsOf(service: ComposeService, model: ComposeModel): string[] {
  const access = accessOf(service);
  const isKnown = (field: string): boolean =>
    SIMULATED.includes(field) ||
    INVISIBLE.includes(field) ||
    isIgnored(field) ||
    (field === 'ipc' && ['private', 'shareable'].includes(service.ipc!));
  const unknown = givenFields(service).filter((field) => !isKnown(field) && !access[field]);
  const { network_mode: mode } = service;
  return [
    ...Object.entries(access).flatMap(([field, what]) => (what ? `${what} ("${field}")` : [])),
    ...unknown.map((field) => `has "${field}"`),
    ...(mode?.startsWith('service:') ? [`has "network_mode: ${mode}"`] : []),
    ...addressReasons(service, model),
    ...mountReasons(service, model),
  ];
}

/** The simulator chooses all addresses. That matters only if something else in the file names one. */
function addressReasons({ networks = {} }: ComposeService, model: ComposeModel): string[] {
  const words = JSON.stringify(model.services).split(/[^\d.]+/);
  return Object.values(networks).flatMap((attachment) => {
    const address = attachment?.ipv4_address;
    if (attachment?.ipv6_address !== undefined) return 'has an "ipv6_address"';
    const isUsed = words.filter((word) => word === address).length > 1;
    return isUsed ? `has the "ipv4_address" ${address}, which the file mentions elsewhere` : [];
  });
}

function mountReasons(service: ComposeService, model: ComposeModel): string[] {
  const mounts = (service.volumes ?? []).flatMap(({ type = 'volume', source = '', target, volume }) => {
    if (!MOUNT_TYPES.includes(type)) return `has a mount of the type "${type}" at ${target}`;
    if (Object(volume).subpath !== undefined) return `mounts a "subpath" at ${target}`;
    const danger = type === 'bind' ? dangerOf(realPath(unescaped(source)), true) : undefined;
    if (danger !== undefined) return `mounts ${source}, which ${danger}`;
    return type === 'bind' && /^\/(proc|sys)(\/|$)/.test(source) ? `mounts the machine's ${source}` : [];
  });
  const external = (['secrets', 'configs'] as const).flatMap((kind) =>
    (service[kind] ?? []).flatMap(({ source }) =>
      model[kind]?.[source]?.external ? `uses "${source}", which is external, in "${kind}"` : [],
    ),
  );
  return [...mounts, ...external];
}
