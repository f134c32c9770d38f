/** Loads a server target from a YAML file. */

import path from 'node:path';
import { NODE_PLACEHOLDERS } from '../clients/node-description.ts';
import { targetFrom } from '../clients/resolve-target.ts';
import { placeholdersIn, wordsOf } from '../clients/template.ts';
import { BadInputError } from '../core/errors.ts';
import { SCENARIO_RANGES } from '../core/limits.ts';
import { unknownName } from '../core/nearest.ts';
import { nodeIds } from '../core/scenario.ts';
import { dottedPath, type Path, type Problem } from '../core/schema.ts';
import { READY_MADE } from '../roles/index.ts';
import type { ServerTarget } from '../target/server-target.ts';
import type { NodeDescription, TargetDescription } from '../target/target-description.ts';
import { clientsProblem } from './client-problems.ts';
import { withProgramsIn } from './client-programs.ts';
import { SHELL_OPERATOR } from './cluster-fields.ts';
import {
  isReadyMade,
  READY_MADE_FIELDS,
  readyMadePorts,
  readyMadeProblems,
  withAbsolutePaths,
} from './ready-made-roles.ts';
import { roleProblem, serverClusterProblem, surroundingsOf } from './server.ts';
import { asWritten, type ShortForm, shortFormProblem, withLongForm } from './short-form.ts';
import { placeholderProblems } from './step-problems.ts';
import { CLIENTS, targetSchemas } from './target-schema.ts';
import { withTypedText } from './typed-text.ts';
import { unfinishedProblem } from './unfinished.ts';
import { readYaml } from './yaml-file.ts';

export async function loadTargetFile(file: string): Promise<ServerTarget> {
  const shown = path.relative('', file);
  const yaml = await readYaml({ file: shown, option: 'the target', code: 'bad-target-file' });
  const unfinished = unfinishedProblem(yaml.value);
  if (unfinished !== undefined) throw yaml.error(yaml.lineOf(unfinished.path), unfinished.message);
  const { uniform, withRoles, readyMade } = targetSchemas(CLIENTS);
  const isOneRole = isReadyMade(yaml.value);
  const schema = 'roles' in Object(yaml.value) ? withRoles : isOneRole ? readyMade : uniform;
  const written = withTypedText(yaml, yaml.parse(schema, { nameOf: dottedPath })) as ShortForm;
  if (!('clients' in written || 'resources' in written || 'tests' in written))
    throw yaml.error(1, '"resources" or "clients" is missing');
  const given = withReadyMadeRoles(withLongForm(written), path.dirname(file));
  const [first] = problemsOf(given, (role) => (isOneRole ? [] : ['roles', role]));
  const problem = shortFormProblem(written) ?? (first && asWritten(first, written));
  if (problem !== undefined) throw yaml.error(yaml.lineOf(problem.path), problem.message);
  const { clients, install, roles = {}, ...rest } = given;
  // A schema has no placeholders.
  const nodes = [rest, ...Object.values(roles).map((role) => (isReadyMade(role) ? role.config : role))];
  const from = install?.from ?? (placeholdersIn(nodes).some(({ name }) => name === 'dir') ? '.' : undefined);
  const unset = placeholdersIn(nodes).find(
    ({ name }) => name.startsWith('env.') && !(name.slice(4) in process.env),
  );
  if (unset !== undefined)
    throw new BadInputError(
      'bad-target-file',
      `${shown} needs the environment variable ${unset.name.slice(4)}, which is not set`,
    );
  const description = {
    name: path.basename(file),
    ...withInheritedDirectory(given),
    clients: withProgramsIn(path.dirname(file), clients),
    ...(from !== undefined && { install: { ...install, from: path.resolve(path.dirname(file), from) } }),
  };
  const target = targetFrom(description, READY_MADE);
  const ofCluster = serverClusterProblem(target, []);
  if (ofCluster !== undefined) throw yaml.error(yaml.lineOf(ofCluster.path), ofCluster.message);
  return target;
}

