/** The system calls that take paths. Each older form is its `at` form in the working directory. */
import { Directory } from '../../../sim/directory.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import type { AttributeChange } from '../../../sim/kernel/fs/vfs.ts';
import { AT, NS_PER_MS, OPEN } from '../abi/constants.ts';
import { statBytes, statfsBytes } from '../abi/stat.ts';
import { cString, readLong } from '../abi/words.ts';
import { orFail } from '../guest/guest-files.ts';
import { always, type Handlers, type Outcome } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';
import { statOfDescription } from './files.ts';

const CWD = AT.FDCWD;
const X_OK = 1;
const RENAME_NOREPLACE = 1;
const UTIME = { NOW: 2 ** 30 - 1, OMIT: 2 ** 30 - 2 } as const;

function pathAt({ process, memory }: Thread, directory: number, name: number): string {
  return process.files.absolute(memory.string(name), directory);
}

function open(thread: Thread, directory: number, name: number, flags: number, mode: number): Outcome {
  return thread.process.files.open(pathAt(thread, directory, name), flags | 0, mode | 0);
}

function stat(thread: Thread, directory: number, name: number, result: number, flags: number): void {
  const { process, memory } = thread;
  const { files, descriptors } = process;
  const given = name === 0 ? '' : memory.string(name);
  const isOfDescriptor = given === '' && (flags & AT.EMPTY_PATH) !== 0;
  const path = isOfDescriptor ? process.task.cwd : files.absolute(given, directory);
  const description =
    isOfDescriptor && (directory | 0) !== CWD ? descriptors.get(directory) : files.descriptionAt(path);
  const follow = (flags & AT.SYMLINK_NOFOLLOW) === 0;
  memory.write(
    result,
    statBytes(description ? statOfDescription(thread, description) : files.stat(files.find(path, follow))),
  );
}

/** Only execution can be denied. */
function access(thread: Thread, directory: number, name: number, mode: number): Outcome {
  const { files } = thread.process;
  const path = pathAt(thread, directory, name);
  if (files.descriptionAt(path) !== undefined) return 0;
  const found = files.find(path, true);
  const isExecutable = found.entry instanceof Directory || (files.stat(found).mode & 0o111) !== 0;
  return (mode & X_OK) === 0 || isExecutable ? 0 : new Errno('EACCES');
}

function readLink(thread: Thread, directory: number, name: number, result: number, room: number): Outcome {
  const { files, image } = thread.process;
  const path = pathAt(thread, directory, name);
  const description = files.descriptionAt(path);
  if (description !== undefined && !(description instanceof OpenFile)) return new Errno('ENOENT');
  // `realpath` walks through these to the program.
  if (path === '/proc/self') return new Errno('EINVAL');
  const target =
    path === '/proc/self/exe' ? image.file : (description?.path ?? orFail(files.paths.readlink(path)));
  const bytes = Buffer.from(target).subarray(0, room | 0);
  thread.memory.write(result, bytes);
  return bytes.length;
}

function makeDirectory(thread: Thread, directory: number, name: number, mode: number): Outcome {
  return thread.process.files.paths.mkdir(pathAt(thread, directory, name), mode | 0);
}

function remove(thread: Thread, directory: number, name: number, flags: number): Outcome {
  const call = (flags & AT.REMOVEDIR) === 0 ? 'unlink' : 'rmdir';
  return thread.process.files.paths[call](pathAt(thread, directory, name));
}

function rename(thread: Thread, from: string, to: string, flags = 0): Outcome {
  const { vfs, paths } = thread.process.files;
  if ((flags & ~RENAME_NOREPLACE) !== 0) return new Errno('EINVAL');
  if (flags !== 0 && vfs.locateName(to).entry !== undefined) return new Errno('EEXIST');
  return paths.rename(from, to);
}

function link(thread: Thread, fromDirectory: number, from: number, toDirectory: number, to: number): Outcome {
  return thread.process.files.paths.link(
    pathAt(thread, fromDirectory, from),
    pathAt(thread, toDirectory, to),
  );
}

