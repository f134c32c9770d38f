/**
 * Keeps the result of work that was done in a world of its own, in memory and in the user's cache directory.
 * The work is repeated if a real file that it looked at has changed, so a run is the same without the cache.
 */
import { hash } from 'node:crypto';
import * as fs from 'node:fs';
import path from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { constants, gunzipSync, gzipSync } from 'node:zlib';
import { cacheDirectory } from '../../cache-directory.ts';
import { buildDigest } from '../../runtimes/native/tracer/addon.ts';
import { REAL_DISK } from '../../runtimes/real-disk.ts';
import type { LowerLayer } from '../../sim/kernel/fs/file-tree.ts';

const FILES_MAX = 32;
const IN_MEMORY_MAX = 8;

interface Cached {
  /** The state of each real path that was looked up, or with a final slash of each that was listed. */
  readonly inputs: ReadonlyMap<string, string>;
  readonly result: unknown;
}

const inMemory = new Map<string, Cached>();

/**
 * Each of `keys` describes all that the result depends on, apart from real files. They are tried in order.
 * `keyFor` chooses the one for a new result, from the real paths that the work has looked at.
 */
export function cachedWork<T>(
  keys: readonly string[],
  work: (disk: LowerLayer) => T,
  keyFor: (inputs: readonly string[]) => string = () => keys[0]!,
): T {
  const digestOf = (key: string): string => hash('sha256', JSON.stringify([key, buildDigest()]));
  for (const key of keys.map(digestOf)) {
    const cached = [inMemory.get(key)].find(isCurrent) ?? [read(key)].find(isCurrent);
    if (cached !== undefined) return remembered(key, cached) as T;
  }
  const cached = made(work);
  const key = digestOf(keyFor([...cached.inputs.keys()]));
  write(key, cached);
  return remembered(key, cached) as T;
}

function remembered(key: string, cached: Cached): unknown {
  inMemory.delete(key);
  inMemory.set(key, cached);
  for (const each of [...inMemory.keys()].slice(0, -IN_MEMORY_MAX)) inMemory.delete(each);
  return cached.result;
}

function stateOf(input: string): string {
  if (input.endsWith('/')) return REAL_DISK.names(input).join('/');
  const entry = REAL_DISK.entry(input);
  // Unlike the time of the last modification, that of the last change cannot be set back.
  return JSON.stringify([entry, entry?.type === 'file' && fs.statSync(input).ctimeMs]);
}

function isCurrent(cached: Cached | undefined): boolean {
  return cached !== undefined && [...cached.inputs].every(([input, state]) => stateOf(input) === state);
}

function made(work: (disk: LowerLayer) => unknown): Cached {
  const inputs = new Map<string, string>();
  const disk: LowerLayer = {
    ...REAL_DISK,
    entry(real) {
      inputs.set(real, stateOf(real));
      return REAL_DISK.entry(real);
    },
    names(directory) {
      inputs.set(`${directory}/`, stateOf(`${directory}/`));
      return REAL_DISK.names(directory);
    },
  };
  return { inputs, result: work(disk) };
}

function read(key: string): Cached | undefined {
  try {
    return deserialize(gunzipSync(fs.readFileSync(path.join(cacheDirectory('prepared'), key))));
  } catch {
    return undefined;
  }
}

function write(key: string, cached: Cached): void {
  const directory = cacheDirectory('prepared');
  const file = path.join(directory, key);
  try {
    fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
    const partial = `${file}.${process.pid}`;
    fs.writeFileSync(partial, gzipSync(serialize(cached), { level: constants.Z_BEST_SPEED }));
    fs.renameSync(partial, file);
    const newestFirst = fs
      .readdirSync(directory)
      .map((name) => [fs.statSync(path.join(directory, name)).mtimeMs, name] as const)
      .sort(([a], [b]) => b - a);
    for (const [, name] of newestFirst.slice(FILES_MAX)) fs.rmSync(path.join(directory, name));
  } catch {
    // Without the file, the next process prepares the disk again.
  }
}