/** `workingDirectory` beside `roles` is the default of each role that has a command of its own. */
function withInheritedDirectory(given: TargetDescription): TargetDescription {
  const { workingDirectory, ...rest } = given;
  if (workingDirectory === undefined || given.roles === undefined) return given;
  const roles = Object.entries(given.roles).map(([name, role]) => [
    name,
    isReadyMade(role) ? role : { workingDirectory, ...role },
  ]);
  return { ...rest, roles: Object.fromEntries(roles) };
}

/** `use` at the top stands for one role with that name. */
function withReadyMadeRoles(given: object, directory: string): TargetDescription {
  if (isReadyMade(given)) {
    const part = (isOfRole: boolean) =>
      Object.fromEntries(Object.entries(given).filter(([name]) => name in READY_MADE_FIELDS === isOfRole));
    return withReadyMadeRoles({ ...part(false), roles: { [given.use]: part(true) } }, directory);
  }
  const description = given as TargetDescription;
  if (description.roles === undefined) return description;
  const roles = Object.entries(description.roles).map(([name, role]) => [
    name,
    isReadyMade(role) ? withAbsolutePaths(role, directory) : role,
  ]);
  return { ...description, roles: Object.fromEntries(roles) };
}

function* problemsOf(given: TargetDescription, pathOf: (role: string) => Path): Generator<Problem, void> {
  const { roles, lists = {}, settings = {}, clients } = given;
  const wrongRole = roleProblem(given);
  if (wrongRole !== undefined) return yield { path: ['roles'], message: wrongRole };
  const tooMany = countProblem(given, pathOf);
  if (tooMany !== undefined) return yield tooMany;
  const ids =
    roles === undefined
      ? nodeIds(given.count ?? 1)
      : Object.entries(roles).flatMap(([role, { count = 1 }]) => [
          role,
          ...nodeIds(count).map((id) => `${role}-${id.slice(1)}`),
        ]);
  const known = [
    ...NODE_PLACEHOLDERS,
    'dir',
    ...ids.flatMap((id) => [`${id}.host`, `${id}.port`]),
    ...ids.flatMap((id) => (isReadyMade(roles?.[id] ?? roles?.[id.replace(/-\d+$/, '')]) ? `${id}.url` : [])),
    ...Object.keys(settings).map((name) => `settings.${name}`),
  ];
  for (const [name, { each, role }] of Object.entries(lists)) {
    yield* placeholderProblems(each, known, ['lists', name]);
    if (role !== undefined && roles?.[role] === undefined)
      yield { path: ['lists', name, 'role'], message: unknownName('role', role, Object.keys(roles ?? {})) };
  }
  const ofNode = [...known, 'data', ...Object.keys(lists), ...(given.versions ? ['version'] : [])];
  yield* startProblems(given, ofNode);
  const all = [...ofNode, ...Object.keys(given.starts ?? {})];
  yield* testsProblems(given, [...known, ...Object.keys(lists)]);
  if (roles === undefined) yield* nodeProblems(given as NodeDescription, all, []);
  else yield* directoryProblems(given.workingDirectory, all, []);
  for (const [name, role] of Object.entries(roles ?? {}))
    yield* isReadyMade(role)
      ? readyMadeProblems(role, all, pathOf(name))
      : nodeProblems(role, all, pathOf(name));
  const outlines = Object.entries(roles ?? {}).map(([name, role]) => [
    name,
    isReadyMade(role) ? { ports: readyMadePorts(role) } : role,
  ]);
  const outline = { ...given, ...(roles && { roles: Object.fromEntries(outlines) }) };
  const problem = clientsProblem(clients, surroundingsOf(outline));
  if (problem !== undefined) yield problem;
}

function* startProblems(
  { starts = {}, versions, lists = {} }: TargetDescription,
  known: readonly string[],
): Generator<Problem, void> {
  const problem = (message: string, ...at: Path): Problem => ({ path: at, message });
  if (versions !== undefined && (versions.length === 0 || new Set(versions).size < versions.length))
    yield problem('versions must be a list of different names, oldest first', 'versions');
  if (versions !== undefined && 'version' in lists)
    yield problem('lists.version hides the placeholder of versions; rename the list', 'lists', 'version');
  for (const [name, values] of Object.entries(starts)) {
    if (known.includes(name))
      yield problem(`starts.${name} has the name of another placeholder; rename it`, 'starts', name);
    yield* placeholderProblems(values, known, ['starts', name]);
  }
}

