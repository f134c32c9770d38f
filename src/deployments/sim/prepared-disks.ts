/**
 * Keeps the disks of `preparation.ts`, in memory and in the user's cache directory. A disk is made again if a
 * real file that its commands looked at has changed. A run is the same with and without the cache.
 */
import { hash } from 'node:crypto';
import * as fs from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { constants, gunzipSync, gzipSync } from 'node:zlib';
import { buildStamp } from '../../runtimes/native/tracer/addon.ts';
import { REAL_DISK } from '../../runtimes/real-disk.ts';
import { restoreImage } from '../../sim/kernel/fs/disk-image.ts';
import type { LowerLayer } from '../../sim/kernel/fs/file-tree.ts';
import type { Kernel } from '../../sim/kernel/kernel.ts';
import { type Preparation, type PreparedDisk, prepareAlone, type Workshop } from './preparation.ts';

const FILES_MAX = 32;
const IN_MEMORY_MAX = 8;

interface Cached {
  /** The state of each real path that was looked up, or with a final slash of each that was listed. */
  readonly inputs: ReadonlyMap<string, string>;
  readonly disk: PreparedDisk | null;
}

const inMemory = new Map<string, Cached>();

/** Returns undefined if the commands must run in the kernel's own world. */
export function restorePrepared(
  preparation: Preparation,
  { world, files }: Kernel,
  launcherOf: Workshop['launcherOf'],
): PreparedDisk | undefined {
  const disk = preparedDisk(preparation, { launcherOf, onProgress: () => world.progressCount++ });
  if (disk !== null) restoreImage(files, world.machine(preparation.node).storage!, disk.image);
  return disk ?? undefined;
}

function preparedDisk(preparation: Preparation, workshop: Omit<Workshop, 'disk'>): PreparedDisk | null {
  const key = hash('sha256', JSON.stringify([preparation, buildStamp()]));
  const file = path.join(cacheDirectory(), key);
  const cached =
    [inMemory.get(key)].find(isCurrent) ?? [read(file)].find(isCurrent) ?? made(preparation, workshop, file);
  inMemory.delete(key);
  inMemory.set(key, cached);
  for (const each of [...inMemory.keys()].slice(0, -IN_MEMORY_MAX)) inMemory.delete(each);
  return cached.disk;
}

function cacheDirectory(): string {
  return path.join(process.env.XDG_CACHE_HOME || path.join(homedir(), '.cache'), 'faultline', 'prepared');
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

function made(preparation: Preparation, workshop: Omit<Workshop, 'disk'>, file: string): Cached {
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
  const cached = { inputs, disk: prepareAlone(preparation, { ...workshop, disk }) };
  write(file, cached);
  return cached;
}

function read(file: string): Cached | undefined {
  try {
    return deserialize(gunzipSync(fs.readFileSync(file)));
  } catch {
    return undefined;
  }
}

function write(file: string, cached: Cached): void {
  const directory = path.dirname(file);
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
