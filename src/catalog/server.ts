/**
 * Validates a user's server target, and gives a target with roles the fields that every server target has.
 */
import path from 'node:path';
import * as v from 'valibot';
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { dottedPath, findProblem, flag, integerFrom, listOf, strictFields, text } from '../core/schema.ts';
import type {
  Installation,
  MultiRoleTarget,
  ServerCommand,
  ServerNode,
  ServerRole,
  ServerTarget,
} from '../target/server-target.ts';
import { withRolesResolved } from '../target/server-target.ts';
import { pluginFields, withGuards } from './plugin-fields.ts';

/** A schema for every field of `T`: adding a field to the type without one is a compile error. */
type Fields<T> = Record<keyof T, v.GenericSchema>;

export const TIMEOUT_S_MAX = 3600;
/** Role names become parts of directory, container and host names. */
const ROLE_NAME = /^[a-z][a-z0-9-]{0,31}$/;

const fn = v.function();
const object = v.object({});
const PORT = 'a port from 1 to 65535';
const ports = listOf(v.pipe(v.number(PORT), v.integer(PORT), v.minValue(1, PORT), v.maxValue(65_535, PORT)));
const SECONDS = `a number of seconds above 0, up to ${TIMEOUT_S_MAX}`;
const timeout = v.pipe(v.number(SECONDS), v.gtValue(0, SECONDS), v.maxValue(TIMEOUT_S_MAX, SECONDS));
const argument = v.union([v.string(), v.number()], 'a string');
const ARGV = 'a list with a program and its arguments';
const argv = v.pipe(listOf(argument, ARGV), v.minLength(1, ARGV));
const runtime = v.optional(v.picklist(['native']));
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
    prepare: v.optional(listOf(argv)),
    environment: v.optional(v.record(v.string(), v.optional(argument))),
    refusesRoot: v.optional(flag),
    runtime,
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

const LIFE_CYCLE = {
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
  readClock: v.optional(fn),
  invariants: v.optional(fn),
  survivesLostDisks: v.optional(flag),
  privateRoot: v.optional(flag),
  clients: v.record(
    v.string(),
    v.union([fn, v.object({ command: argv, runtime })], 'a function or { command }'),
  ),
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
export function checkedServer(given: ServerTarget | MultiRoleTarget, file: string): ServerTarget {
  const reject = (problem: string | undefined) => {
    if (problem !== undefined) throw new BadInputError('module-failed', `the module ${file}: ${problem}`);
  };
  const fields = given.roles === undefined ? UNIFORM_FIELDS : COMMON_FIELDS;
  // With roles, a field such as `ports` belongs to a role, and ignoring it here would hide a mistake.
  const isStrict = given.roles !== undefined;
  reject(findProblem(pluginFields(fields, 'a server target', { isStrict }), given)?.message);
  reject(roleProblem(given));
  const target = withRolesResolved(given);
  const command = (node: ServerNode): ServerCommand => {
    const result = target.command(node);
    const nameOf = (at: readonly (string | number)[]) => dottedPath([`command(${node.id})`, ...at]);
    const problem = findProblem(COMMAND, result, nameOf)?.message;
    reject(problem?.startsWith('unknown') ? `${nameOf([])} returned an ${problem}` : problem);
    const outside = Object.keys(result.files ?? {}).find(
      (name) => path.join('.', name).split(path.sep)[0] === '..',
    );
    reject(outside && `${nameOf(['files'])} must stay inside the data directory, and "${outside}" does not`);
    return result;
  };
  return withGuards(target, { command });
}

function roleProblem({ roles, clientRole }: ServerTarget | MultiRoleTarget): string | undefined {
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
