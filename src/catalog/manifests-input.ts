/** Reads the manifests that a target names: files, directories and standard input. */
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { isYamlFile } from '../core/compose-files.ts';
import { BadInputError, messageOf } from '../core/errors.ts';
import { quoted } from '../core/escaping/shell-word.ts';
import { MANIFESTS_BYTES_MAX } from '../core/limits.ts';
import { BAD_MANIFESTS } from '../deployments/kubernetes/manifests/findings.ts';
import type { Manifest } from '../deployments/kubernetes/manifests/manifest.ts';
import { noteInput } from '../input-files.ts';
import {
  dataFilesUnder,
  type InputSource,
  isManifestsFile,
  isManifestsTargetFile,
  rendererOf,
  STANDARD_INPUT,
} from './manifests-files.ts';
import { parseManifests } from './manifests-yaml.ts';
import { decodeText } from './yaml-file.ts';

const INPUT_NAME = 'standard input';
const PIPE = 'pipe them into this command, as in "helm template CHART | faultline …"';

/** A process can read its input only once, and a command may have several catalogs. It stays in memory. */
const INPUTS = new WeakMap<InputSource, Promise<string>>();

export interface ManifestsInput {
  readonly documents: readonly Manifest<unknown>[];
  readonly notes: readonly string[];
}

/** `names` are absolute paths, or `-`. Throws `BadInputError`. */
export async function readManifests(names: readonly string[], stdin?: InputSource): Promise<ManifestsInput> {
  const skipped: string[] = [];
  const documents: Manifest<unknown>[] = [];
  for (const name of names) {
    if (name === STANDARD_INPUT) documents.push(...(await parseManifests(INPUT_NAME, await inputOf(stdin))));
    else
      for (const file of filesOf(name, skipped))
        documents.push(...(await parseManifests(shown(file), textOf(file))));
  }
  if (documents.length === 0)
    throw new BadInputError(
      BAD_MANIFESTS,
      `there is no Kubernetes object in ${names.map(shown).join(' or ')}`,
    );
  const notes =
    skipped.length === 0 ? [] : [`not read, because they are no manifests: ${skipped.join(', ')}`];
  return { documents, notes };
}

export function shown(name: string): string {
  return name === STANDARD_INPUT ? INPUT_NAME : path.relative('', name) || '.';
}

function filesOf(name: string, skipped: string[]): string[] {
  const stats = statSync(name, { throwIfNoEntry: false });
  if (stats === undefined)
    throw new BadInputError('no-such-file', `there is no file or directory ${shown(name)}`);
  const files = stats.isDirectory() ? [...dataFilesUnder(name)] : [name];
  const marker = files.find(rendererOf);
  if (marker !== undefined) {
    const directory = quoted(shown(path.dirname(marker)).replace(/^(?!\.)/, './'));
    const pipe = `${rendererOf(marker)} ${directory} | faultline test -`;
    throw new BadInputError(BAD_MANIFESTS, `${shown(marker)} must be rendered first; run: ${pipe}`);
  }
  if (!stats.isDirectory()) return files;
  const manifests = files.filter((file) => isManifestsFile(file) || (isYamlFile(file) && isTooLarge(file)));
  const others = files.filter((file) => isYamlFile(file) && !manifests.includes(file));
  skipped.push(...others.filter((file) => !isManifestsTargetFile(file)).map(shown));
  return manifests;
}

function isTooLarge(file: string): boolean {
  return (statSync(file, { throwIfNoEntry: false })?.size ?? 0) > MANIFESTS_BYTES_MAX;
}

function tooLarge(name: string): BadInputError {
  return new BadInputError('too-large', `${shown(name)} exceeds the limit of ${MANIFESTS_BYTES_MAX} bytes`);
}

function textOf(file: string): string {
  noteInput(file);
  if (isTooLarge(file)) throw tooLarge(file);
  try {
    return decodeText(readFileSync(file));
  } catch (thrown) {
    throw new BadInputError('no-such-file', `cannot read ${shown(file)}: ${messageOf(thrown)}`, thrown);
  }
}

function inputOf(stdin: InputSource | undefined): Promise<string> {
  if (stdin === undefined) throw noInput('is not available here');
  if (!INPUTS.has(stdin)) INPUTS.set(stdin, readInput(stdin()));
  return INPUTS.get(stdin)!;
}

async function readInput(stream: ReturnType<InputSource>): Promise<string> {
  if (stream.isTTY) throw noInput('is a terminal');
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > MANIFESTS_BYTES_MAX) throw tooLarge(STANDARD_INPUT);
    chunks.push(chunk);
  }
  const text = decodeText(Buffer.concat(chunks));
  if (text.trim() === '') throw noInput('is empty');
  return text;
}

function noInput(predicate: string): BadInputError {
  return new BadInputError('no-input', `the manifests come from standard input, which ${predicate}; ${PIPE}`);
}
