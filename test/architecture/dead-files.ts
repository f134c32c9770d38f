/**
 * Finds dead files. Every file must be reachable by imports from an entry point, or be named in another file.
 * Entry points are the CLI, the node host, operator commands, the SDK, tests, fuzzers, benchmarks, examples,
 * and the plug-ins that the catalog discovers. Workers and subprocesses are reached through `new
 * URL('./x.ts', import.meta.url)`.
 */
import { edgesFrom } from './imports.ts';
import type { Project, Source, Violation } from './project.ts';

const ENTRIES = [
  /^src\/(cli|api\/[^/]+|host|host\/(operate|gateway|standalone)|index)\.ts$/,
  /^(targets|workloads|nemeses|checkers|reports(\/sites)?|src\/deployments)\/([^/]+\.ts|[^/]+\/index\.ts)$/,
  /^targets\/external\/([^/]+\.ts|[^/]+\/index\.ts)$/,
  /^targets\/operator\/kubernetes\/(member|operator)-process\.ts$/,
  /^reports\/html\/anomalies\/[^/]+\.ts$/,
  /^targets\/[^/]+\/bugs\/([^/]+\.ts|[^/]+\/index\.ts)$/,
  /\.test\.ts$/,
  /^tools\/bench\/[^/]+\.ts$/,
  /^tools\/(docs|mutation|performance|plans)\/main\.ts$/,
  /^examples\/((npm|servers)\/)?[^/]+\/[^/]+\.ts$/,
  /^test\/fuzz\/main\.ts$/,
  /^(checkers\/.*|src\/protocols)\/testing\/[^/]+\.fuzz\.ts$/,
  /^vitest\.config\.ts$/,
  /^test\/setup\/[^/]+\.ts$/,
];
/** Code that is loaded by name: scripts, page scripts, and modules that a test passes to the CLI. */
const BY_TEXT = /\.mjs$|\/fixtures\/|^reports\/.*\.js$/;
/** Files that tools look for by name. */
const BY_NAME = [
  /^((README|CONTRIBUTING)\.md|LICENSE|package(-lock)?\.json|(tsconfig|biome)[^/]*\.json)$/,
  /^(\.[^/]+|\.github\/.*|suites\/regressions\/.*|docker\/cluster\/dashboards\/.*|\.ci\/run)$/,
  /^test\/fixtures\/regressions\//,
];

/** Test-only code belongs in `test` or in a `testing` directory; everything else is the product. */
export function testOnlyFiles(project: Project): Violation[] {
  const used = reachedFrom(project, (source) => !source.isTest);
  return [...reachedFrom(project, (source) => source.isTest)]
    .filter((source) => !source.isTest && !used.has(source) && !isDeclaration(source, project))
    .filter((source) => !BY_TEXT.test(source.path))
    .map((source) => ({
      file: source.path,
      line: 0,
      problem: 'is used by tests only',
      fix: 'Move it to a directory named testing beside it, or use it',
    }));
}

export function deadFiles(project: Project): Violation[] {
  const reached = reachedFrom(project, () => true);
  const code = project.code.filter(
    (source) =>
      !reached.has(source) &&
      !isDeclaration(source, project) &&
      !(BY_TEXT.test(source.path) && isNamed(source, project)),
  );
  // Vitest finds a snapshot by the name of its test.
  const snapshots = new Set(project.all.map(({ path }) => path.replace(/[^/]+$/, '__snapshots__/$&.snap')));
  const other = project.all.filter(
    (source) => !source.isCode && !snapshots.has(source.path) && !isNamed(source, project),
  );
  return [...code, ...other].map((source) => ({
    file: source.path,
    line: 0,
    problem: 'is used by nothing',
    fix: 'Delete it, or use it',
  }));
}

function reachedFrom(project: Project, isStart: (source: Source) => boolean): ReadonlySet<Source> {
  const entries = project.code.filter(({ path }) => ENTRIES.some((entry) => entry.test(path)));
  const reached = new Set(entries.filter(isStart));
  for (const source of reached) for (const { to } of edgesFrom(source, project)) reached.add(to);
  return reached;
}

/** Type declarations for a JavaScript module or an untyped package. */
function isDeclaration(source: Source, project: Project): boolean {
  const match = /^(.*)\.d\.(m?)ts$/.exec(source.path);
  if (match === null) return false;
  return project.has(`${match[1]}.${match[2]}js`) || source.text.includes('declare module');
}

/** Templates, fixtures, scripts and pages must be named by another file, directly or by their directory. */
function isNamed(source: Source, project: Project): boolean {
  if (BY_NAME.some((pattern) => pattern.test(source.path))) return true;
  const [directory, file] = source.path.split('/').slice(-2);
  const name =
    file === undefined || !file.startsWith('index.') ? (file ?? directory!) : `${directory}/${file}`;
  if (isDirectoryRead(source, project)) return true;
  // Whatever names a file is usually near it, and reading all other texts is slow.
  const top = `${source.path.split('/')[0]}/`;
  const names = (other: Source) => other !== source && other.text.includes(name);
  return project.all.some((other) => other.path.startsWith(top) && names(other)) || project.all.some(names);
}

/** Whether code in an ancestor directory names this directory. */
function isDirectoryRead(source: Source, project: Project): boolean {
  const directories = source.path.split('/').slice(0, -1);
  const directory = directories.pop();
  if (directory === undefined || directories.length === 0) return false;
  const parent = `${directories.join('/')}/`;
  const mention = new RegExp(`['"\`/]${directory}['"\`/]`);
  return project.code.some(
    (reader) => reader !== source && reader.path.startsWith(parent) && mention.test(reader.text),
  );
}
