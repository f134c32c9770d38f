/**
 * A node's data directory is in the run's directory, above which a package manager may find any package. The
 * run would then test another server than the target's. A package.json directly above the data directory, the
 * fence, ends that search, whichever program starts the package manager.
 */

import fs from 'node:fs';
import path from 'node:path';
import { manifestFields, nearest } from '../../../runtimes/package-manifest.ts';
import type { ServerSpec } from './spec.ts';

type Directories = Pick<ServerSpec, 'dataDirectory' | 'projectDirectory'>;

/** `false` ignores the arguments that a package manager appends. */
const FAILING_SCRIPT = `node -p "require('./package.json').description" >&2; false`;

/** A package manager prints a script before it runs it. Only what the fence's script says is of use. */
export function withoutFenceEcho(lines: readonly string[]): readonly string[] {
  return lines.slice(lines.findIndex((line) => line.includes(FAILING_SCRIPT)) + 1);
}

/** Undefined if the target has no package, or if a package manager would find it without a fence. */
export function packageMismatch(
  { dataDirectory, projectDirectory }: Directories,
  manager = 'the package manager',
): { readonly found: string | undefined; readonly predicate: string } | undefined {
  if (projectDirectory === undefined) return undefined;
  const aboveFence = path.resolve(fs.realpathSync(dataDirectory), '../..');
  const [found, meant] = [aboveFence, projectDirectory].map((directory) => {
    const file = nearest('package.json', [directory], fs);
    return file && fs.realpathSync(file);
  });
  if (meant === undefined || found === meant) return undefined;
  const predicate =
    `cannot start, because ${manager} would find ${found ?? 'no package'} from the node's data directory, ` +
    `and the target's package is ${meant}; name its directory, as in "npm --prefix {dir} start" in ` +
    `the target; a script has no {dir}, so change to its directory there: cd "$(dirname "$0")"; ` +
    'the server then runs in your directory, so pass it {data} for its files';
  return { found, predicate };
}

/** The file to write, if a wrong package is in reach. Each script of that package fails with the reason. */
export function packageFence(
  spec: Directories,
): { readonly file: string; readonly text: string } | undefined {
  const { found, predicate } = packageMismatch(spec) ?? {};
  if (found === undefined) return undefined;
  const directory = path.dirname(fs.realpathSync(spec.dataDirectory));
  const { type, scripts, workspaces, packageManager } = manifestFields(found);
  const root = path.relative(directory, path.dirname(found));
  const patterns: unknown = Object(workspaces).packages ?? workspaces;
  const names = ['start', ...Object.keys(scripts ?? {})];
  const manifest = {
    private: true,
    description: `the node ${predicate}`,
    scripts: Object.fromEntries(names.map((name) => [name, FAILING_SCRIPT])),
    // Node and Corepack read these two fields from the nearest package.
    type,
    packageManager,
    // `npm start --workspace NAME` names its package, so that command is right.
    workspaces: Array.isArray(patterns)
      ? patterns.map((pattern) => String(pattern).replace(/^!?/, (negation) => `${negation}${root}/`))
      : undefined,
  };
  return { file: path.join(directory, 'package.json'), text: `${JSON.stringify(manifest, null, 2)}\n` };
}
