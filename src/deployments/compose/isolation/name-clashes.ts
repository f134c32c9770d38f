/**
 * The engine resolves a name on every network of the container that asks. On a shared network, a name that
 * the run and another stack both use would therefore send the traffic of each to the other's service.
 */
import { BadInputError } from '../../../core/errors.ts';
import { type Engine, statusOf } from '../../docker/engine.ts';
import { type ComposeModel, type Replica, unescaped } from '../model.ts';
import { namesOf } from '../names.ts';

const NOT_FOUND = 404;
/** The engine resolves no names on its default network. */
const DEFAULT_BRIDGE = 'bridge';

export interface NamedContainer {
  readonly name: string;
  readonly isRunning: boolean;
  /** Its DNS names, by network. */
  readonly names: ReadonlyMap<string, readonly string[]>;
}

/** The engine's names of the external networks that `share` names, by their keys in the model. */
export function sharedNetworks(
  { networks = {} }: ComposeModel,
  share: readonly string[],
): Map<string, string> {
  return new Map(
    Object.entries(networks).flatMap(([key, network]) => {
      const name = network?.name ?? key;
      return network?.external && (share.includes(key) || share.includes(name))
        ? [[key, unescaped(name)]]
        : [];
    }),
  );
}

/** A stopped container counts, because its clients still look up its name. */
export async function namedContainers(engine: Engine): Promise<NamedContainer[]> {
  const inspected = (await engine.listContainers({ all: true })).map(async ({ Id }) => {
    try {
      const { Name, State, NetworkSettings } = await engine.getContainer(Id).inspect();
      const name = Name.slice(1);
      const names = new Map<string, string[]>();
      for (const [network, attachment] of Object.entries(NetworkSettings.Networks ?? {})) {
        const { Aliases, DNSNames } = attachment as { Aliases?: string[]; DNSNames?: string[] };
        if (network !== DEFAULT_BRIDGE) names.set(network, [name, ...(Aliases ?? []), ...(DNSNames ?? [])]);
      }
      return [{ name, isRunning: State.Running, names }];
    } catch (error) {
      if (statusOf(error) !== NOT_FOUND) throw error;
      return [];
    }
  });
  return (await Promise.all(inspected)).flat();
}

/** Throws `BadInputError` if a name has two meanings for a container on a `shared` network. */
export function rejectNameClashes(
  { model, replicas }: { readonly model: ComposeModel; readonly replicas: readonly Replica[] },
  shared: ReadonlyMap<string, string>,
  others: readonly NamedContainer[],
): void {
  const own = replicas
    .filter(({ id, pod, service }) => id === pod && model.services![service]!.network_mode !== 'none')
    .map((replica) => ({ name: replica.service, isRunning: true, names: namesOf(model, replica, replicas) }));
  const running = others.filter(({ isRunning }) => isRunning);
  for (const [key, network] of shared) {
    const clashes = new Set([
      ...commonNames(ownersByName(own, [key]), ownersByName(others, visibleNetworks(running, network))),
      ...commonNames(ownersByName(own, visibleNetworks(own, key)), ownersByName(running, [network])),
    ]);
    if (clashes.size === 0) continue;
    throw new BadInputError(
      'name-clash',
      `for containers on the shared network "${network}", ${[...clashes].join(', and ')}. Real traffic ` +
        "could reach the run, or the run's traffic a real service. Rename the service or its alias, or " +
        'remove the network from "share"',
    );
  }
}

/** All networks of the containers that are attached to `network`. */
function visibleNetworks(containers: readonly NamedContainer[], network: string): string[] {
  return [...new Set(containers.flatMap(({ names }) => (names.has(network) ? [...names.keys()] : [])))];
}

/** The container that each DNS name on these networks leads to. */
export function ownersByName(
  containers: readonly NamedContainer[],
  networks: readonly string[],
): Map<string, string> {
  return new Map(
    containers.flatMap(({ name: owner, names }) =>
      networks
        .flatMap((network) => names.get(network) ?? [])
        .map((name) => [name.toLowerCase(), owner] as const),
    ),
  );
}

function commonNames(services: ReadonlyMap<string, string>, others: ReadonlyMap<string, string>): string[] {
  return [...services]
    .filter(([name]) => others.has(name))
    .map(
      ([name, service]) =>
        `"${name}" would name both the service "${service}" and the container "${others.get(name)}"`,
    );
}
