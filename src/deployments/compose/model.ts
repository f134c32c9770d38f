/** The output of `docker compose config --format json`, and the containers that it describes. */
import { BadInputError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Only the fields that faultline reads are typed. All others are passed back to Compose unchanged. */
export interface ComposeService extends Fields {
  readonly image?: string;
  readonly build?: Fields & {
    readonly context?: string;
    readonly dockerfile?: string;
    readonly dockerfile_inline?: string;
    readonly args?: Readonly<Record<string, string | null>>;
  };
  readonly pull_policy?: string;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly scale?: number;
  readonly deploy?: Fields & {
    readonly replicas?: number;
    readonly resources?: { readonly reservations?: Fields };
    readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
  };
  readonly depends_on?: Readonly<Record<string, Fields & { readonly condition?: string }>>;
  readonly environment?: Fields;
  readonly labels?: Fields;
  readonly links?: readonly string[];
  readonly network_mode?: string;
  readonly networks?: Readonly<Record<string, ComposeAttachment | null>>;
  readonly ports?: readonly ComposePort[];
  readonly sysctls?: Fields;
  readonly volumes?: readonly ComposeMount[];
  readonly volumes_from?: readonly string[];
  readonly pid?: string;
  readonly ipc?: string;
  readonly cap_add?: readonly string[];
  readonly devices?: readonly (string | { readonly source: string })[];
  readonly extra_hosts?: readonly string[] | Readonly<Record<string, string>>;
  readonly ulimits?: Readonly<Record<string, number | Fields>>;
  readonly pre_start?: readonly ComposeService[];
  readonly post_start?: readonly ComposeHook[];
  readonly pre_stop?: readonly ComposeHook[];
  readonly command?: readonly string[] | null;
  readonly entrypoint?: readonly string[] | null;
  readonly working_dir?: string;
  readonly user?: string;
  readonly group_add?: readonly (string | number)[];
  readonly cap_drop?: readonly string[];
  readonly security_opt?: readonly string[];
  readonly restart?: string;
  readonly stop_signal?: string;
  readonly stop_grace_period?: string;
  readonly healthcheck?: {
    readonly test?: readonly string[];
    readonly interval?: string;
    readonly timeout?: string;
    readonly disable?: boolean;
  };
  readonly expose?: readonly string[];
  readonly tmpfs?: readonly string[];
  readonly secrets?: readonly ComposeFileUse[];
  readonly configs?: readonly ComposeFileUse[];
}

/** Where a service has a secret or a config. */
export interface ComposeFileUse {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** A string is octal. */
  readonly mode?: string | number;
}

/** A secret or a config. */
export interface ComposeFile {
  readonly file?: string;
  readonly environment?: string;
  readonly content?: string;
  readonly external?: unknown;
}

export interface ComposeAttachment extends Fields {
  readonly aliases?: readonly string[];
  readonly ipv4_address?: string;
  readonly ipv6_address?: string;
}

export interface ComposePort extends Fields {
  /** The port in the container. */
  readonly target: number;
  readonly protocol?: string;
  readonly app_protocol?: string;
}

export interface ComposeMount extends Fields {
  readonly type?: string;
  readonly source?: string;
  readonly bind?: Fields;
}

export interface ComposeHook {
  readonly command: readonly string[];
  readonly user?: string;
  readonly privileged?: boolean;
  readonly working_dir?: string;
  readonly environment?: Readonly<Record<string, string | null>>;
}

export interface ComposeResource extends Fields {
  readonly name?: string;
  readonly external?: unknown;
  readonly driver?: string;
  readonly driver_opts?: Fields;
  readonly ipam?: { readonly config?: readonly { readonly subnet?: string }[] };
  readonly labels?: Fields;
  readonly enable_ipv6?: boolean;
}

export interface ComposeModel extends Fields {
  readonly name?: string;
  readonly services?: Readonly<Record<string, ComposeService>>;
  readonly networks?: Readonly<Record<string, ComposeResource | null>>;
  readonly volumes?: Readonly<Record<string, ComposeResource | null>>;
  readonly secrets?: Readonly<Record<string, ComposeFile>>;
  readonly configs?: Readonly<Record<string, ComposeFile>>;
}

/** One container of a service. */
export interface Replica {
  /** The service's name, or `NAME-1`, `NAME-2`, … if it has several replicas. */
  readonly id: NodeId;
  readonly service: string;
  /** It runs to completion during startup, like a migration, and is not a node. */
  readonly isJob: boolean;
  /** The replica whose network namespace it uses: itself, unless it has `network_mode: service:…`. */
  readonly pod: NodeId;
}

const JOINS = 'service:';

/** Throws `BadInputError` for a model that cannot be isolated from the machine and from other runs. */
export function replicasOf({ services = {} }: ComposeModel, jobs: readonly string[] = []): Replica[] {
  const awaited = Object.values(services).flatMap(({ depends_on: dependencies = {} }) =>
    Object.keys(dependencies).filter(
      (name) => dependencies[name]!.condition === 'service_completed_successfully',
    ),
  );
  const idsOf = (name: string): NodeId[] => {
    const count = services[name]!.deploy?.replicas ?? services[name]!.scale ?? 1;
    return count === 1 ? [name] : Array.from({ length: count }, (_, i) => `${name}-${i + 1}`);
  };
  const podOf = (name: string, own: NodeId): NodeId => {
    const mode = services[name]!.network_mode ?? '';
    if (!mode.startsWith(JOINS)) return own;
    const other = mode.slice(JOINS.length);
    return podOf(other, idsOf(other)[0] ?? other);
  };
  const replicas = Object.entries(services).flatMap(([service, { network_mode: mode }]) => {
    if (mode === 'host' || mode?.startsWith('container:'))
      throw unsupported(
        `service "${service}" has "network_mode: ${mode}"; faultline needs a network namespace that belongs to the run`,
      );
    const isJob = awaited.includes(service) || jobs.includes(service);
    return idsOf(service).map((id) => ({ id, service, isJob, pod: podOf(service, id) }));
  });
  const clash = replicas.find(({ id }, i) => replicas.findIndex((other) => other.id === id) !== i);
  if (clash !== undefined)
    throw unsupported(`"${clash.id}" is the name of a service and of another's replica`);
  if (replicas.every(({ isJob }) => isJob)) throw unsupported('it has no service that keeps running');
  return replicas;
}

/** Compose prints `$` as `$$`, so that its output can be its input. */
export function unescaped(text: string): string {
  return text.split('$$').join('$');
}

export function without<T extends Fields>(fields: T, ...keys: readonly string[]): T {
  return Object.fromEntries(Object.entries(fields).filter(([key]) => !keys.includes(key))) as T;
}

export function mapValues<A, B>(
  fields: Readonly<Record<string, A>>,
  map: (value: A, key: string) => B,
): Record<string, B> {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, map(value, key)]));
}

export function unsupported(reason: string): BadInputError {
  return new BadInputError('bad-compose-file', `the Compose file cannot be tested: ${reason}`);
}
