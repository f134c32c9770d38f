/** A Node program's view of the kernel's file tree. */
import type { Vfs } from '../../../sim/kernel/fs/vfs.ts';
import type { NodeHost } from '../host.ts';

/** Its script and its working directory stay visible, even in a directory that the simulator masks. */
export function vfsOf(host: NodeHost): Vfs {
  const { kernel, task } = host;
  for (const path of [host.builtin<NodeJS.Process>('process').argv[1], task.cwd])
    if (path !== undefined) kernel.files.expose(path);
  return kernel.vfsOf(task);
}