/** If the target has too many nodes, the problem names the largest `count`. */
function countProblem(given: TargetDescription, pathOf: (role: string) => Path): Problem | undefined {
  const counts =
    given.roles === undefined
      ? [{ at: [], count: given.count ?? 1 }]
      : Object.entries(given.roles).map(([role, { count = 1 }]) => ({ at: pathOf(role), count }));
  const total = counts.reduce((sum, { count }) => sum + count, 0);
  const { max } = SCENARIO_RANGES.nodes;
  if (total <= max) return undefined;
  const field = [...counts.sort((a, b) => b.count - a.count)[0]!.at, 'count'];
  return {
    path: field,
    message: `${dottedPath(field)} gives the target ${total} nodes; the limit is ${max}`,
  };
}

function* testsProblems(
  { tests, roles = {}, clientRole }: TargetDescription,
  known: readonly string[],
): Generator<Problem, void> {
  if (tests === undefined) return;
  const problem = (message: string): Problem => ({ path: ['tests'], message });
  yield* placeholderProblems(tests, known, ['tests']);
  if (typeof tests === 'string' && wordsOf(tests).some((word) => SHELL_OPERATOR.test(word)))
    yield problem("tests is not run by a shell; for its operators, write [sh, -c, '…']");
  const names = placeholdersIn(tests).map(({ name }) => name);
  // Without an address, the tests would reach whatever the developer runs on localhost.
  if (names.every((name) => /^(env\.|settings\.|(dir|id|index)$)|(^|\.)port$/.test(name)))
    yield problem('tests must be given the address of a node, as in "URL=http://{host}:{port} npm test"');
  const serving = Object.values(roles).filter((role) => isReadyMade(role) || role.ports?.length);
  if (
    serving.length > 1 &&
    clientRole === undefined &&
    names.some((name) => NODE_PLACEHOLDERS.includes(name))
  )
    yield problem('several roles have ports, so tests needs "clientRole", or placeholders like {ROLE.host}');
}

function* nodeProblems(node: NodeDescription, known: readonly string[], at: Path): Generator<Problem, void> {
  const { run, beside = [], prepare = [], files = {}, environment, ready, ports = [] } = node;
  const problemAt = (field: string, predicate: string): Problem => ({
    path: [...at, field],
    message: `${dottedPath([...at, field])} ${predicate}`,
  });
  const usable = ports.length > 0 ? known : known.filter((name) => name !== 'port');
  for (const [field, data] of Object.entries({ run, beside, prepare, files, environment, ready }))
    yield* placeholderProblems(data, usable, [...at, field]);
  for (const [field, lines] of Object.entries({ run: [run], beside, prepare }))
    if (
      lines.some(
        (line) => typeof line === 'string' && wordsOf(line).some((word) => SHELL_OPERATOR.test(word)),
      )
    )
      yield problemAt(field, "is not run by a shell; for its operators, write [sh, -c, '…']");
  yield* directoryProblems(node.workingDirectory, usable, at);
  const outside = Object.keys(files).find((name) => path.join('.', name).split(path.sep)[0] === '..');
  if (outside !== undefined)
    yield problemAt('files', `must stay inside the data directory, and "${outside}" does not`);
  if (ready !== undefined && ports.length === 0) yield problemAt('ready', 'needs "ports"');
}

/** A reader could take a relative path to start at the target file, or at the data directory. */
function* directoryProblems(
  directory: string | undefined,
  known: readonly string[],
  at: Path,
): Generator<Problem, void> {
  if (directory === undefined) return;
  const field = [...at, 'workingDirectory'];
  yield* placeholderProblems(directory, known, field);
  if (/^(\/|\{(dir|data|settings\..+|env\..+)\})/.test(directory)) return;
  const example = directory === '.' ? '{dir}' : `{dir}/${directory}`;
  yield {
    path: field,
    message: `${dottedPath(field)} must start with {dir}, {data} or /, as in '${example}'`,
  };
}
