/**
 * Validates a user's server target, and gives a target with roles the fields that every server target has.
 */

import path from 'node:path';
import * as v from 'valibot';
import { onlyRoleWithPorts } from '../clients/resolve-target.ts';
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import {
  dottedPath,
  findProblem,
  flag,
  integerFrom,
  listOf,
  type Path,
  type Problem,
  strictFields,
  text,
} from '../core/schema.ts';
import type { ClientDescription } from '../target/client-description.ts';
import { clusterOf } from '../target/cluster-declaration.ts';
import { withKind } from '../target/kinds.ts';
import type {
  GivenServer,
  Installation,
  MultiRoleTarget,
  ServerCommand,
  ServerNode,
  ServerRole,
  ServerTarget,
} from '../target/server-target.ts';
import { layoutOf, withRolesResolved } from '../target/server-target.ts';
import { clientsProblem, type Surroundings } from './client-problems.ts';
import { type Fields, oneOf, port } from './client-schema.ts';
import { CLUSTER, clusterProblem } from './cluster-fields.ts';
import { pluginFields, withGuards } from './plugin-fields.ts';
import { RECOVERY_FIELDS } from './recovery-fields.ts';

export const TIMEOUT_S_MAX = 3600;
/** Role names become parts of directory, container and host names. */
const ROLE_NAME = /^[a-z][a-z0-9-]{0,31}$/;

const fn = v.function();
const object = v.object({});
const ports = listOf(port);
const SECONDS = `a number of seconds above 0, up to ${TIMEOUT_S_MAX}`;
const timeout = v.pipe(v.number(SECONDS), v.gtValue(0, SECONDS), v.maxValue(TIMEOUT_S_MAX, SECONDS));
const argument = v.union([v.string(), v.number()], 'a string');
const ARGV = 'a list with a program and its arguments';
const argv = v.pipe(listOf(argument, ARGV), v.minLength(1, ARGV));
const runtime = v.optional(v.picklist(['native']));
const nativeFallback = v.optional(v.boolean());
const names = v.optional(listOf(text));

const VERSIONS = 'a list of different names, oldest first';
const versions = v.pipe(
  listOf(text, VERSIONS),
  v.check((all) => all.length > 0 && new Set(all).size === all.length, VERSIONS),
);

const COMMAND = pluginFields(
  {
    run: argv,
    beside: v.optional(listOf(argv)),
    files: v.optional(v.record(v.string(), v.string())),
    secretFiles: names,
    prepare: v.optional(listOf(argv)),
    environment: v.optional(v.record(v.string(), v.optional(argument))),
    workingDirectory: v.optional(text),
    refusesRoot: v.optional(flag),
    runtime,
    nativeFallback,
    disk: v.optional(v.picklist(['ext4', 'posix'])),
    tornSectors: v.optional(v.boolean()),
  } satisfies Fields<ServerCommand>,
  'a server command',
);

const INSTALLATION = pluginFields(
  {
    programs: names,
    packages: names,
    from: v.optional(text),
    image: v.optional(text),
  } satisfies Fields<Installation>,
  'an installation',
);

export const CLIENT_COMMAND = v.object({ command: argv, runtime, nativeFallback });

/** `clientsProblem` checks a description. */
const CLIENT = oneOf(
  { function: fn, object: v.lazy((client) => ('command' in Object(client) ? CLIENT_COMMAND : object)) },
  'a function, { command } or a description',
);

export const LIFE_CYCLE = {
  startTimeoutS: v.optional(timeout),
  readyTimeoutS: v.optional(timeout),
  restart: v.optional(v.picklist(['no', 'on-failure', 'always'], '"no", "on-failure" or "always"')),
};

const ROLE = strictFields({
  command: fn,
  count: v.optional(integerFrom(1)),
  ports: v.optional(ports),
  ready: v.optional(fn),
  after: names,
  image: v.optional(text),
  install: v.optional(strictFields({ programs: names, packages: names })),
  url: v.optional(fn),
  ...LIFE_CYCLE,
} satisfies Fields<ServerRole>);

export const COMMON_FIELDS = {
  name: text,
  summary: v.optional(v.string()),
  install: v.optional(INSTALLATION),
  versions: v.optional(versions),
  roles: v.optional(v.record(v.string(), ROLE)),
  clientRole: v.optional(text),
  setUp: v.optional(fn),
  role: v.optional(fn),
  cluster: v.optional(CLUSTER),
  readClock: v.optional(fn),
  invariants: v.optional(fn),
  ...RECOVERY_FIELDS,
  survivesLostDisks: v.optional(flag),
  privateRoot: v.optional(flag),
  clients: v.record(v.string(), CLIENT),
  workloads: v.optional(listOf(object)),
  errors: v.optional(v.record(v.string(), text)),
  settings: v.optional(object),
  ...LIFE_CYCLE,
} satisfies Fields<MultiRoleTarget>;

