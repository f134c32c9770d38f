/** What the loader needs from a `tsconfig.json` and those that it extends. esbuild reads the rest itself. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { noteInput } from '../../../input-files.ts';

export interface Tsconfig {
  readonly compilerOptions: Readonly<Record<string, unknown>>;
  /** The section `ts-node`. */
  readonly tsNode: { readonly require?: readonly string[]; readonly compilerOptions?: object };
  /** The file that sets `require` in that section. */
  readonly requireBase: string | undefined;
  /** Absolute. */
  readonly baseUrl: string | undefined;
  /** The directory of the file that sets `paths`. */
  readonly pathsBase: string | undefined;
}

const STRING = String.raw`("(?:[^"\\]|\\.)*")`;
const COMMENT = new RegExp(String.raw`${STRING}|//.*|/\*[^]*?\*/`, 'g');
const TRAILING_COMMA = new RegExp(String.raw`${STRING}|,(?=\s*[}\]])`, 'g');

/** The file of this name in the nearest directory above `from`. */
export function nearestFile(name: string, from: string): string | undefined {
  const directory = path.dirname(from);
  if (directory === from) return undefined;
  const file = path.join(directory, name);
  return existsSync(file) ? file : nearestFile(name, directory);
}

export function readTsconfig(file: string, ancestors: readonly string[] = []): Tsconfig {
  noteInput(file);
  const text = readFileSync(file, 'utf8').replace(COMMENT, '$1').replace(TRAILING_COMMA, '$1').trim();
  const { extends: bases = [], compilerOptions: own = {}, 'ts-node': tsNode } = JSON.parse(text || '{}');
  const directory = path.dirname(file);
  const inherited = [bases as string | string[]]
    .flat()
    .flatMap((base) => findBase(base, file) ?? [])
    .filter((base) => !ancestors.includes(base))
    .map((base) => readTsconfig(base, [...ancestors, file]));
  const last = (key: 'requireBase' | 'baseUrl' | 'pathsBase') =>
    inherited.findLast((each) => each[key] !== undefined)?.[key];
  return {
    compilerOptions: Object.assign({}, ...inherited.map((each) => each.compilerOptions), own),
    tsNode: Object.assign({}, ...inherited.map((each) => each.tsNode), tsNode),
    requireBase: tsNode?.require === undefined ? last('requireBase') : file,
    baseUrl: own.baseUrl === undefined ? last('baseUrl') : path.resolve(directory, own.baseUrl),
    pathsBase: own.paths === undefined ? last('pathsBase') : directory,
  };
}

function findBase(base: string, from: string): string | undefined {
  for (const candidate of [base, `${base}.json`, `${base}/tsconfig.json`])
    try {
      const file = createRequire(from).resolve(candidate);
      if (file.endsWith('.json')) return file;
    } catch {
      // The next spelling may exist.
    }
  return undefined;
}

/** The paths, perhaps without an extension, to which `paths` and `baseUrl` map a package name. */
export function mappedPaths({ compilerOptions, baseUrl, pathsBase }: Tsconfig, specifier: string): string[] {
  const matches = Object.entries((compilerOptions.paths ?? {}) as Record<string, string[]>).flatMap(
    ([pattern, targets]) => {
      const [prefix = '', suffix] = pattern.split('*');
      if (suffix === undefined) return pattern === specifier ? [{ rank: specifier.length + 1, targets }] : [];
      const rest = specifier.slice(prefix.length);
      if (!specifier.startsWith(prefix) || !rest.endsWith(suffix)) return [];
      const star = rest.slice(0, rest.length - suffix.length);
      return [{ rank: prefix.length, targets: targets.map((each) => each.replace('*', () => star)) }];
    },
  );
  const [best] = matches.sort((a, b) => b.rank - a.rank);
  if (best !== undefined) return best.targets.map((each) => path.resolve(baseUrl ?? pathsBase!, each));
  return baseUrl === undefined ? [] : [path.resolve(baseUrl, specifier)];
}
