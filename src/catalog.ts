/**
 * Discovers plug-ins by directory: `NAME.ts` or `NAME/index.ts`, whose default export has `name: "NAME"`. To
 * add a target, workload, nemesis, checker, report, deployment or bug, add a file.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as Compose from './catalog/compose.ts';
import type * as Manifests from './catalog/manifests.ts';
import {
  type InputSource,
  isEmptyFile,
  isManifestsDirectory,
  isManifestsFile,
  isManifestsTargetFile,
  STANDARD_INPUT,
} from './catalog/manifests-files.ts';
import { importOwn, importUser } from './catalog/module.ts';
import { currentPath } from './catalog/moved-paths.ts';
import { shapeProblem } from './catalog/shape.ts';
import { checkedCheckerPlugin, checkedWorkload } from './catalog/workload.ts';
import { topLevelFields } from './catalog/yaml-file.ts';
import { filesIn, isDataFile, isYamlFile } from './core/compose-files.ts';
import { assert, BadInputError } from './core/errors.ts';
import type { Nemesis } from './core/faults/nemesis.ts';
import { maelstromCommandOf } from './core/maelstrom-command.ts';
import { unknownName } from './core/nearest.ts';
import type { Scenario } from './core/scenario.ts';
import type { CheckerPlugin } from './core/verdict/checker.ts';
import type { Workload } from './core/workload.ts';
import type { Deployment } from './deployments/deployment.ts';
import { type LoadedTarget, withKind } from './target/kinds.ts';
import type { LoadedComposeTarget, LoadedManifestsTarget, ServerTarget } from './target/server-target.ts';
import type { Bug, Target } from './target/target.ts';
import type { ReportPlugin } from './views/report.ts';
import type { SitePlugin } from './views/site.ts';

/** The directory that holds `workloads`, `targets` and so on: the checkout, or `dist` once compiled. */
const ROOT = fileURLToPath(new URL('..', import.meta.url));
const EXTENSION = path.extname(fileURLToPath(import.meta.url));

interface Kinds {
  target: LoadedTarget<'env'>;
  server: LoadedTarget<'server'>;
  workload: Workload;
  nemesis: Nemesis;
  checker: CheckerPlugin;
  report: ReportPlugin;
  site: SitePlugin;
  deployment: Deployment;
  bug: Bug;
}
type Kind = keyof Kinds;

const DIRECTORIES: Readonly<Record<Exclude<Kind, 'bug'>, string>> = {
  target: 'targets',
  server: 'targets/external',
  workload: 'workloads',
  nemesis: 'nemeses',
  checker: 'checkers',
  report: 'reports',
  site: 'reports/sites',
  deployment: 'src/deployments',
};
/** Files in a plug-in directory that are not plug-ins. */
const NOT_PLUGINS = new Set(['deployment']);

/** A plug-in with the file that it came from. */
export interface Found<T> {
  readonly plugin: T;
  readonly file: string;
}

function entries(folder: string): Map<string, string> {
  const found = new Map<string, string>();
  if (!existsSync(folder)) return found;
  for (const entry of readdirSync(folder, { withFileTypes: true }).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  )) {
    const name = entry.isDirectory() ? entry.name : path.basename(entry.name, EXTENSION);
    const file = path.join(folder, entry.name, ...(entry.isDirectory() ? [`index${EXTENSION}`] : []));
    const isCode = entry.isDirectory() ? existsSync(file) : entry.name === name + EXTENSION;
    if (isCode && !name.endsWith('.test') && !NOT_PLUGINS.has(name)) found.set(name, file);
  }
  return found;
}

function nameInPackage(file: string): string {
  return file.slice(ROOT.length).replaceAll(path.sep, '/');
}

/** A directory with an index is a module. */
function isProjectDirectory(file: string): boolean {
  if (!existsSync(file) || !statSync(file).isDirectory()) return false;
  const names = readdirSync(file);
  return (
    names.some((name) => /compose.*\.ya?ml$/.test(name)) || !names.some((name) => name.startsWith('index.'))
  );
}

