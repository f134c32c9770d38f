/** The system calls that take paths. Each older form is its `at` form in the working directory. */

import { NS_PER_MS, NS_PER_S } from '../../../core/time.ts';
import { Directory, type Entry, Symlink } from '../../../sim/directory.ts';
import { Description } from '../../../sim/kernel/descriptors.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import type { Stat } from '../../../sim/kernel/fs/stat.ts';
import type { AttributeChange } from '../../../sim/kernel/fs/vfs.ts';
import { AT, OPEN } from '../abi/constants.ts';
import { checkFlags } from '../abi/flags.ts';
import { statBytes, statfsBytes, statxBytes } from '../abi/stat.ts';
import { cString, readLong } from '../abi/words.ts';
import { orFail, STANDARD_STREAMS } from '../guest/guest-files.ts';
import { always, type Handlers, type Outcome } from '../guest/outcome.ts';
import { Refused } from '../guest/refusals.ts';
import type { Thread } from '../guest/thread.ts';
import { finishOpen } from './fifos.ts';
import { statOfDescription } from './files.ts';

const CWD = AT.FDCWD;
const ACCESS = { EXECUTE: 1, ALL: 7 } as const;
const AT_EACCESS = 0x200;
const RENAME = { NOREPLACE: 1, EXCHANGE: 2, WHITEOUT: 4 } as const;
const UTIME = { NOW: 2 ** 30 - 1, OMIT: 2 ** 30 - 2 } as const;

function pathAt({ process, memory }: Thread, directory: number, name: number): string {
  return process.files.absolute(memory.string(name), directory);
}

function open(thread: Thread, directory: number, name: number, flags: number, mode: number): Outcome {
  const fd = thread.process.files.open(pathAt(thread, directory, name), flags | 0, mode | 0);
  return finishOpen(thread, fd, flags | 0);
}

function statAt(thread: Thread, directory: number, name: number, flags: number): Stat {
  const { files, descriptors } = thread.process;
  const given = name === 0 && (flags & AT.EMPTY_PATH) !== 0 ? '' : thread.memory.string(name);
  const isOfDescriptor = given === '' && (flags & AT.EMPTY_PATH) !== 0;
  if (isOfDescriptor && (directory | 0) !== CWD) return statOfDescription(thread, descriptors.get(directory));
  const path = isOfDescriptor ? files.cwd : files.absolute(given, directory);
  const target = files.target(path, (flags & AT.SYMLINK_NOFOLLOW) === 0);
  return target instanceof Description ? statOfDescription(thread, target) : files.stat(target);
}

function stat(thread: Thread, directory: number, name: number, result: number, flags: number): void {
  thread.memory.write(result, statBytes(statAt(thread, directory, name, flags)));
}

/** Outside a container, only execution can be denied. */
function access(thread: Thread, directory: number, name: number, mode: number, flags = 0): Outcome {
  const { files, task } = thread.process;
  checkFlags(mode, ACCESS.ALL);
  const path = pathAt(thread, directory, name);
  if (files.descriptionAt(path) !== undefined) return 0;
  const found = files.target(path, (flags & AT.SYMLINK_NOFOLLOW) === 0);
  if (found instanceof Description) return 0;
  const { credentials } = task;
  files.vfs.permissions?.require(
    found,
    mode,
    (flags & AT_EACCESS) === 0 ? credentials.asRealUser : credentials,
  );
  const isExecutable = found.entry instanceof Directory || (files.stat(found).mode & 0o111) !== 0;
  return (mode & ACCESS.EXECUTE) === 0 || isExecutable ? 0 : new Errno('EACCES');
}

function targetOf(entry: Entry): string {
  return entry instanceof Symlink ? entry.target : fail('EINVAL');
}

function readLink(thread: Thread, directory: number, name: number, result: number, room: number): Outcome {
  const { files } = thread.process;
  if ((room | 0) <= 0) return new Errno('EINVAL');
  const path = pathAt(thread, directory, name);
  const stream = STANDARD_STREAMS.indexOf(path);
  const target = stream === -1 ? targetOf(files.find(path, false).entry) : `/proc/self/fd/${stream}`;
  const bytes = Buffer.from(target).subarray(0, room | 0);
  thread.memory.write(result, bytes);
  return bytes.length;
}

function makeDirectory(thread: Thread, directory: number, name: number, mode: number): Outcome {
  return thread.process.files.paths.mkdir(pathAt(thread, directory, name), mode | 0);
}

function remove(thread: Thread, directory: number, name: number, flags: number): Outcome {
  const call = checkFlags(flags, AT.REMOVEDIR) === 0 ? 'unlink' : 'rmdir';
  return thread.process.files.paths[call](pathAt(thread, directory, name));
}

