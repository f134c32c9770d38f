/** The fields of a service that reach beyond its container: to the host, or to containers of others. */
import { HOST_CAPABILITIES } from '../../project/host-capabilities.ts';
import { type ComposeService, without } from '../model.ts';
import type { Sharing } from './sharing.ts';

const HOST_GATEWAY = /([=:])host-gateway$/;
/** Loopback, so that connections meant for the host end in the service's own namespace. */
export const NO_HOST = '127.0.0.254';
const HARMLESS_DEVICE = /^\/dev\/(null|zero|full|u?random|net\/tun|fuse)(:|$)/;

export function isHarmlessDevice(path: string): boolean {
  return HARMLESS_DEVICE.test(path);
}

/** For each field that has no stand-in: what it gives access to, if anything. */
export function accessOf(service: ComposeService): Record<string, string | false | undefined> {
  const { pid, ipc, cap_add: added = [], devices = [], volumes_from: lenders = [] } = service;
  const hooks = [...(service.post_start ?? []), ...(service.pre_stop ?? [])];
  const isForeign = (mode = '') => mode.startsWith('container:');
  const paths = devices.map((device) => (typeof device === 'string' ? device : device.source));
  const capability = added.find((each) => HOST_CAPABILITIES.test(each));
  const device = paths.find((path) => !isHarmlessDevice(path));
  const lender = lenders.find(isForeign);
  return {
    privileged: (service.privileged === true || hooks.some((hook) => hook.privileged)) && 'is privileged',
    cap_add: capability && `has the capability ${capability}`,
    devices: device && `uses the device ${device}`,
    device_cgroup_rules: service.device_cgroup_rules !== undefined && 'has "device_cgroup_rules"',
    gpus:
      (service.gpus ?? service.deploy?.resources?.reservations?.devices) !== undefined && 'reserves a GPU',
    pid: (pid === 'host' || isForeign(pid)) && `has "pid: ${pid}"`,
    ipc: (ipc === 'host' || isForeign(ipc)) && `has "ipc: ${ipc}"`,
    volumes_from: lender && `mounts the volumes of ${lender}`,
    use_api_socket: service.use_api_socket === true && 'controls the engine through "use_api_socket"',
  };
}

export function confined(name: string, service: ComposeService, sharing: Sharing): ComposeService {
  const isShared = (field: string) => sharing.has(`${name}.${field}`);
  for (const [field, access] of Object.entries(accessOf(service)))
    if (access && !isShared(field)) sharing.reject(`service "${name}" ${access}`, `${name}.${field}`);
  for (const field of ['provider', 'models'])
    if (service[field] !== undefined)
      sharing.reject(`service "${name}" has "${field}", which runs outside the project's containers`);

  const dropped = [
    ...['uts', 'cgroup'].filter((field) => service[field] === 'host'),
    // A proxy that watches the engine, such as Traefik, would route real traffic by the labels.
    ...['external_links', 'labels'].filter((field) => service[field] !== undefined),
  ].filter((field) => !isShared(field));
  for (const field of dropped) sharing.note('ignored', `${name}.${field}`);
  const kept = without(service, ...dropped, 'label_file');

  const hosts = hostsOf(service);
  const gateways = hosts.filter((entry) => HOST_GATEWAY.test(entry));
  if (gateways.length === 0 || sharing.has('host-gateway')) return kept;
  for (const entry of gateways)
    sharing.note('cut off from the host (see --set share=host-gateway)', entry.replace(HOST_GATEWAY, ''));
  return { ...kept, extra_hosts: hosts.map((entry) => entry.replace(HOST_GATEWAY, `$1${NO_HOST}`)) };
}

/** Older versions of Compose print a mapping. */
export function hostsOf({ extra_hosts: hosts = [] }: ComposeService): readonly string[] {
  return Array.isArray(hosts) ? hosts : Object.entries(hosts).map(([host, address]) => `${host}:${address}`);
}
