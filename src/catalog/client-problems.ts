/** Validates client descriptions: their shape, and that their operations and placeholders make sense. */
import { alternativesOf, hasValue, REJECTIONS } from '../clients/condition.ts';
import { CONTRACTS, type Contract } from '../clients/contracts.ts';
import type { Step } from '../clients/protocol.ts';
import { PROTOCOL_NAMES, PROTOCOLS } from '../clients/protocols.ts';
import { type Section, sectionsOf } from '../clients/sections.ts';
import { ISOLATION_LEVELS, statementProblem } from '../clients/sql/statement.ts';
import { FILTERS, isObject, linkNameIn, placeholdersIn, templatesIn } from '../clients/template.ts';
import { messageOf } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { dottedPath, findProblem, type Path, type Problem } from '../core/schema.ts';
import type { ClientDescription } from '../target/client-description.ts';
import { isClientDescription } from '../target/described-client.ts';
import { DESCRIPTIONS } from './client-schema.ts';
import { resourcesProblems } from './resource-problems.ts';

/** What the descriptions of a target may refer to. */
export interface Surroundings {
  readonly settings: readonly string[];
  /** The ports of each role or service. A target without roles has the one key `''`. */
  readonly ports: Readonly<Record<string, readonly number[]>>;
  readonly clientRole: string | undefined;
  /** The field that sets `clientRole`. */
  readonly clientRoleField: string;
}

type Problems = Generator<Problem, void>;

const REQUEST = /^\s*[A-Z]+\s+\//;
const LIST_READS: readonly string[] = ['read', 'effects', 'list'];

function problemAt(path: Path, predicate: string): Problem {
  return { path, message: `${dottedPath(path)} ${predicate}` };
}

/** The first problem. Its path and its message start at `at`, the path of `clients`. */
export function clientsProblem(
  clients: object,
  around: Surroundings,
  at: Path = ['clients'],
): Problem | undefined {
  for (const [workload, client] of Object.entries(clients)) {
    const [first] = isClientDescription(client)
      ? problemsOf(workload, client, around, [...at, workload])
      : [];
    if (first !== undefined) return first;
  }
  return undefined;
}

function* problemsOf(
  workload: string,
  description: ClientDescription,
  around: Surroundings,
  at: Path,
): Problems {
  if (!Object.hasOwn(DESCRIPTIONS, workload)) {
    const message =
      unknownName('workload for a description', workload, Object.keys(DESCRIPTIONS)) +
      '. Only those workloads can be described. Any other, such as your own, needs a client function ' +
      'or a client program; see docs/guides/writing-a-client.md';
    return yield { path: at, message };
  }
  const shape = findProblem(DESCRIPTIONS[workload]!, description, (path) => dottedPath([...at, ...path]));
  if (shape !== undefined) {
    const path = [...at, ...shape.path];
    return yield shape.isUnknown
      ? { path, message: `${dottedPath(path.slice(0, -1))} has an ${shape.message}` }
      : { ...shape, path };
  }
  const sections = sectionsOf(workload, description);
  if (sections.length === 0) return yield problemAt(at, `needs a protocol: ${PROTOCOL_NAMES.join(', ')}`);
  const fromSetUp = sections.flatMap(({ setUp }) => setUp.flatMap(savedBy));
  const fromLogin = sections.flatMap(({ login }) => login.flatMap(savedBy));
  const saved = [...fromSetUp, ...fromLogin];
  const globals = [...around.settings.map((name) => `settings.${name}`), 'uuid'];
  for (const section of sections) {
    const path = [...at, section.protocol];
    yield* endpointProblems(section, around, path);
    const perRun = CONTRACTS[workload]!.hasFixedKeys
      ? ['key']
      : workload === 'bank'
        ? ['account', 'balance']
        : [];
    const earlier = sections
      .slice(0, sections.indexOf(section))
      .flatMap(({ setUp }) => setUp.flatMap(savedBy));
    yield* stepsProblems(section, 'setUp', [...globals, ...perRun, ...earlier, ...fromLogin], path);
    yield* stepsProblems(section, 'login', [...globals, ...fromSetUp], path);
    yield* placeholderProblems(section.given.tls, ['dir'], [...path, 'tls']);
    if (hasBare5xx(section.given.loggedOut as Step['conflict']))
      yield problemAt([...path, 'loggedOut'], 'may list a status of 5xx only with "body" or "contains"');
    const common = Object.entries(section.given).filter(
      ([name]) => !['setUp', 'login', 'tls', 'resources'].includes(name) && !section.operations.has(name),
    );
    yield* placeholderProblems(
      Object.fromEntries(common),
      [...globals, ...saved, ...headerNames(workload)],
      path,
    );
  }
  yield* operationProblems(workload, sections, [...globals, ...saved], at);
  if (workload !== 'resources') return;
  if (sections.length > 1) yield problemAt(at, 'must have only one protocol');
  const section = sections[0]!;
  const checks = { problemAt, placeholderProblems, stepsProblems };
  yield* resourcesProblems(
    { section, known: [...globals, ...saved], isChecked: description.check !== false, checks },
    [...at, section.protocol, 'resources'],
  );
}