function rename(thread: Thread, from: string, to: string, flags = 0): Outcome {
  const { vfs, paths } = thread.process.files;
  if (flags === RENAME.EXCHANGE) return paths.exchange(from, to);
  if ((flags & ~RENAME.NOREPLACE) === RENAME.WHITEOUT) return new Refused('EINVAL', 'RENAME_WHITEOUT');
  const exists = (path: string): boolean => vfs.locateName(path).entry !== undefined;
  const isNamed = (path: string): boolean => !vfs.locateName(path).isUnnamed;
  if (
    checkFlags(flags, RENAME.NOREPLACE) !== 0 &&
    isNamed(from) &&
    exists(to) &&
    (exists(from) || !isNamed(to))
  )
    return new Errno('EEXIST');
  return paths.rename(from, to);
}

function link(
  thread: Thread,
  fromDirectory: number,
  from: number,
  toDirectory: number,
  to: number,
  flags = 0,
): Outcome {
  const existing = linkSource(thread, fromDirectory, from, flags);
  return thread.process.files.paths.link(existing, pathAt(thread, toDirectory, to));
}

function linkSource(thread: Thread, directory: number, name: number, flags: number): string | OpenFile {
  const { files } = thread.process;
  if ((flags & AT.EMPTY_PATH) !== 0 && thread.memory.string(name) === '')
    return files.fileOf(directory, 'EXDEV');
  const path = pathAt(thread, directory, name);
  if ((flags & AT.SYMLINK_FOLLOW) === 0) return path;
  const file = files.descriptionAt(path);
  return file instanceof OpenFile ? file : orFail(files.paths.realpath(path));
}

function symlink(thread: Thread, target: number, directory: number, name: number): Outcome {
  return thread.process.files.paths.symlink(thread.memory.string(target), pathAt(thread, directory, name));
}

function changeMode(thread: Thread, directory: number, name: number, mode: number): Outcome {
  const { files } = thread.process;
  const [path, change] = [pathAt(thread, directory, name), { mode: mode & 0o7777 }];
  const isInContainer = files.vfs.mounts !== undefined;
  const file = isInContainer ? files.target(path, true) : files.descriptionAt(path);
  if (isInContainer && !('entry' in file!)) return 0;
  if (!(file instanceof OpenFile)) return files.paths.setAttributes('chmod', path, change);
  return files.withDescriptor(file, (fd) => files.calls.setAttributes('chmod', fd, change));
}

/** Outside a container, files keep their owner. Without a name, `directory` is the file. */
function changeOwner(
  thread: Thread,
  directory: number,
  name: number | null,
  [user, group]: readonly [number, number],
  flags = 0,
): Outcome {
  const { files, descriptors } = thread.process;
  const isOfDescriptor =
    name === null || ((flags & AT.EMPTY_PATH) !== 0 && thread.memory.string(name) === '');
  const follow = (flags & AT.SYMLINK_NOFOLLOW) === 0;
  const found = isOfDescriptor
    ? descriptors.get(directory)
    : files.target(pathAt(thread, directory, name), follow);
  if (files.vfs.permissions === undefined || !('entry' in found) || found.mount === undefined) return 0;
  const idOf = (word: number): number | null => ((word | 0) === -1 ? null : word >>> 0);
  const change = { uid: idOf(user), gid: idOf(group) };
  if (found instanceof OpenFile)
    return files.withDescriptor(found, (fd) => files.calls.setAttributes('fchown', fd, change));
  return files.paths.setAttributes(follow ? 'chown' : 'lchown', pathAt(thread, directory, name!), change);
}

/** `unitNs` is that of the fractions of the two times. Without a name, `directory` is the file. */
function changeTimes(
  thread: Thread,
  directory: number,
  name: number,
  times: number,
  unitNs: number,
  flags = 0,
): Outcome {
  const { files, machine } = thread.process;
  const bytes = times === 0 ? null : thread.memory.read(times, 32);
  const change: AttributeChange = {};
  for (const [i, field] of (['atimeMs', 'mtimeMs'] as const).entries()) {
    const fraction = bytes === null ? UTIME.NOW : readLong(bytes, 16 * i + 8);
    if (fraction === UTIME.NOW) change[field] = machine.clock.wallMs;
    else if (fraction === UTIME.OMIT) continue;
    else if (fraction < 0 || fraction * unitNs >= NS_PER_S) return new Errno('EINVAL');
    else change[field] = 1000 * readLong(bytes!, 16 * i) + (fraction * unitNs) / NS_PER_MS;
  }
  if (name === 0) return files.calls.setAttributes('futime', directory | 0, change);
  const call = (flags & AT.SYMLINK_NOFOLLOW) === 0 ? 'utime' : 'lutime';
  return files.paths.setAttributes(call, pathAt(thread, directory, name), change);
}