/** A YAML file is a Compose file, unless it has the fields of a target and none of a Compose project. */
async function isTargetFile(file: string): Promise<boolean> {
  if (!isYamlFile(file) || statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return false;
  const fields = await topLevelFields(file);
  const has = (...names: string[]): boolean => names.some((name) => fields.includes(name));
  return has('run', 'use', 'roles', 'clients', 'ports') && !has('services', 'include');
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** A target gets its kind; other plug-ins are used as they are. */
async function loaded<K extends Kind>(kind: K, plugin: unknown): Promise<Kinds[K]> {
  if (kind === 'target') return withKind('env', plugin as Target) as Kinds[K];
  if (kind !== 'server') return plugin as Kinds[K];
  // The described clients take long to load, and only servers have them.
  const { resolveTarget } = await import('./clients/resolve-target.ts');
  return withKind('server', resolveTarget(plugin as ServerTarget)) as Kinds[K];
}

/** Whether a plug-in's name is the path of a user's module. */
export function isPath(name: string): boolean {
  return name.startsWith('.') || name.includes('/') || /\.[cm]?[jt]s$/.test(name) || isDataFile(name);
}

export class Catalog {
  readonly #results = new Map<string, Promise<unknown>>();
  readonly #userModules = new Map<string, Promise<Record<string, unknown>>>();
  /**
   * Cached directory listings. A run looks up about ten parts, which would take as long as a short run
   * itself.
   */
  readonly #folders = new Map<string, Map<string, string>>();
  readonly #kinds = new Map<Kind, Promise<unknown[]>>();
  readonly #checkers: readonly CheckerPlugin[];
  readonly #stdin: InputSource | undefined;

  /**
   * `checkers`: bundled ones that are loaded already, and are not imported again. `stdin` is opened only for
   * manifests that are piped in.
   */
  constructor(checkers: readonly CheckerPlugin[] = [], stdin?: InputSource) {
    this.#stdin = stdin;
    this.#checkers = checkers;
  }

  /** Names of a kind, sorted. */
  names(kind: Exclude<Kind, 'bug'>): string[] {
    return [...this.#entries(path.join(ROOT, DIRECTORIES[kind])).keys()];
  }

  /** The files of all bundled plug-ins and planted bugs, relative to the package. Imports none of them. */
  files(): string[] {
    const filesIn = (directory: string) => [...this.#entries(directory).values()];
    const plugins = Object.values(DIRECTORIES).flatMap((directory) => filesIn(path.join(ROOT, directory)));
    const bugs = plugins.flatMap((file) => filesIn(path.join(path.dirname(file), 'bugs')));
    return [...plugins, ...bugs].map(nameInPackage);
  }

  /** Finds a plug-in by name or by module path. Throws `BadInputError` with the nearest known name. */
  async find<K extends Exclude<Kind, 'bug'>>(kind: K, name: string): Promise<Found<Kinds[K]>> {
    if (isPath(name)) return this.#fromPath(kind, path.resolve(name));
    const known = this.#entries(path.join(ROOT, DIRECTORIES[kind]));
    const file = known.get(name);
    if (file === undefined)
      throw new BadInputError('unknown-name', unknownName(kind, name, [...known.keys()]));
    const preloaded = kind === 'checker' ? this.#checkers.find((each) => each.name === name) : undefined;
    const plugin = (preloaded ?? (await importOwn(file)).default) as { name: string } | undefined;
    assert(plugin?.name === name, `the default export of ${file} must have the name "${name}"`);
    return { plugin: await loaded(kind, plugin), file };
  }

  /** Finds a bundled target, a bundled external server, or a user's target. */
  async target(name: string): Promise<Found<LoadedTarget>> {
    const command = maelstromCommandOf(name);
    if (command !== undefined) {
      const { loadMaelstromTarget } = await import('./catalog/maelstrom.ts');
      const plugin = withKind('maelstrom', await loadMaelstromTarget(name, command));
      return { plugin, file: path.resolve(command.program) };
    }
    if (name === STANDARD_INPUT)
      return this.#manifests([name], (each) => each.loadManifests([name], this.#stdin));
    if (isPath(name)) {
      const files = filesIn(name).map((each) => currentPath(path.resolve(each)));
      const file = files[0]!;
      if (files.every(isEmptyFile)) {
        const message = `${name} is empty; it needs Kubernetes manifests, Compose services or the fields of a target`;
        throw new BadInputError('bad-target-file', message);
      }
      if (files.length === 1 && isYamlFile(file) && isManifestsTargetFile(file))
        return this.#manifests(files, (each) => each.loadManifestsFile(file, this.#stdin));
      if (isProjectDirectory(file) ? isManifestsDirectory(file) : files.some(isManifestsFile))
        return this.#manifests(files, (each) => each.loadManifests(files, this.#stdin));
      if (files.length === 1 && (await isTargetFile(file))) {
        const load = async () => (await import('./catalog/target-file.ts')).loadTargetFile(file);
        return { plugin: withKind('server', await this.once(file, load)), file };
      }
      if (isYamlFile(file) || isProjectDirectory(file))
        return this.#compose(files, (compose) => compose.loadComposeFiles(files));
      const plugin = existsSync(file) ? (await this.#imported(file)).default : undefined;
      if (isObject(plugin) && 'compose' in plugin)
        return this.#compose(files, (compose) => compose.loadComposeModule(plugin, file));
      if (isObject(plugin) && 'manifests' in plugin)
        return this.#manifests(files, (each) => each.loadManifestsModule(plugin, file, this.#stdin));
      return this.#fromPath(
        isObject(plugin) && ['command', 'roles', 'ports'].some((field) => field in plugin)
          ? 'server'
          : 'target',
        file,
      );
    }
    const [targets, servers] = [this.names('target'), this.names('server')];
    if (servers.includes(name)) return this.find('server', name);
    if (targets.includes(name)) return this.find('target', name);
    const message =
      existsSync(name) && statSync(name).isDirectory()
        ? `unknown target "${name}"; to name the directory, write ./${name}`
        : unknownName('target', name, [...targets, ...servers]);
    throw new BadInputError('unknown-name', message);
  }

  /** The workload of a scenario: bundled, in a file of its own, or defined by the target. */
  async workload(scenario: Pick<Scenario, 'target' | 'workload' | 'isWorkloadInTarget'>): Promise<Workload> {
    if (scenario.isWorkloadInTarget !== true) return (await this.find('workload', scenario.workload)).plugin;
    const { plugin: target, file } = await this.#withWorkloads(scenario.target);
    const own = target.workloads ?? [];
    const workload = own.find(({ name }) => name === scenario.workload);
    if (workload !== undefined) return checkedWorkload(workload, file);
    const known = own.map(({ name }) => name);
    throw new BadInputError('unknown-name', unknownName(`workload in ${file}`, scenario.workload, known));
  }

  /** A stored run is checked without its manifests, which may have come from standard input. */
  async #withWorkloads(name: string): Promise<Found<Pick<Target, 'workloads'>>> {
    const file = path.resolve(name);
    const isModule = /\.[cm]?[jt]s$/.test(name) && maelstromCommandOf(name) === undefined && existsSync(file);
    const plugin = isModule ? (await this.#imported(file)).default : undefined;
    return isObject(plugin) && 'manifests' in plugin ? { plugin: plugin as object, file } : this.target(name);
  }

  /** Does costly work on a plug-in once for all runs that use this catalog. */
  once<T>(key: string, work: () => Promise<T>): Promise<T> {
    const result = this.#results.get(key) ?? work();
    this.#results.set(key, result);
    return result as Promise<T>;
  }

  /** Loading a Compose target runs Compose, so it is done once. */
  async #compose(
    files: readonly string[],
    load: (compose: typeof Compose) => Promise<LoadedComposeTarget>,
  ): Promise<Found<LoadedTarget<'compose'>>> {
    const target = this.once(JSON.stringify(files), () => import('./catalog/compose.ts').then(load));
    return { plugin: withKind('compose', await target), file: files[0]! };
  }

  async #manifests(
    files: readonly string[],
    load: (manifests: typeof Manifests) => Promise<LoadedManifestsTarget>,
  ): Promise<Found<LoadedTarget<'manifests'>>> {
    const target = this.once(JSON.stringify(files), () => import('./catalog/manifests.ts').then(load));
    return { plugin: withKind('manifests', await target), file: path.resolve(files[0]!) };
  }

  async all<K extends Exclude<Kind, 'bug'>>(kind: K): Promise<Kinds[K][]> {
    const load = async (name: string) => (await this.find(kind, name)).plugin;
    const all = this.#kinds.get(kind) ?? Promise.all(this.names(kind).map(load));
    this.#kinds.set(kind, all);
    return [...((await all) as Kinds[K][])];
  }

  async #fromPath<K extends Kind>(kind: K, file: string): Promise<Found<Kinds[K]>> {
    if (!existsSync(file))
      throw new BadInputError('no-such-file', `there is no file ${file} to load the ${kind} from`);
    const plugin = (await this.#imported(file)).default;
    const problem = shapeProblem(kind, plugin);
    if (problem !== undefined) throw new BadInputError('module-failed', `the module ${file}: ${problem}`);
    if (kind === 'server') {
      const { checkedServer } = await import('./catalog/server.ts');
      return { plugin: await loaded(kind, checkedServer(plugin as ServerTarget, file)), file };
    }
    if (kind === 'checker')
      return { plugin: checkedCheckerPlugin(plugin as Kinds['checker']) as Kinds[K], file };
    if (kind === 'workload') return { plugin: checkedWorkload(plugin as Workload, file) as Kinds[K], file };
    return { plugin: await loaded(kind, plugin), file };
  }

  #entries(folder: string): Map<string, string> {
    const known = this.#folders.get(folder) ?? entries(folder);
    this.#folders.set(folder, known);
    return known;
  }

  /** A user's module is compiled and imported once per catalog. */
  #imported(file: string): Promise<Record<string, unknown>> {
    const known = this.#userModules.get(file) ?? importUser(file);
    this.#userModules.set(file, known);
    return known;
  }

  /** Names of a target's deliberate bugs. */
  bugNames(target: Found<LoadedTarget>): string[] {
    return [...this.#entries(this.#bugDirectory(target)).keys()];
  }

  async findBug(target: Found<LoadedTarget>, name: string): Promise<Found<Bug>> {
    if (isPath(name)) return this.#fromPath('bug', path.resolve(name));
    const known = this.#entries(this.#bugDirectory(target));
    const file = known.get(name);
    if (file === undefined) {
      const all = await Promise.all([...known.keys()].map((each) => this.findBug(target, each)));
      const renamed = all.find(({ plugin }) => plugin.formerName === name);
      if (renamed !== undefined) return renamed;
      throw new BadInputError(
        'unknown-name',
        unknownName(`bug of ${target.plugin.name}`, name, [...known.keys()]),
      );
    }
    const plugin = (await importOwn(file)).default as Bug | undefined;
    assert(plugin?.name === name, `the default export of ${file} must have the name "${name}"`);
    return { plugin, file };
  }

  #bugDirectory(target: Found<LoadedTarget>): string {
    return path.join(path.dirname(target.file), 'bugs');
  }
}
