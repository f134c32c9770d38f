/**
 * Digests of what a suite tests and of the code under test. `--resume` and `merge` combine results only if
 * both are equal: a commit identifies neither a dirty tree nor a project outside git.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Catalog } from '../../catalog.ts';
import { filesIn } from '../../core/compose-files.ts';
import { FILES } from '../../store/run-directory.ts';
import { isPluginName, modulesOf } from '../../store/scenario-modules.ts';
import type { Acknowledgement } from './known.ts';
import { holdsSuite } from './suite-store.ts';
import { type Cell, inputOf } from './unit.ts';

export interface Fingerprint {
  /** The options of every cell, the budget, and the acknowledged failures. */
  readonly tests: string;
  readonly code: string;
  /**
   * Like `code`, but without the bundled targets, which change with every release of faultline. It is null if
   * the suite runs no file of the user. Releases up to 0.4.0 did not store it.
   */
  readonly userCode?: string | null;
}

/** Of the files that git does not track, only these count; results and logs land among them. */
const SOURCES = [
  /\.([cm]?[jt]sx?|py|go|rs|rb|java|kt|clj|exs?|erl|cs|php|c|cc|cpp|h|hpp|zig|sh|sql|conf|ini|toml|lock)$/,
  /^(Dockerfile.*|package(-lock)?\.json|pnpm-lock\.yaml|go\.(mod|sum)|.*compose.*\.ya?ml)$/,
];
/** Bounds the search of a project outside git, which may turn out to be a home directory. */
const DIRECTORIES_MAX = 5000;
const DIGEST_CHARS = 16;

interface Tests {
  readonly cells: readonly Cell[];
  readonly budgetS: number | null;
  readonly acknowledged: readonly Acknowledgement[];
}

export async function fingerprintOf(
  { cells, budgetS, acknowledged }: Tests,
  catalog: Catalog,
): Promise<Fingerprint> {
  const files = new Set<string>();
  const bundled = new Set<string>();
  const manifests = new Set<string>();
  for (const { target, ...rest } of cells.map(inputOf)) {
    const { file, plugin } = await catalog.target(target);
    files.add(file);
    if (isPluginName(target)) bundled.add(file);
    if (plugin.kind === 'manifests') manifests.add(plugin.digest);
    for (const name of [...filesIn(target).slice(1), ...modulesOf(rest)]) files.add(path.resolve(name));
  }
  const code = await codeDigest(files, manifests);
  const userFiles = files.difference(bundled);
  const tests = digest(JSON.stringify([budgetS, cells.map(({ work }) => work), ...acknowledged]));
  if (userFiles.size === 0) return { tests, code, userCode: null };
  return { tests, code, userCode: bundled.size === 0 ? code : await codeDigest(userFiles, manifests) };
}

async function codeDigest(files: ReadonlySet<string>, manifests: ReadonlySet<string>): Promise<string> {
  const projects = new Set([...files].map(projectOf));
  return digest(
    [[...files].map(fileDigest), ...manifests, await Promise.all([...projects].map(projectDigest))].join(),
  );
}

/** The directory of the nearest package or repository, or else that of the file. */
function projectOf(file: string): string {
  for (let dir = path.dirname(file); dir !== path.dirname(dir); dir = path.dirname(dir))
    if (['package.json', '.git'].some((name) => existsSync(path.join(dir, name)))) return dir;
  return path.dirname(file);
}

/** Independent of where the project lies, so that machines agree. */
async function projectDigest(root: string): Promise<string> {
  const list = async (...args: readonly string[]) => {
    // Not execa: it takes over signals, after which SIGXFSZ kills the process instead of failing a write.
    const stdout = await new Promise<string>((resolve) => {
      const options = { cwd: root, maxBuffer: Infinity };
      execFile('git', ['ls-files', '-z', ...args], options, (_, text) => resolve(text));
    });
    return stdout.split('\0').filter((line) => line !== '');
  };
  const index = await list('--stage');
  const names =
    index.length === 0
      ? sourcesIn(root)
      : [
          ...(await list('--modified')),
          ...untrackedSources(root, await list('--others', '--exclude-standard')),
        ];
  return digest(JSON.stringify([index, names.map((name) => [name, fileDigest(path.join(root, name))])]));
}

function untrackedSources(root: string, names: readonly string[]): string[] {
  const isCode = (dir: string): boolean =>
    dir === '.' || (holdsCode(path.join(root, dir)) && isCode(path.dirname(dir)));
  return names.filter((name) => isSource(name) && isCode(path.dirname(name)));
}

function isSource(file: string): boolean {
  return SOURCES.some((pattern) => pattern.test(path.basename(file)));
}

function sourcesIn(root: string): string[] {
  const sources: string[] = [];
  const dirs = ['.'];
  for (let i = 0; i < Math.min(dirs.length, DIRECTORIES_MAX); i++) {
    for (const entry of entriesOf(path.join(root, dirs[i]!))) {
      const name = path.posix.join(dirs[i]!, entry.name);
      if (!entry.isDirectory()) {
        if (isSource(name)) sources.push(name);
      } else if (holdsCode(path.join(root, name))) dirs.push(name);
    }
  }
  return sources;
}

function entriesOf(dir: string) {
  try {
    return readdirSync(dir, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    // The code under test cannot read it either.
    return [];
  }
}

/** Lock files stand for the dependencies, and stored runs contain copies of modules. */
function holdsCode(dir: string): boolean {
  if (/^(\.|node_modules$)/.test(path.basename(dir))) return false;
  return !holdsSuite(dir) && !existsSync(path.join(dir, FILES.scenario));
}

function fileDigest(file: string): string {
  try {
    return statSync(file).isFile() ? digest(readFileSync(file)) : 'no file';
  } catch {
    return 'unreadable';
  }
}

function digest(data: string | Uint8Array): string {
  return createHash('sha256').update(data).digest('hex').slice(0, DIGEST_CHARS);
}
