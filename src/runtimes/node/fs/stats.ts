/** `Stats` and `Dirent` objects of Node's own classes, filled in from simulated files. */
import fs, { type BigIntStats, constants, type Dirent, type Stats } from 'node:fs';
import { Directory, type Entry } from '../../../sim/directory.ts';
import { Inode } from '../../../sim/inode.ts';
import type { Volume } from './file-tree.ts';
import type { Kernel } from './kernel.ts';

const BLOCK_BYTES = 4096;
const SECTOR_BYTES = 512;
const TIMES = ['atime', 'mtime', 'ctime', 'birthtime'] as const;

/** Each kind of entry with its bits in `Stats.mode` and its libuv directory entry type. */
const TYPES = {
  file: { bits: constants.S_IFREG, dirent: 1 },
  directory: { bits: constants.S_IFDIR, dirent: 2 },
  symlink: { bits: constants.S_IFLNK, dirent: 3 },
  socket: { bits: constants.S_IFSOCK, dirent: 5 },
  device: { bits: constants.S_IFCHR, dirent: 6 },
} as const;

export type EntryType = keyof typeof TYPES;

export function typeOf({ tree }: Kernel, entry: Entry): EntryType {
  if (!(entry instanceof Inode)) return entry instanceof Directory ? 'directory' : 'symlink';
  const { device, socketOf } = tree.attributes(entry);
  if (socketOf !== null) return 'socket';
  return device === null ? 'file' : 'device';
}

export function statsOf(kernel: Kernel, { entry, volume }: { entry: Entry; volume: Volume }): Stats {
  const attributes = kernel.tree.attributes(entry);
  const size = attributes.unread?.size ?? sizeOf(entry);
  const fields: Record<string, unknown> = {
    dev: volume.deviceNumber,
    mode: TYPES[typeOf(kernel, entry)].bits | attributes.mode,
    nlink: entry instanceof Directory ? 2 * Math.min(1, entry.links) : entry.links,
    uid: attributes.uid ?? kernel.process.getuid?.() ?? 0,
    gid: attributes.gid ?? kernel.process.getgid?.() ?? 0,
    rdev: 0,
    blksize: BLOCK_BYTES,
    ino: attributes.ino,
    size,
    blocks: Math.ceil(size / BLOCK_BYTES) * (BLOCK_BYTES / SECTOR_BYTES),
  };
  for (const time of TIMES) fields[`${time}Ms`] = attributes[`${time}Ms`];
  for (const time of TIMES) fields[time] = new Date(Math.round(attributes[`${time}Ms`]));
  return Object.setPrototypeOf(fields, fs.Stats.prototype);
}

/** What `watchFile` reports for a file that does not exist. */
export function emptyStats(): Stats {
  const numbers = ['dev', 'mode', 'nlink', 'uid', 'gid', 'rdev', 'blksize', 'ino', 'size', 'blocks'];
  const zeros = [...numbers, ...TIMES.map((time) => `${time}Ms`)].map((name) => [name, 0]);
  const fields = Object.fromEntries([...zeros, ...TIMES.map((time) => [time, new Date(0)])]);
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
  return Reflect.construct(fs.Dirent, [name, TYPES[type].dirent, parentPath]);
}

function sizeOf(entry: Entry): number {
  if (entry instanceof Inode) return entry.size;
  return entry instanceof Directory ? BLOCK_BYTES : Buffer.byteLength(entry.target);
}