const UNIFORM_FIELDS = {
  ...COMMON_FIELDS,
  nodeCount: integerFrom(1),
  ports,
  command: fn,
  ready: v.optional(fn),
} satisfies Fields<ServerTarget>;

/** Throws `BadInputError`. The result of `command` is validated too, whenever it is called. */
export function checkedServer(given: GivenServer, file: string): ServerTarget<ClientDescription> {
  const reject = (problem: string | undefined) => {
    if (problem !== undefined) throw new BadInputError('module-failed', `the module ${file}: ${problem}`);
  };
  const fields = given.roles === undefined ? UNIFORM_FIELDS : COMMON_FIELDS;
  // With roles, a field such as `ports` belongs to a role, and ignoring it here would hide a mistake.
  const isStrict = given.roles !== undefined;
  reject(findProblem(pluginFields(fields, 'a server target', { isStrict }), given)?.message);
  reject(roleProblem(given));
  reject(clientsProblem(given.clients, surroundingsOf(given))?.message);
  const target = withRolesResolved(given);
  reject(serverClusterProblem(target, ['cluster'])?.message);
  const command = (node: ServerNode): ServerCommand => {
    const result = target.command(node);
    const nameOf = (at: readonly (string | number)[]) => dottedPath([`command(${node.id})`, ...at]);
    const problem = findProblem(COMMAND, result, nameOf);
    reject(problem?.isUnknown ? `${nameOf([])} returned an ${problem.message}` : problem?.message);
    const outside = Object.keys(result.files ?? {}).find(
      (name) => path.join('.', name).split(path.sep)[0] === '..',
    );
    reject(outside && `${nameOf(['files'])} must stay inside the data directory, and "${outside}" does not`);
    return result;
  };
  return withGuards(target, { command });
}

/** `at` is the path of the declaration in the user's file. */
export function serverClusterProblem(target: ServerTarget<ClientDescription>, at: Path): Problem | undefined {
  if (clusterOf(target) === undefined) return undefined;
  const layout = layoutOf(withKind('server', { ...target } as ServerTarget), target.nodeCount);
  const { ports, settings, clientRole } = surroundingsOf(target);
  return clusterProblem(
    { ...target, ...(clientRole && { clientRole }) },
    { layout, ports, settings, paths: ['dir'] },
    at,
  );
}

/** The parts of a target, in any form, that its clients and its roles refer to. */
interface Outline {
  readonly roles?: Readonly<Record<string, Pick<ServerRole, 'ports' | 'after'>>>;
  readonly clientRole?: string;
  readonly ports?: readonly number[];
  readonly settings?: object;
}

export function surroundingsOf({ roles, clientRole, ports = [], settings = {} }: Outline): Surroundings {
  const byRole = Object.entries(roles ?? { '': { ports } }).map(([name, role]) => [name, role.ports ?? []]);
  return {
    settings: Object.keys(settings),
    ports: Object.fromEntries(byRole),
    clientRole: clientRole ?? onlyRoleWithPorts(roles),
    clientRoleField: 'clientRole',
  };
}

export function roleProblem({ roles, clientRole }: Outline): string | undefined {
  if (roles === undefined) return clientRole === undefined ? undefined : 'clientRole needs roles';
  const known = Object.keys(roles);
  if (known.length === 0) return 'roles must define at least one role';
  const misnamed = known.find((name) => !ROLE_NAME.test(name));
  if (misnamed !== undefined)
    return `the role "${misnamed}" must be a lower-case name of at most 32 letters, digits and hyphens`;
  const mentioned = [
    ...Object.values(roles).flatMap(({ after = [] }) => after),
    ...(clientRole ? [clientRole] : []),
  ];
  const unknown = mentioned.find((name) => !known.includes(name));
  if (unknown !== undefined) return unknownName('role', unknown, known);
  const started = new Set<string>();
  for (;;) {
    const waiting = known.filter((name) => !started.has(name));
    if (waiting.length === 0) return undefined;
    const next = waiting.find((name) => (roles[name]!.after ?? []).every((each) => started.has(each)));
    if (next === undefined) return `the roles ${waiting.join(', ')} can never start: "after" forms a cycle`;
    started.add(next);
  }
}
