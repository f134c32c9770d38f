/** The system calls that create and open FIFOs. Only the name is on the disk; the data is in a pipe. */
import type { Entry } from '../../../sim/directory.ts';
import { Inode } from '../../../sim/inode.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { AT, FILE_TYPE, OPEN } from '../abi/constants.ts';
import { Pipe, PipeEnd } from '../descriptions/pipe.ts';
import { Blocked, type Handlers, type Outcome, unsupported } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';

const TYPE = {
  MASK: 0o170000,
  CHARACTER: 0o020000,
  DIRECTORY: 0o040000,
  BLOCK: 0o060000,
  FILE: 0o100000,
} as const;
const PRIVILEGED_TYPES: readonly number[] = [TYPE.CHARACTER, TYPE.DIRECTORY, TYPE.BLOCK];
const PIPES = new WeakMap<Entry, Pipe>();

function makeNode({ process, memory }: Thread, directory: number, name: number, mode: number): Outcome {
  const { vfs } = process.files;
  const type = mode & TYPE.MASK;
  if (PRIVILEGED_TYPES.includes(type)) return new Errno('EPERM');
  if (type === FILE_TYPE.SOCKET) unsupported('it creates a socket with mknod');
  if (type !== 0 && type !== TYPE.FILE && type !== FILE_TYPE.FIFO) return new Errno('EINVAL');
  const path = process.files.absolute(memory.string(name), directory);
  return vfs.change(() => {
    const location = vfs.locateName(path);
    if (location.entry !== undefined) fail('EEXIST');
    if (location.hasTrailingSlash) fail('ENOENT');
    const inode = vfs.create(location, new Inode(), mode);
    if (type === FILE_TYPE.FIFO) vfs.tree.attributes(inode).device = 'fifo';
    vfs.record('create', location.path);
  });
}

/** The result of an `open` that has made the descriptor `fd`. A FIFO gets an end of its pipe instead. */
export function finishOpen({ process }: Thread, fd: number, flags: number): Outcome {
  const { descriptors, files } = process;
  const file = descriptors.get(fd);
  if (!(file instanceof OpenFile) || (flags & OPEN.O_PATH) !== 0) return fd;
  files.vfs.announce(file.entry, 'open');
  if (files.vfs.tree.attributes(file.entry).device !== 'fifo') return fd;
  descriptors.close(fd);
  const mode = flags & OPEN.O_ACCMODE;
  if (mode === OPEN.O_ACCMODE) return new Errno('EINVAL');
  // The data is lost when the last end closes.
  if (PIPES.get(file.entry)?.isOpen !== true) PIPES.set(file.entry, new Pipe());
  const pipe = PIPES.get(file.entry)!;
  const isNonBlocking = (flags & OPEN.O_NONBLOCK) !== 0;
  if (mode === OPEN.O_WRONLY && isNonBlocking && !pipe.hasReader) return new Errno('ENXIO');
  const end = new PipeEnd(pipe, flags, file);
  if (end.hasMetPeer || isNonBlocking) return descriptors.install(end, flags);
  end.retain();
  return new Blocked({
    attempt: () => (end.hasMetPeer ? descriptors.install(end, flags) : undefined),
    sources: [pipe.openings],
    onSignal: 'restart',
    onEnd: () => end.release(),
  });
}

export const FIFO_CALLS: Handlers = {
  mknodat: makeNode,
  mknod: (thread, name, mode) => makeNode(thread, AT.FDCWD, name, mode),
};