/** A header of every request may name the key only if every operation has one. */
function headerNames(workload: string): string[] {
  return workload === 'register' || CONTRACTS[workload]!.hasFixedKeys ? ['key'] : [];
}

function* operationProblems(
  workload: string,
  sections: readonly Section[],
  known: readonly string[],
  at: Path,
): Problems {
  const { operations, hasFixedKeys } = CONTRACTS[workload]!;
  const usedBy = ({ given, operations: all }: Section, f: string): string[] =>
    placeholdersIn([all.get(f)?.map(templatesIn), given.headers]).map(({ name }) => name);
  const hasKeys =
    hasFixedKeys &&
    sections.some((each) => [...each.operations.keys()].some((f) => usedBy(each, f).includes('key')));
  for (const [f, { needs, isOptional }] of Object.entries<Contract>(operations)) {
    const [section, other] = sections.filter((each) => each.operations.has(f));
    if (section === undefined) {
      const all = Object.keys(operations).join(', ');
      if (!isOptional)
        yield problemAt(
          [...at, sections[0]!.protocol],
          `lacks the operation "${f}"; the workload has ${all}`,
        );
      continue;
    }
    const path = [...at, section.protocol];
    if (other !== undefined)
      yield problemAt([...at, other.protocol, f], `is described under "${section.protocol}" already`);
    yield* stepsProblems(section, f, [...needs, ...(hasFixedKeys ? ['key'] : []), ...known], path);
    const unused = [...needs, ...(hasKeys ? ['key'] : [])].find((name) => !usedBy(section, f).includes(name));
    if (unused !== undefined) yield problemAt([...path, f], `must use {${unused}}`);
  }
  if (workload === 'append' && sections.length > 1) yield problemAt(at, 'must have only one protocol');
}

function* endpointProblems({ protocol, given }: Section, around: Surroundings, at: Path): Problems {
  const { ports, clientRole, clientRoleField } = around;
  const roles = Object.keys(ports).filter((name) => name !== '');
  if (given.role !== undefined && !roles.includes(given.role))
    return yield { path: [...at, 'role'], message: unknownName('role', given.role, roles) };
  const role = given.role ?? clientRole;
  const candidates = role === undefined ? Object.values(ports) : [ports[role] ?? []];
  const areAlike = candidates.every((each) => each.length > 0 && each[0] === candidates[0]![0]);
  if (candidates.length > 1 && !areAlike)
    yield problemAt(
      at,
      `does not say where to connect; set ${clientRoleField} to one of ${roles.join(', ')}`,
    );
  if ((given.port ?? PROTOCOLS[protocol].port ?? candidates[0]![0]) === undefined)
    yield problemAt(at, `needs "port", because ${role ?? 'the target'} lists none`);
  const { isolation } = given;
  if (
    typeof isolation === 'string' &&
    !isolation.includes('{') &&
    !ISOLATION_LEVELS.includes(isolation.toLowerCase())
  )
    yield {
      path: [...at, 'isolation'],
      message: unknownName('isolation level', isolation, ISOLATION_LEVELS),
    };
}

function savedBy({ save = {} }: Step): string[] {
  return Object.keys(save);
}

function* stepsProblems(section: Section, f: string, known: readonly string[], at: Path): Problems {
  const steps = f === 'setUp' || f === 'login' ? section[f] : section.operations.get(f)!;
  const given = section.given[f];
  for (const [i, step] of steps.entries()) {
    const path = Array.isArray(given) ? [...at, f, i] : [...at, f];
    const earlier = steps.slice(0, i).flatMap(savedBy);
    const paging = [...(step.next ? ['next'] : []), ...(LIST_READS.includes(f) ? ['page', 'offset'] : [])];
    yield* placeholderProblems(templatesIn(step), [...known, ...earlier, ...paging], path);
    if (section.protocol === 'http' && (step.request ?? step.graphql) === undefined)
      yield problemAt(path, 'needs "request" or "graphql"');
    const predicate = stepProblem(step, f);
    if (predicate !== undefined) yield problemAt(path, predicate);
  }
}

