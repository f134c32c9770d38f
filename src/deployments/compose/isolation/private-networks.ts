/** Gives a run bridge networks of its own, whatever the file's networks are attached to. */
import { overlap, type Route } from '../../linux/routes.ts';
import { type ComposeModel, type ComposeResource, mapValues, without } from '../model.ts';
import type { Sharing } from './sharing.ts';

/** A subnet that a network of the engine occupies, or that this machine has a route to. */
export type UsedSubnet = { readonly network: string; readonly subnet: string } | Route;

/** It names an interface of the host, which may be the bridge of the user's own network. */
const BRIDGE_NAME = 'com.docker.network.bridge.name';

export function withPrivateNetworks(
  model: ComposeModel,
  used: readonly UsedSubnet[],
  sharing: Sharing,
): ComposeModel {
  const { services = {} } = model;
  const attachmentsTo = (key: string) =>
    Object.values(services).flatMap(({ networks = {} }) => (key in networks ? [networks[key] ?? {}] : []));
  const replaced = new Set<string>();
  const networks = mapValues(model.networks ?? {}, (given, key): ComposeResource => {
    const network = given ?? {};
    const { name = key, external, driver = 'bridge' } = network;
    if (attachmentsTo(key).length === 0) return { name };
    const fixed = attachmentsTo(key).flatMap((each) =>
      [each.ipv4_address ?? [], each.ipv6_address ?? []].flat(),
    );
    if (external || driver !== 'bridge') {
      if (sharing.has(key, name)) return network;
      const needed = fixed.find((address) => mentions(model, address) > 1);
      if (needed !== undefined)
        sharing.reject(
          `the address ${needed} is on the ${external ? 'external' : driver} network "${key}"`,
          key,
        );
      sharing.note(`private networks${fixed.length > 0 ? ', without fixed addresses,' : ''} replace`, name);
      replaced.add(key);
      return { name, ...(network.internal === true && { internal: true }) };
    }
    const own = { ...network, driver_opts: without(network.driver_opts ?? {}, BRIDGE_NAME) };
    const subnets = (network.ipam?.config ?? []).flatMap(({ subnet }) => subnet ?? []);
    const taken = used.find(({ subnet }) => subnets.some((each) => overlap(each, subnet)));
    const isShared = subnets.length > 0 && sharing.has(`${key}.subnet`);
    if (taken === undefined || (isShared && 'device' in taken)) return own;
    const isNeeded = fixed.length > 0 || subnets.some((subnet) => mentions(model, subnet) > 1);
    if (isNeeded && 'device' in taken)
      sharing.reject(
        `network "${key}" needs its fixed addresses, but they would shadow this machine's route to ` +
          `${taken.subnet} on ${taken.device}`,
        `${key}.subnet`,
      );
    if (isNeeded && 'network' in taken)
      sharing.reject(
        `network "${key}" needs its fixed addresses, but the network "${taken.network}" occupies ` +
          `${taken.subnet}; change the subnet for the test, as with an override file`,
      );
    sharing.note('free subnets replace those in use of', key);
    return without(own, 'ipam');
  });
  return {
    ...model,
    networks,
    services: mapValues(services, (service) => ({
      ...service,
      ...(service.networks && {
        networks: mapValues(service.networks, (attachment, key) =>
          replaced.has(key)
            ? without(attachment ?? {}, 'ipv4_address', 'ipv6_address', 'driver_opts')
            : attachment,
        ),
      }),
    })),
  };
}

/** An address that occurs again, as in a command or a variable, cannot be changed. */
function mentions(model: ComposeModel, address: string): number {
  const [, ...rests] = JSON.stringify([model.services, model.networks, model.configs]).split(address);
  return rests.filter((rest) => !/^\d/.test(rest)).length;
}
