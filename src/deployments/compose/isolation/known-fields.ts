/**
 * The fields of a Compose file whose effect stays within the run, by itself or after the other checks of the
 * isolation. Compose gains fields with each release, and any new one could give access to the host.
 */
import type { ComposeModel } from '../model.ts';
import type { Sharing } from './sharing.ts';

/** Maps each field to its own known fields, or to null if any content is safe. */
type KnownFields = ReadonlyMap<string, KnownFields | null>;

function known(names: string, nested: Readonly<Record<string, KnownFields>> = {}): KnownFields {
  return new Map([...names.split(/\s+/).map((name) => [name, null] as const), ...Object.entries(nested)]);
}

const HOOK = known('command environment privileged user working_dir');
/** `privileged` and `entitlements` are missing on purpose: they lift the confinement of a build's steps. */
const BUILD = known(
  `additional_contexts args cache_from cache_to context dockerfile dockerfile_inline extra_hosts isolation
  labels network no_cache no_cache_filter platforms provenance pull sbom secrets shm_size ssh tags target
  ulimits`,
);
const RESOURCES = known('cpus devices generic_resources memory pids');
const DEPLOY = known(
  'endpoint_mode labels mode placement replicas restart_policy rollback_config update_config',
  { resources: known('limits', { reservations: RESOURCES }) },
);
const MOUNT = known('consistency image read_only source target tmpfs type', {
  bind: known('create_host_path propagation recursive selinux'),
  volume: known('labels nocopy subpath'),
});
const SERVICE = known(
  `annotations attach blkio_config cap_add cap_drop cgroup cgroup_parent command configs container_name
  cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset
  credential_spec depends_on develop device_cgroup_rules devices dns dns_opt dns_search domainname entrypoint
  env_file environment expose extends external_links extra_hosts gpus group_add hostname image init ipc
  isolation label_file labels links logging mac_address mem_limit mem_reservation mem_swappiness memswap_limit
  models network_mode networks oom_kill_disable oom_score_adj pid pids_limit platform ports privileged
  profiles provider pull_policy pull_refresh_after read_only restart runtime scale secrets security_opt
  shm_size stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits use_api_socket user
  userns_mode uts volumes_from working_dir`,
  {
    build: BUILD,
    deploy: DEPLOY,
    healthcheck: known('disable interval retries start_interval start_period test timeout'),
    post_start: HOOK,
    pre_stop: HOOK,
    volumes: MOUNT,
  },
);
const FILE = known('content driver driver_opts environment external file labels name template_driver');
/** Each kind has a section in the file, such as `services`. */
const KINDS: Readonly<Record<string, KnownFields>> = {
  service: SERVICE,
  network: known('attachable driver driver_opts enable_ipv4 enable_ipv6 external internal ipam labels name'),
  volume: known('driver driver_opts external labels name'),
  secret: FILE,
  config: FILE,
};
const PROJECT = known('configs include models name networks secrets services version volumes');

export function rejectUnknownFields(model: ComposeModel, sharing: Sharing): void {
  const reject = (subject: string, field: string, share: string): void => {
    if (!sharing.has(share))
      sharing.reject(`${subject} has "${field}", which is not known to stay within the run`, share);
  };
  for (const field of unknownFields(model, PROJECT)) reject('the project', field, field);
  for (const [kind, fields] of Object.entries(KINDS))
    for (const [name, definition] of Object.entries(model[`${kind}s`] ?? {}))
      for (const field of unknownFields(definition, fields))
        reject(`${kind} "${name}"`, field, `${name}.${field}`);
}

/** Returns dotted paths. Compose itself ignores extensions, whose names start with `x-`. */
function unknownFields(value: unknown, fields: KnownFields | null): string[] {
  if (fields === null || typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((item) => unknownFields(item, fields));
  return Object.entries(value).flatMap(([name, content]) => {
    if (name.startsWith('x-') || content === null) return [];
    const nested = fields.get(name);
    return nested === undefined ? name : unknownFields(content, nested).map((path) => `${name}.${path}`);
  });
}
