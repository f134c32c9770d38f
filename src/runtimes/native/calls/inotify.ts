/** The system calls of `inotify`. */
import { Directory } from '../../../sim/directory.ts';
import { Errno, fail } from '../../../sim/kernel/errno.ts';
import { Inotify } from '../descriptions/inotify.ts';
import type { Handlers } from '../guest/outcome.ts';
import type { Thread } from '../guest/thread.ts';

const IN = { ONLYDIR: 0x100_0000, DONT_FOLLOW: 0x200_0000 } as const;

function create({ process: { descriptors, files } }: Thread, flags: number): number {
  return descriptors.install(new Inotify(files.vfs.tree, flags), flags);
}

function instanceOf({ process }: Thread, fd: number): Inotify {
  const description = process.descriptors.get(fd);
  return description instanceof Inotify ? description : fail('EINVAL');
}

export const INOTIFY_CALLS: Handlers = {
  inotify_init: (thread) => create(thread, 0),
  inotify_init1: create,
  inotify_add_watch(thread, fd, name, mask) {
    const { files } = thread.process;
    const instance = instanceOf(thread, fd);
    if ((mask | 0) === 0) return new Errno('EINVAL');
    const { entry } = files.find(files.absolute(thread.memory.string(name)), (mask & IN.DONT_FOLLOW) === 0);
    if ((mask & IN.ONLYDIR) !== 0 && !(entry instanceof Directory)) return new Errno('ENOTDIR');
    return instance.add(entry, mask | 0);
  },
  inotify_rm_watch: (thread, fd, id) => instanceOf(thread, fd).remove(id | 0),
};
