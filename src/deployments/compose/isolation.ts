/** A run changes nothing that it did not create. What it could change gets a stand-in, or is rejected. */

import { privateImages } from './images.ts';
import { confined } from './isolation/host-access.ts';
import { rejectUnknownFields } from './isolation/known-fields.ts';
import { type PrivateMounts, privateMounts } from './isolation/private-mounts.ts';
import { type UsedSubnet, withPrivateNetworks } from './isolation/private-networks.ts';
import { Sharing } from './isolation/sharing.ts';
import { type ComposeModel, mapValues, without } from './model.ts';

export interface IsolationOptions {
  /** The project's directory. */
  readonly directory: string;
  readonly share: readonly string[];
  /** The DNS names of the containers on shared networks. */
  readonly neighbors?: readonly string[];
  readonly empty: readonly string[];
  /** Clients in the control process may connect to published ports. */
  readonly hasClients: boolean;
  readonly usedSubnets: readonly UsedSubnet[];
}

export interface Isolation extends PrivateMounts {
  readonly builds: ComposeModel | undefined;
  /** The host names and addresses in `share`. */
  readonly sharedHosts: readonly string[];
  /** What differs from the file, for the user. */
  readonly notes: readonly string[];
}

/** Reads the file system, and changes nothing. Throws `BadInputError`. */
export function isolate(given: ComposeModel, options: IsolationOptions): Isolation {
  const { directory, empty, hasClients, usedSubnets } = options;
  const sharing = new Sharing(options.share);
  rejectUnknownFields(given, sharing);
  const { model, builds } = privateImages(given, sharing);
  const started = Object.entries(model.services ?? {}).filter(
    ([, { deploy, scale }]) => (deploy?.replicas ?? scale) !== 0,
  );
  const services = mapValues(Object.fromEntries(started), (original, name) => {
    const service = confined(name, original, sharing);
    if (service.ports === undefined || sharing.has('ports') || hasClients) return service;
    sharing.note('ports are not published (see --set share=ports)', name);
    return without(service, 'ports');
  });
  const networked = withPrivateNetworks({ ...model, services }, usedSubnets, sharing);
  const mounts = privateMounts(networked, { directory, empty, sharing });
  const sharedHosts = sharing.takeHosts(given, options.neighbors ?? []);
  return { ...mounts, builds, sharedHosts, notes: sharing.finish() };
}
