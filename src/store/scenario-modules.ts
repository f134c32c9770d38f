/**
 * Decides which of a user's modules a stored scenario may load. Loading a module executes it, and a stored
 * scenario may come from anywhere, so it can only refer to code that the user already has: a file in the
 * current project that is not itself part of stored results, or a file given on the command line.
 */

import { existsSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { COMPOSE_FILE_SEPARATOR, filesIn } from '../core/compose-files.ts';
import { BadInputError } from '../core/errors.ts';
import { quoted } from '../core/escaping/shell-word.ts';
import { maelstromCommandOf, maelstromTargetName } from '../core/maelstrom-command.ts';
import type { Scenario } from '../core/scenario.ts';
import { isWithin } from './contained-file.ts';
import { FILES, RUNS_DIR } from './run-directory.ts';

/** The fields of a scenario that can name a file. */
export const MODULE_FIELDS = ['target', 'workload', 'extraCheckers', 'nemeses', 'bug', 'on'] as const;
export type ModuleField = (typeof MODULE_FIELDS)[number];

/** The nemesis option that names another faultline, whose code the deployment runs. */
const INSTALLATION = 'upgrade.installation';

export interface ModuleRequest {
  /** The run directory or reproduction file that holds the scenario. */
  readonly origin: string;
  /** The fields whose modules the caller is going to load. Default: all. */
  readonly fields?: readonly ModuleField[];
  /** Files that the user gave (`--module`). Each replaces the stored module with the same file name. */
  readonly given?: readonly string[];
  readonly cwd?: string;
}

export interface Authorized {
  /** The scenario, with the paths in the requested fields valid from the working directory. */
  readonly scenario: Scenario;
  /** One line per module that will be loaded, for the user. */
  readonly notes: readonly string[];
}

/** Whether the name identifies a plug-in rather than a file. */
export function isPluginName(name: string): boolean {
  if (maelstromCommandOf(name) !== undefined) return false;
  return !/^\.|[/\\]|\.([cm]?[jt]sx?|ya?ml|json)$/i.test(name);
}

/** The files that a scenario names. */
export function modulesOf(scenario: Partial<Pick<Scenario, ModuleField>>): string[] {
  return MODULE_FIELDS.flatMap((field) => scenario[field] ?? [])
    .flatMap(filesIn)
    .filter((name) => !isPluginName(name));
}

/** The files and directories from which a run of the scenario executes code. */
export function codeRunBy(scenario: Partial<Pick<Scenario, ModuleField | 'nemesisOptions'>>): string[] {
  const installation = scenario.nemesisOptions?.[INSTALLATION];
  return [...modulesOf(scenario), ...(installation === undefined ? [] : [String(installation)])];
}

/**
 * Throws `BadInputError` (`untrusted-module`, `no-such-file`) unless every requested module may be loaded.
 */
export function authorizeModules(scenario: Scenario, request: ModuleRequest): Authorized {
  const { origin, fields = MODULE_FIELDS, given = [], cwd = process.cwd() } = request;
  const replacements = matchGiven(scenario, given, origin);
  const needed = new Set(fields);
  // The workloads of a Maelstrom target are bundled.
  const hasOwnWorkload = scenario.isWorkloadInTarget && maelstromCommandOf(scenario.target) === undefined;
  if (needed.has('workload')) needed.add('extraCheckers');
  if (needed.has('workload') && hasOwnWorkload) needed.add('target');
  const notes: string[] = [];
  const authorize = (field: ModuleField, name: string): string =>
    !needed.has(field) || isPluginName(name) ? name : authorizeFile(ROLES[field], name);
  const authorizeFile = (role: string, name: string): string => {
    const replacement = replacements.get(name);
    const lookup = { name, role, origin, cwd };
    const source = replacement === undefined ? 'the current project' : 'the command line';
    const isNode = role === ROLES.target && maelstromCommandOf(name) !== undefined;
    const usable = (isNode ? usableNode : usableFile)(lookup, replacement);
    notes.push(`loading the ${role} ${quoted(usable)} from ${source}`);
    return usable;
  };
  const { extraCheckers, nemesisOptions } = scenario;
  const installation = needed.has('on') ? nemesisOptions?.[INSTALLATION] : undefined;
  return {
    scenario: {
      ...scenario,
      target: filesIn(scenario.target)
        .map((name) => authorize('target', name))
        .join(COMPOSE_FILE_SEPARATOR),
      workload: authorize('workload', scenario.workload),
      nemeses: scenario.nemeses.map((name) => authorize('nemeses', name)),
      bug: scenario.bug === null ? null : authorize('bug', scenario.bug),
      on: authorize('on', scenario.on),
      ...(extraCheckers && { extraCheckers: extraCheckers.map((name) => authorize('extraCheckers', name)) }),
      ...(installation !== undefined && {
        nemesisOptions: {
          ...nemesisOptions,
          [INSTALLATION]: authorizeFile('installation', `${installation}`),
        },
      }),
    },
    notes,
  };
}

/**
 * The scenario for a file that is kept in the project. Each path becomes relative to the nearest directory
 * that contains both, where `authorizeModules` finds it in any checkout.
 */
export function portable(scenario: Scenario, file: string): Scenario {
  const relocated = (name: string): string => {
    if (isPluginName(name)) return name;
    const node = maelstromCommandOf(name);
    if (node !== undefined) return maelstromTargetName({ ...node, program: relocated(node.program) });
    const module = path.resolve(name);
    const base = ancestors(path.resolve(file)).find((dir) => isWithin(dir, module));
    return base === undefined ? name : relativeTo(base, module).split(path.sep).join('/');
  };
  return {
    ...scenario,
    target: filesIn(scenario.target).map(relocated).join(COMPOSE_FILE_SEPARATOR),
    workload: relocated(scenario.workload),
    ...(scenario.extraCheckers && { extraCheckers: scenario.extraCheckers.map(relocated) }),
    nemeses: scenario.nemeses.map(relocated),
    bug: scenario.bug === null ? null : relocated(scenario.bug),
  };
}

const ROLES: Readonly<Record<ModuleField, string>> = {
  target: 'target',
  workload: 'workload',
  extraCheckers: 'checker',
  nemeses: 'nemesis',
  bug: 'bug',
  on: 'deployment',
};

/**
 * Given files by the stored name that they replace. A file whose name matches nothing replaces the target.
 */
function matchGiven(scenario: Scenario, given: readonly string[], origin: string): Map<string, string> {
  const stored = codeRunBy(scenario);
  const replacements = new Map<string, string>();
  for (const file of given) {
    const [best] = stored
      .filter((name) => !replacements.has(name) && (commonSuffix(name, file) > 0 || name === scenario.target))
      .sort((a, b) => commonSuffix(b, file) - commonSuffix(a, file));
    if (best === undefined) {
      const named = stored.length === 0 ? 'no module' : stored.map(quoted).join(', ');
      throw new BadInputError('bad-option', `--module ${file} replaces nothing: ${origin} names ${named}`);
    }
    replacements.set(best, file);
  }
  return replacements;
}

/** How many trailing path segments two paths share. */
function commonSuffix(a: string, b: string): number {
  const [first, second] = [a, b].map((each) => path.normalize(each).split(path.sep).reverse());
  const differing = first!.findIndex((segment, i) => segment !== second![i]);
  return differing < 0 ? first!.length : differing;
}

interface Lookup {
  readonly name: string;
  readonly role: string;
  readonly origin: string;
  readonly cwd: string;
}

function usableFile(lookup: Lookup, replacement: string | undefined): string {
  const { name, cwd } = lookup;
  const file = replacement ?? findInProject(lookup);
  return path.resolve(cwd, file) === path.resolve(cwd, name) ? name : relativeTo(cwd, file);
}

/** Arguments can make a trusted program do anything, so only the user may supply them. */
function usableNode(lookup: Lookup, replacement: string | undefined): string {
  if (replacement !== undefined && maelstromCommandOf(replacement) !== undefined) return replacement;
  const { program, args } = maelstromCommandOf(lookup.name)!;
  if (args.length > 0)
    throw new BadInputError(
      'untrusted-module',
      `${lookup.origin} names a program with arguments; if you trust them, add --module ${quoted(lookup.name)}`,
    );
  return maelstromTargetName({ program: usableFile({ ...lookup, name: program }, replacement), args });
}

/**
 * A relative path was relative to the working directory of the original run. That is usually the current one,
 * or else an ancestor of the run directory or of the current directory.
 */
function findInProject({ name, role, origin, cwd }: Lookup): string {
  const root = projectRoot(cwd);
  const bases = [cwd, ...ancestors(path.resolve(cwd, origin)), ...ancestors(cwd)];
  const found = bases.map((base) => path.resolve(base, name)).filter((file) => existsSync(file));
  const stored = realpathSync(path.resolve(cwd, origin));
  const why = (file: string) => whyUntrusted(realpathSync(file), root, stored);
  const allowed = found.find((file) => why(file) === undefined);
  if (allowed !== undefined) return allowed;
  const named = `${origin} names the ${role} ${quoted(name)}`;
  if (found[0] === undefined)
    throw new BadInputError(
      'no-such-file',
      `${named}, but there is no such file; give it with --module FILE`,
    );
  const remedy = `if you trust it, add --module ${quoted(relativeTo(cwd, found[0]))}`;
  throw new BadInputError('untrusted-module', `${named}, which ${why(found[0])}; ${remedy}`);
}

function whyUntrusted(file: string, root: string, origin: string): string | undefined {
  if (!isWithin(root, file)) return `is outside the current project (${root})`;
  const isData = (dir: string): boolean => dir === origin || (isWithin(root, dir) && holdsResults(dir));
  const data = [file, ...ancestors(file)].find(isData);
  return data === undefined ? undefined : `is inside ${data}, a directory of stored results`;
}

/** A run directory, a suite directory, or the default parent of such directories. */
export function holdsResults(dir: string): boolean {
  const has = (name: string) => existsSync(path.join(dir, name));
  if (has('suite.json') && has('results.jsonl')) return true;
  return (has(FILES.scenario) && has(FILES.history)) || path.basename(dir) === RUNS_DIR;
}

/**
 * The enclosing Git work tree, or else the nearest package, or else the working directory. A home directory
 * under version control is not a project: it contains the downloads.
 */
export function projectRoot(cwd: string): string {
  const here = realpathSync(cwd);
  const dirs = [here, ...ancestors(here)].filter((dir) => !isWithin(dir, homedir()));
  const nearestWith = (name: string) => dirs.find((dir) => existsSync(path.join(dir, name)));
  return nearestWith('.git') ?? nearestWith('package.json') ?? here;
}

/** Nearest first. */
export function ancestors(file: string): string[] {
  const parent = path.dirname(file);
  return parent === file ? [] : [parent, ...ancestors(parent)];
}

function relativeTo(cwd: string, file: string): string {
  const relative = path.relative(cwd, path.resolve(cwd, file));
  return relative.startsWith(`..${path.sep}`) ? relative : `./${relative}`;
}
