/** Finds the files of Kubernetes manifests, and tells them from Compose files and target files. */
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import path from 'node:path';
import { DEFAULT_COMPOSE_FILES, isDataFile } from '../core/compose-files.ts';
import { MANIFESTS_BYTES_MAX } from '../core/limits.ts';
import { decodeText } from './yaml-file.ts';

/** The target, or the entry of `manifests`, that stands for standard input. */
export const STANDARD_INPUT = '-';

/** Opens standard input. */
export type InputSource = () => AsyncIterable<Uint8Array> & { readonly isTTY?: boolean };

/** The files that mark a directory as the input of a tool, and the command that renders it. */
const RENDERERS: readonly (readonly [RegExp, string])[] = [
  [/^Chart\.yaml$/, 'helm template'],
  [/^(kustomization\.ya?ml|Kustomization)$/, 'kubectl kustomize'],
];
const OF_OTHER_FILES = /^["']?(services|include|run|use|roles|clients|manifests|target)["']?\s*:/m;
const API_VERSION = /(^[\s-]*|[{,]\s*)["']?apiVersion["']?\s*:/m;
const START_BYTES = 64 * 1024;
const KIND = /^["']?kind["']?\s*:/m;

export function rendererOf(file: string): string | undefined {
  return RENDERERS.find(([name]) => name.test(path.basename(file)))?.[1];
}

/** `fallback` if the file cannot be read; its loader then says why. */
function textOf(file: string, fallback = ''): string {
  try {
    return statSync(file).size > MANIFESTS_BYTES_MAX ? fallback : decodeText(readFileSync(file));
  } catch {
    return fallback;
  }
}

/** The start of a file that is too large to load, so that the right loader reports its size. */
function startOf(file: string): string {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    const bytes = Buffer.alloc(START_BYTES);
    return bytes.toString('utf8', 0, readSync(descriptor, bytes));
  } catch {
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** A data file with nothing but comments and document markers, as a renderer that fails may leave. */
export function isEmptyFile(file: string): boolean {
  return (
    isDataFile(file) &&
    textOf(file, 'unknown')
      .replace(/^---|#.*/gm, '')
      .trim() === ''
  );
}

export function isManifestsFile(file: string): boolean {
  if (rendererOf(file) !== undefined) return true;
  const text = isDataFile(file) ? textOf(file) || startOf(file) : '';
  return (API_VERSION.test(text) || KIND.test(text)) && !OF_OTHER_FILES.test(text);
}

export function isManifestsTargetFile(file: string): boolean {
  return /^["']?manifests["']?\s*:/m.test(textOf(file));
}

/** A directory that Compose can read is a Compose project, whatever else it has. */
export function isManifestsDirectory(directory: string): boolean {
  const isCompose =
    DEFAULT_COMPOSE_FILES.some((name) => existsSync(path.join(directory, name))) ||
    process.env.COMPOSE_FILE ||
    textOf(path.join(directory, '.env')).includes('COMPOSE_FILE');
  if (!isCompose) for (const file of dataFilesUnder(directory)) if (isManifestsFile(file)) return true;
  return false;
}

/** In the order of their names, with the files of a directory before its subdirectories. */
export function* dataFilesUnder(directory: string, visited = new Set<string>()): Generator<string, void> {
  const real = realpathSync(directory);
  // A run directory has no manifests, and may have many large files.
  if (visited.has(real) || existsSync(path.join(directory, 'scenario.json'))) return;
  visited.add(real);
  const entries = readdirSync(directory)
    .filter((name) => !/^(\.|node_modules$)/.test(name))
    .sort()
    .map((name) => path.join(directory, name));
  const directories = entries.filter((each) => statSync(each, { throwIfNoEntry: false })?.isDirectory());
  yield* entries.filter((each) => !directories.includes(each) && (isDataFile(each) || rendererOf(each)));
  for (const each of directories) yield* dataFilesUnder(each, visited);
}
