/** The shape and the meaning of a cluster's declaration, in every kind of target. */
import * as v from 'valibot';
import { filledPattern, stepList } from '../clients/cluster-step.ts';
import { NODE_PLACEHOLDERS } from '../clients/node-description.ts';
import { wordsOf } from '../clients/template.ts';
import { messageOf } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { flag, listOf, type Path, type Problem, strictFields, text } from '../core/schema.ts';
import type {
  ClusterDeclaration,
  ClusterStep,
  CommandStep,
  LeaderLog,
  RequestStep,
} from '../target/cluster-declaration.ts';
import { clusterOf, isDeclaration, type LoadedCluster, membersOf } from '../target/cluster-declaration.ts';
import type { NodeLayout, ServerTarget } from '../target/server-target.ts';
import { CONDITIONS, type Fields, oneOf, port, scalar, TLS_OPTION } from './client-schema.ts';
import { type Problems, placeholderProblems, problemAt } from './step-problems.ts';

const WORDS = 'a program and its arguments, as a text or a list';
export const words = oneOf({ string: text, list: v.pipe(listOf(scalar), v.minLength(1, WORDS)) }, WORDS);
export const SHELL_OPERATOR = /^(\|\|?|&&?|;|\d?>>?|<)$/;

const STEP_CONDITIONS = { contains: v.optional(text), matches: v.optional(text), expect: CONDITIONS.expect };
const REQUEST = {
  request: v.pipe(text, v.regex(/^[A-Z]+ \//, 'a method and a path, such as "GET /status"')),
  port: v.optional(port),
  headers: v.optional(v.record(v.string(), scalar)),
  json: v.optional(v.unknown()),
  body: v.optional(v.string()),
  tls: TLS_OPTION,
  ...STEP_CONDITIONS,
} satisfies Fields<RequestStep>;
const COMMAND = { run: words, ...STEP_CONDITIONS } satisfies Fields<CommandStep>;

/** Chooses a form by the field that names it, so that a problem is reported for that form. */
function byField(forms: Readonly<Record<string, v.ObjectEntries>>, expected: string): v.GenericSchema {
  const schemas = Object.entries(forms).map(([name, fields]) => [name, strictFields(fields)] as const);
  const any = v.union(
    schemas.map(([, schema]) => schema),
    expected,
  );
  return v.lazy((value) => schemas.find(([name]) => name in Object(value))?.[1] ?? any);
}

const A_STEP = 'a command, { run: COMMAND } or { request: METHOD PATH }';
const on = v.optional(v.picklist(['node', 'leader', 'peer']));
const STEP = {
  string: text,
  object: byField({ request: { ...REQUEST, on }, run: { ...COMMAND, on } }, A_STEP),
};
const STEPS = oneOf(
  { ...STEP, list: v.pipe(listOf(oneOf(STEP, A_STEP)), v.minLength(1, 'a list with at least one step')) },
  `${A_STEP}, or a list of them`,
);
const LOG = { log: text, until: text } satisfies Fields<LeaderLog>;

export const CLUSTER_FIELDS = {
  members: v.optional(v.pipe(listOf(text), v.minLength(1, 'a list with at least one name'))),
  leader: v.optional(
    byField(
      { request: REQUEST, run: COMMAND, log: LOG },
      '{ request: METHOD PATH }, { run: COMMAND } or { log: PATTERN, until: PATTERN }',
    ),
  ),
  followLeader: v.optional(flag),
  init: v.optional(STEPS),
  isMember: v.optional(STEPS),
  leave: v.optional(STEPS),
  beforeJoin: v.optional(STEPS),
  join: v.optional(STEPS),
  rejoinWith: v.optional(v.picklist(['old-disk', 'empty-disk', 'either'])),
  maintenance: v.optional(v.record(v.string(), STEPS)),
} satisfies Fields<ClusterDeclaration>;

/** The field `cluster` of a module. */
export const CLUSTER: v.GenericSchema = v.lazy((value) =>
  isDeclaration(value) ? strictFields(CLUSTER_FIELDS) : v.optional(v.unknown()),
);

/** The parts of a target that its declaration refers to. */
export interface ClusterOutline {
  readonly layout: readonly NodeLayout[];
  /** By role. A target without roles has its ports under the empty name. */
  readonly ports: Readonly<Record<string, readonly number[]>>;
  readonly settings: readonly string[];
  /** The placeholders of directories, which only the nodes of a server target have. */
  readonly paths?: readonly string[];
}

type Scope = ClusterOutline & { readonly members: readonly NodeLayout[] };

export function clusterProblem(
  target: Pick<ServerTarget, 'cluster' | 'clientRole'>,
  outline: ClusterOutline,
  at: Path,
): Problem | undefined {
  const cluster = clusterOf(target);
  const [first] = cluster
    ? problemsOf(cluster, { ...outline, members: membersOf(target, outline.layout) }, at)
    : [];
  return first;
}

function* problemsOf(cluster: LoadedCluster, outline: Scope, at: Path): Problems {
  const { members = [], leader, followLeader, init, leave, beforeJoin, join, maintenance = {} } = cluster;
  const names = [...new Set(outline.layout.flatMap(({ id, role }) => [role ?? id, id]))];
  for (const name of members.filter((each) => !names.includes(each)))
    yield { path: [...at, 'members'], message: unknownName('member', name, names) };
  if (followLeader && leader === undefined) yield problemAt([...at, 'followLeader'], 'needs "leader"');
  for (const field of ['isMember', 'beforeJoin', 'rejoinWith'] as const)
    if (field in cluster && leave === undefined) yield problemAt([...at, field], 'needs "leave"');
  for (const field of ['isMember', 'beforeJoin'] as const)
    if (stepList(cluster[field]).some(({ on = 'node' }) => on === 'node'))
      yield problemAt([...at, field], 'runs while the node is down, so it needs "on: leader" or "on: peer"');
  const check = stepList(cluster.isMember).at(-1);
  if (check !== undefined && (check.contains ?? check.matches ?? check.expect) === undefined)
    yield problemAt([...at, 'isMember'], 'needs "contains", "matches" or "expect": a failure proves nothing');
  if (join !== undefined && (init ?? leave) === undefined)
    yield problemAt([...at, 'join'], 'runs only after "init" or "leave", and the target has neither');
  const partsOf = (owner: string): string[] => NODE_PLACEHOLDERS.map((part) => `${owner}.${part}`);
  const own = [
    ...NODE_PLACEHOLDERS,
    ...names.flatMap(partsOf),
    ...(outline.paths ?? []),
    ...Object.keys(cluster.lists ?? {}),
    ...outline.settings.map((name) => `settings.${name}`),
  ];
  if (leader !== undefined && 'log' in leader)
    for (const field of ['log', 'until'] as const) {
      yield* placeholderProblems(leader[field], own, [...at, 'leader', field]);
      yield* patternProblems(leader[field], [...at, 'leader', field]);
    }
  else if (leader !== undefined) yield* stepProblems(leader, own, outline, [...at, 'leader']);
  const tasks = Object.entries(maintenance).map(([name, steps]) => [['maintenance', name], steps] as const);
  const changes = Object.entries({ init, isMember: cluster.isMember, leave, beforeJoin, join }).map(
    ([name, steps]) => [[name], steps] as const,
  );
  for (const [field, steps] of [...changes, ...tasks]) {
    const known = [...own, ...partsOf('leader'), ...partsOf('peer')];
    // The steps of one join share what they save.
    if (field[0] === 'join') known.push(...stepList(beforeJoin).flatMap(groupNamesOf));
    for (const [i, step] of stepList(steps).entries()) {
      const path = [...at, ...field, ...(Array.isArray(steps) ? [i] : [])];
      if (leader === undefined && (step.on === 'leader' || /\{leader\.\w+/.test(JSON.stringify(step))))
        yield problemAt(path, 'refers to the leader, which needs "leader"; a "peer" needs no declaration');
      yield* stepProblems(step, known, outline, path);
      known.push(...groupNamesOf(step));
    }
  }
}

function* stepProblems(step: ClusterStep, known: readonly string[], outline: Scope, at: Path): Problems {
  yield* placeholderProblems(step, known, at);
  yield* patternProblems(step.matches ?? '', [...at, 'matches']);
  if ('request' in step) {
    const portless = outline.members.find(({ role = '' }) => !outline.ports[role]?.length);
    if (step.port === undefined && portless !== undefined)
      yield problemAt(at, `needs "port", because ${portless.role ?? portless.id} declares none`);
    if (step.json !== undefined && step.body !== undefined)
      yield problemAt(at, 'must have only one of "json" and "body"');
  } else if (typeof step.run === 'string' && wordsOf(step.run).some((word) => SHELL_OPERATOR.test(word)))
    yield problemAt(at, "is not run by a shell; for its operators, write { run: [sh, -c, '…'] }");
}

function* patternProblems(pattern: string, at: Path): Problems {
  try {
    filledPattern(pattern, () => 'x');
  } catch (error) {
    yield problemAt(at, `is no regular expression: ${messageOf(error)}`);
  }
}

function groupNamesOf({ matches = '' }: ClusterStep): string[] {
  return [...matches.matchAll(/\(\?<(\w+)>/g)].map(([, name]) => name!);
}