function symlink(thread: Thread, target: number, directory: number, name: number): Outcome {
  return thread.process.files.paths.symlink(thread.memory.string(target), pathAt(thread, directory, name));
}

function changeMode(thread: Thread, directory: number, name: number, mode: number): Outcome {
  return thread.process.files.paths.setAttributes('chmod', pathAt(thread, directory, name), {
    mode: mode & 0o7777,
  });
}

/** Files keep their owner. */
function changeOwner(thread: Thread, directory: number, name: number): void {
  thread.process.files.find(pathAt(thread, directory, name), false);
}

/** `unitNs` is that of the fractions of the two times. Without a name, `directory` is the file. */
function changeTimes(
  thread: Thread,
  directory: number,
  name: number,
  times: number,
  unitNs: number,
): Outcome {
  const { files, machine } = thread.process;
  const bytes = times === 0 ? null : thread.memory.read(times, 32);
  const change: AttributeChange = {};
  for (const [i, field] of (['atimeMs', 'mtimeMs'] as const).entries()) {
    const fraction = bytes === null ? UTIME.NOW : readLong(bytes, 16 * i + 8);
    if (fraction === UTIME.NOW) change[field] = machine.clock.wallMs;
    else if (fraction !== UTIME.OMIT)
      change[field] = 1000 * readLong(bytes!, 16 * i) + (fraction * unitNs) / NS_PER_MS;
  }
  if (name === 0) return files.calls.setAttributes('futime', directory | 0, change);
  return files.paths.setAttributes('utime', pathAt(thread, directory, name), change);
}

export const PATH_CALLS: Handlers = {
  openat: open,
  open: (thread, name, flags, mode) => open(thread, CWD, name, flags, mode),
  creat: (thread, name, mode) => open(thread, CWD, name, OPEN.O_WRONLY | OPEN.O_CREAT | OPEN.O_TRUNC, mode),
  newfstatat: stat,
  stat: (thread, name, result) => stat(thread, CWD, name, result, 0),
  lstat: (thread, name, result) => stat(thread, CWD, name, result, AT.SYMLINK_NOFOLLOW),
  statfs(thread, name, result) {
    const { volume } = thread.process.files.find(pathAt(thread, CWD, name), true);
    thread.memory.write(result, statfsBytes(volume.storage.isFull));
  },
  faccessat: access,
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
    const fd = orFail(files.calls.open(pathAt(thread, CWD, name), OPEN.O_WRONLY, 0));
    try {
      files.resize(fd, size);
    } finally {
      task.descriptors.close(fd);
    }
  },

  fchmodat: changeMode,
  chmod: (thread, name, mode) => changeMode(thread, CWD, name, mode),
  fchownat: changeOwner,
  chown: (thread, name) => changeOwner(thread, CWD, name),
  lchown: (thread, name) => changeOwner(thread, CWD, name),
  fchown: ({ process }, fd) => void process.descriptors.get(fd),
  utimensat: (thread, directory, name, times) => changeTimes(thread, directory, name, times, 1),
  utimes: (thread, name, times) => changeTimes(thread, CWD, name, times, 1000),
  ...always(new Errno('ENOTSUP'), 'getxattr lgetxattr fgetxattr setxattr lsetxattr fsetxattr'),
  ...always(new Errno('ENOTSUP'), 'listxattr llistxattr flistxattr removexattr lremovexattr fremovexattr'),

  umask({ process: { task } }, mask) {
    const previous = task.umask;
    task.umask = mask & 0o777;
    return previous;
  },
  chdir(thread, name) {
    const { entry, path } = thread.process.files.find(pathAt(thread, CWD, name), true);
    thread.process.task.cwd = entry instanceof Directory ? path : fail('ENOTDIR');
  },
  getcwd({ process, memory }, result, room) {
    const path = cString(process.task.cwd);
    if (path.length > room) return new Errno('ERANGE');
    memory.write(result, path);
    return path.length;
  },
};
