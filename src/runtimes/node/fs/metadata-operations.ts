/** The operations of `node:fs` that read or set the attributes of files. */

import type { DescriptorCalls } from '../../../sim/kernel/fs/descriptor-calls.ts';
import type { PathCalls } from '../../../sim/kernel/fs/path-calls.ts';
import type { Stat } from '../../../sim/kernel/fs/stat.ts';
import type { AttributeChange } from '../../../sim/kernel/fs/vfs.ts';
import { toFd, toInteger, toMode, toOptions, toPath, toTimeMs } from './arguments.ts';
import { codeOf, orThrow } from './errors.ts';
import { statsOf, toBigIntStats } from './stats.ts';
import { type Operation, type Steps, step } from './steps.ts';

const EXT4_MAGIC = 0xef53;
/** What `statfs` reports: 64 GiB, half of it free. */
const BLOCK_BYTES = 4096;
const BLOCK_COUNT = 1 << 24;

export function metadataOperations(
  paths: PathCalls,
  descriptors: DescriptorCalls,
  nowMs: () => number,
): Record<string, Operation> {
  const stat = (follow: boolean): Operation =>
    function* (path, options) {
      const [file, { bigint, throwIfNoEntry }] = [toPath(path), toOptions(options)];
      try {
        return inUnits(
          yield* step(() => orThrow(paths.stat(file, follow), follow ? 'stat' : 'lstat', file)),
          bigint,
        );
      } catch (error) {
        const isMissing = codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR';
        if (throwIfNoEntry === false && isMissing) return undefined;
        throw error;
      }
    };
  const setter = (syscall: string, parse: (...args: unknown[]) => AttributeChange): Operation =>
    function* (file, ...args): Steps<void> {
      const target = syscall.startsWith('f') ? toFd(file) : toPath(file);
      const change = parse(...args);
      yield;
      if (typeof target === 'number') orThrow(descriptors.setAttributes(syscall, target, change), syscall);
      else orThrow(paths.setAttributes(syscall, target, change), syscall, target);
    };
  const times = (atime: unknown, mtime: unknown): AttributeChange => ({
    atimeMs: toTimeMs(atime, nowMs()),
    mtimeMs: toTimeMs(mtime, nowMs()),
  });
  return {
    stat: stat(true),
    lstat: stat(false),
    *fstat(fd, options) {
      const [descriptor, { bigint }] = [toFd(fd), toOptions(options)];
      return inUnits(yield* step(() => orThrow(descriptors.stat(descriptor), 'fstat')), bigint);
    },
    *statfs(path, options) {
      const [file, { bigint }] = [toPath(path), toOptions(options)];
      const free = (yield* step(() => orThrow(paths.isFull(file), 'statfs', file))) ? 0 : BLOCK_COUNT / 2;
      const blocks = { type: EXT4_MAGIC, bsize: BLOCK_BYTES, blocks: BLOCK_COUNT, bfree: free, bavail: free };
      const fields = Object.entries({ ...blocks, files: BLOCK_COUNT, ffree: BLOCK_COUNT / 2 });
      return Object.fromEntries(fields.map(([name, value]) => [name, bigint ? BigInt(value) : value]));
    },
    *access(path, mode) {
      const [file, bits] = [toPath(path), toInteger(mode ?? 0, 'mode', 0, 7)];
      yield* step(() => orThrow(paths.access(file, bits), 'access', file));
    },
    chmod: setter('chmod', permissions),
    fchmod: setter('fchmod', permissions),
    chown: setter('chown', owner),
    fchown: setter('fchown', owner),
    lchown: setter('lchown', owner),
    utimes: setter('utime', times),
    futimes: setter('futime', times),
    lutimes: setter('lutime', times),
  };
}

function inUnits(stat: Stat, bigint: boolean | undefined): object {
  return bigint === true ? toBigIntStats(statsOf(stat)) : statsOf(stat);
}

function permissions(mode: unknown): AttributeChange {
  return { mode: toMode(mode) & 0o7777 };
}

/** -1 keeps the current value. */
function owner(user: unknown, group: unknown): AttributeChange {
  const [uid, gid] = [toInteger(user, 'uid', -1, 0xffff_ffff), toInteger(group, 'gid', -1, 0xffff_ffff)];
  return { ...(uid === -1 ? {} : { uid }), ...(gid === -1 ? {} : { gid }) };
}
