/**
 * Turns what is data in a server target into functions. The simulator evaluates this module again on the
 * clients' machine, so that those functions use the simulated network and time.
 */

import { recoveryDeclaration } from '../core/liveness/declared-bounds.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import type { ClientDescription } from '../target/client-description.ts';
import { splitDeclaration } from '../target/cluster-declaration.ts';
import { isClientDescription } from '../target/described-client.ts';
import {
  type GivenServer,
  type MultiRoleTarget,
  type ServerAddress,
  type ServerRole,
  type ServerTarget,
  withRolesResolved,
} from '../target/server-target.ts';
import type { NodeDescription, TargetDescription } from '../target/target-description.ts';
import { resolveClients } from './described-client.ts';
import {
  type ReadyMade,
  readyMadeFrom,
  roleFrom,
  type Surroundings,
  testsClient,
} from './node-description.ts';

/** A target that `resolveTarget` has changed. */
export interface ResolvedTarget extends ServerTarget {
  /** The target as data if it is a YAML file, or null if it is a module. */
  readonly resolvedFrom: TargetDescription | null;
}

/** A module's target, with its descriptions resolved. It is unchanged if it has none. */
export function resolveTarget(given: GivenServer): ServerTarget {
  const target = withRolesResolved(given);
  if (!Object.values(target.clients).some(isClientDescription)) return target as ServerTarget;
  const clients = resolveClients(target.clients, portsIn(target));
  const clientRole = target.clientRole ?? onlyRoleWithPorts(target.roles);
  // A class instance must stay the `this` of its methods.
  const bound = (name: PropertyKey): unknown => {
    const member = target[name as keyof ServerTarget];
    return typeof member === 'function' ? member.bind(target) : member;
  };
  const names = [target, Object.getPrototypeOf(target) ?? {}]
    .filter((owner) => owner !== Object.prototype)
    .flatMap((owner) => Object.getOwnPropertyNames(owner));
  const members = Object.fromEntries(names.map((name) => [name, bound(name)])) as unknown as ServerTarget;
  const resolved: ResolvedTarget = {
    ...members,
    clients,
    ...(clientRole && { clientRole }),
    resolvedFrom: null,
  };
  return resolved;
}

/** The target of a YAML file. The description must be valid, and have a name. */
export function targetFrom(description: TargetDescription, readyMade: ReadyMade): ResolvedTarget {
  const { cluster, others } = splitDeclaration(description);
  const {
    name = '',
    summary = '',
    roles,
    clientRole,
    install,
    lists,
    starts,
    versions,
    settings = {},
    clients,
    ...rest
  } = others;
  const { survivesLostDisks, privateRoot, mayChange: _mayChange, tests, ...node } = rest;
  const common = {
    ...{ name, summary, clients },
    ...(install && { install }),
    ...(versions && { versions }),
    ...(survivesLostDisks && { survivesLostDisks }),
    ...recoveryDeclaration(description),
    ...(cluster && { cluster: { ...cluster, ...(lists && { lists }) } }),
    ...(privateRoot && { privateRoot }),
    settings: mapValues(settings, (each) => ({
      doc: '',
      ...(typeof each === 'object' ? each : { default: each }),
    })),
  };
  const tlsAt: Surroundings['tlsAt'] = (address) => {
    const [firstPort] = portsIn(target)(address);
    for (const client of Object.values(clients)) {
      const http = isClientDescription(client) ? client.http : undefined;
      const { tls, role = target.clientRole ?? address.role, port = firstPort } = http ?? {};
      if (tls && role === address.role && port === firstPort) return tls;
    }
    return false;
  };
  const surroundings: Surroundings = { lists, starts, tlsAt, portsOf: (address) => portsIn(target)(address) };
  const uniform = (): ServerTarget<ClientDescription> => {
    const { count = 1, ports = [], ...definition } = roleFrom(node as NodeDescription, surroundings);
    return { ...common, ...definition, nodeCount: count, ports };
  };
  const withRoles = (all: NonNullable<TargetDescription['roles']>): MultiRoleTarget<ClientDescription> => ({
    ...common,
    ...(node as Pick<MultiRoleTarget, 'restart' | 'startTimeoutS' | 'readyTimeoutS'>),
    ...(clientRole && { clientRole }),
    roles: mapValues(all, (role) =>
      'use' in role ? readyMadeFrom(role, surroundings, readyMade) : roleFrom(role, surroundings),
    ),
  });
  const target = resolveTarget(roles === undefined ? uniform() : withRoles(roles));
  if (tests === undefined) return { ...target, resolvedFrom: description };
  const testedRole = target.clientRole ?? onlyRoleWithPorts(target.roles);
  return {
    ...target,
    ...(testedRole && { clientRole: testedRole }),
    clients: { ...target.clients, [TEST_COMMANDS]: testsClient(tests, surroundings) },
    resolvedFrom: description,
  };
}

export function portsIn({
  roles,
  ports,
}: ServerTarget<ClientDescription>): (node: ServerAddress) => readonly number[] {
  return ({ role }) => (roles === undefined ? ports : (roles[role!]!.ports ?? []));
}

/** A worker without a port has no use for clients. */
export function onlyRoleWithPorts(
  roles: Readonly<Record<string, Pick<ServerRole, 'ports'>>> = {},
): string | undefined {
  const serving = Object.keys(roles).filter((name) => (roles[name]!.ports ?? []).length > 0);
  return serving.length === 1 ? serving[0] : undefined;
}

function mapValues<A, B>(record: Readonly<Record<string, A>>, map: (value: A) => B): Record<string, B> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]));
}
