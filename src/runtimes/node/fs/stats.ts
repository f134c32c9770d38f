/** `Stats` and `Dirent` objects of Node's own classes, filled in from the kernel's data. */
import fs, { type BigIntStats, type Dirent, type Stats } from 'node:fs';
import type { EntryType, Stat } from '../../../sim/kernel/fs/stat.ts';

const TIMES = ['atime', 'mtime', 'ctime', 'birthtime'] as const;

/** libuv's types of directory entries. */
const DIRENT_TYPES = { file: 1, directory: 2, symlink: 3, fifo: 4, socket: 5, device: 6 } as const;

export function statsOf(stat: Stat): Stats {
  const fields: Record<string, unknown> = { ...stat };
  for (const time of TIMES) fields[time] = new Date(Math.round(stat[`${time}Ms`]));
  return Object.setPrototypeOf(fields, fs.Stats.prototype);
}

export function toBigIntStats(stats: Stats): BigIntStats {
  const fields: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(stats))
    fields[name] = typeof value === 'number' ? BigInt(Math.floor(value)) : value;
  for (const time of TIMES) fields[`${time}Ns`] = BigInt(Math.round(stats[`${time}Ms`] * 1000)) * 1000n;
  // Node does not export the class.
  return Object.setPrototypeOf(fields, Object.getPrototypeOf(fs.statSync('/', { bigint: true })));
}

export function direntOf(name: string | Buffer, type: EntryType, parentPath: string): Dirent {
  return Reflect.construct(fs.Dirent, [name, DIRENT_TYPES[type], parentPath]);
}