export const PATH_CALLS: Handlers = {
  openat: open,
  open: (thread, name, flags, mode) => open(thread, CWD, name, flags, mode),
  creat: (thread, name, mode) => open(thread, CWD, name, OPEN.O_WRONLY | OPEN.O_CREAT | OPEN.O_TRUNC, mode),
  newfstatat: stat,
  stat: (thread, name, result) => stat(thread, CWD, name, result, 0),
  lstat: (thread, name, result) => stat(thread, CWD, name, result, AT.SYMLINK_NOFOLLOW),
  statx: (thread, directory, name, flags, _mask, result) =>
    thread.memory.write(result, statxBytes(statAt(thread, directory, name, flags))),
  statfs(thread, name, result) {
    const { volume } = thread.process.files.find(pathAt(thread, CWD, name), true);
    thread.memory.write(result, statfsBytes(volume.storage.reportsFull()));
  },
  faccessat: (thread, directory, name, mode) => access(thread, directory, name, mode),
  faccessat2: access,
  access: (thread, name, mode) => access(thread, CWD, name, mode),
  readlinkat: readLink,
  readlink: (thread, name, result, room) => readLink(thread, CWD, name, result, room),

  mkdirat: makeDirectory,
  mkdir: (thread, name, mode) => makeDirectory(thread, CWD, name, mode),
  unlinkat: remove,
  unlink: (thread, name) => remove(thread, CWD, name, 0),
  rmdir: (thread, name) => remove(thread, CWD, name, AT.REMOVEDIR),
  renameat2: (thread, fromDirectory, from, toDirectory, to, flags) =>
    rename(thread, pathAt(thread, fromDirectory, from), pathAt(thread, toDirectory, to), flags | 0),
  renameat: (thread, fromDirectory, from, toDirectory, to) =>
    rename(thread, pathAt(thread, fromDirectory, from), pathAt(thread, toDirectory, to)),
  rename: (thread, from, to) => rename(thread, pathAt(thread, CWD, from), pathAt(thread, CWD, to)),
  linkat: link,
  link: (thread, from, to) => link(thread, CWD, from, CWD, to),
  symlinkat: symlink,
  symlink: (thread, target, name) => symlink(thread, target, CWD, name),
  truncate(thread, name, size) {
    const { files, task } = thread.process;
    if (size < 0) fail('EINVAL');
    const fd = orFail(files.calls.open(pathAt(thread, CWD, name), OPEN.O_WRONLY, 0));
    try {
      files.resize(fd, size);
    } finally {
      task.descriptors.close(fd);
    }
  },

  fchmodat: changeMode,
  chmod: (thread, name, mode) => changeMode(thread, CWD, name, mode),
  fchownat: (thread, directory, name, user, group, flags) =>
    changeOwner(thread, directory, name, [user, group], flags),
  chown: (thread, name, user, group) => changeOwner(thread, CWD, name, [user, group]),
  lchown: (thread, name, user, group) => changeOwner(thread, CWD, name, [user, group], AT.SYMLINK_NOFOLLOW),
  fchown: (thread, fd, user, group) => changeOwner(thread, fd, null, [user, group]),
  utimensat: (thread, directory, name, times, flags) => changeTimes(thread, directory, name, times, 1, flags),
  utimes: (thread, name, times) => changeTimes(thread, CWD, name, times, 1000),
  utime(thread, name, times) {
    if (times === 0) return changeTimes(thread, CWD, name, 0, 1);
    const { memory, process } = thread;
    const change = { atimeMs: 1000 * memory.long(times), mtimeMs: 1000 * memory.long(times + 8) };
    return process.files.paths.setAttributes('utime', pathAt(thread, CWD, name), change);
  },
  futimesat: (thread, directory, name, times) => changeTimes(thread, directory, name, times, 1000),
  ...always(new Refused('ENOTSUP'), 'getxattr lgetxattr fgetxattr setxattr lsetxattr fsetxattr'),
  ...always(new Refused('ENOTSUP'), 'listxattr llistxattr flistxattr removexattr lremovexattr fremovexattr'),

  umask({ process: { task } }, mask) {
    const previous = task.umask;
    task.umask = mask & 0o777;
    return previous;
  },
  chdir(thread, name) {
    const { files } = thread.process;
    files.changeDirectory(files.find(pathAt(thread, CWD, name), true));
  },
  getcwd({ process, memory }, result, room) {
    const path = cString(process.files.cwdBelowRoot);
    if (path.length > room) return new Errno('ERANGE');
    memory.write(result, path);
    return path.length;
  },
};