function stepProblem(step: Step, f: string): string | undefined {
  const {
    request,
    sql,
    json,
    form,
    body,
    graphql,
    variables,
    pattern,
    save = {},
    until,
    within,
    empty,
  } = step;
  if (request !== undefined && !REQUEST.test(request) && linkNameIn(request) === undefined)
    return `must be a method and a path, such as "GET /items/{key}", not ${JSON.stringify(request.split('?')[0])}`;
  if ([json, form, body].filter((each) => each !== undefined).length > 1)
    return 'must have only one of "json", "form" and "body"';
  if (graphql !== undefined && (json ?? form ?? body) !== undefined)
    return 'has "graphql", which is the body of the request; put its values under "variables"';
  if (variables !== undefined && graphql === undefined) return 'has "variables", which is only for "graphql"';
  const argument = /:\s*"?(\{[\w.|]+\})/.exec(graphql ?? '')?.[1];
  if (argument !== undefined) return `has ${argument} in "graphql", which is sent as it is; use "variables"`;
  const unquoted = unquotedPlaceholder(json ?? variables);
  if (unquoted !== undefined)
    return `has {${unquoted}} without quotes, which YAML reads as an object; write '{${unquoted}}'`;
  if (within !== undefined && (until === undefined || f === 'effects'))
    return 'has "within", which is only for a step with "until" outside "effects"';
  if (empty !== undefined && f !== 'dequeue')
    return 'has "empty", which is only for "dequeue"; for a read, use "notFound"';
  const paging = pagingProblem(step, f);
  if (paging !== undefined) return paging;
  const vague = Object.keys(REJECTIONS).find(
    (name) => (request ?? graphql) !== undefined && hasBare5xx(step[name as 'conflict']),
  );
  if (vague !== undefined)
    return `lists a status of 5xx under "${vague}", but such a request may have taken effect; add the error's "body" or "contains"`;
  try {
    new RegExp(pattern ?? '');
    for (const source of Object.values(save)) if (typeof source !== 'string') new RegExp(source.pattern);
  } catch (error) {
    return `has a bad "pattern": ${messageOf(error)}`;
  }
  return sql === undefined ? undefined : statementProblem(sql, f !== 'setUp');
}

function pagingProblem(step: Step, f: string): string | undefined {
  const { request, next, nextLink, firstPage } = step;
  const used = placeholdersIn(templatesIn(step)).map(({ name }) => name);
  if ((next ?? nextLink) !== undefined && !LIST_READS.includes(f))
    return `has "${next === undefined ? 'nextLink' : 'next'}", which is only for reads of a list`;
  if (next !== undefined && nextLink !== undefined) return 'must have only one of "next" and "nextLink"';
  if (next !== undefined && !used.includes('next'))
    return 'has "next", and so must use {next}; to follow a URL, write "nextLink"';
  if (next !== undefined && linkNameIn(request) === 'next')
    return 'must request the first page by its path, and name the URL of the next page with "nextLink"';
  if (nextLink !== undefined && request === undefined) return 'has "nextLink", which needs an HTTP "request"';
  if (firstPage !== undefined && !used.includes('page')) return 'has "firstPage", and so must use {page}';
  return undefined;
}

function hasBare5xx(condition: Step['conflict']): boolean {
  return alternativesOf(condition).some((each) =>
    typeof each === 'object'
      ? (each.status ?? 0) >= 500 && each.contains === undefined && !hasValue(each.body)
      : Number(each) >= 500,
  );
}

/** YAML reads `amount: {value}` as `amount: { value: null }`. */
function unquotedPlaceholder(data: unknown): string | undefined {
  if (typeof data !== 'object' || data === null) return undefined;
  const [[name = '', value] = [], other] = Object.entries(data);
  const isPlaceholder =
    /^(key|value|expected|from|to|amount|account|balance|uuid|record|changes|(env|settings|record|changes|key)\..*)$/.test(
      name,
    );
  if (isObject(data) && other === undefined && value === null && isPlaceholder) return name;
  return Object.values(data)
    .map(unquotedPlaceholder)
    .find((each) => each !== undefined);
}

/** `{env.NAME}` is always known. */
export function* placeholderProblems(data: unknown, known: readonly string[], at: Path): Problems {
  for (const { name, filter, path: inner } of placeholdersIn(data)) {
    const path = [...at, ...inner];
    if (!known.includes(name) && !name.startsWith('env.')) {
      const unknown = unknownName('placeholder', name, [...new Set(known), 'env.NAME']);
      yield { path, message: `${dottedPath(at)} has an ${unknown}; for the text itself, write {{${name}}}` };
    }
    if (filter !== undefined && !Object.hasOwn(FILTERS, filter))
      yield {
        path,
        message: `${dottedPath(at)} has an ${unknownName('filter', filter, Object.keys(FILTERS))}`,
      };
  }
}
