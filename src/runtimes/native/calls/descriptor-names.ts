/** The targets of the links in `/proc/PID/fd`. */
import type { Description } from '../../../sim/kernel/descriptors.ts';
import { fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { Epoll } from '../descriptions/epoll.ts';
import { EventFd, SignalFd, TimerFd } from '../descriptions/events.ts';
import { Inotify } from '../descriptions/inotify.ts';
import { PipeEnd } from '../descriptions/pipe.ts';
import { Socket } from '../descriptions/socket.ts';
import type { Thread } from '../guest/thread.ts';
import { statOfDescription } from './files.ts';

const ANONYMOUS = [
  [Epoll, '[eventpoll]'],
  [EventFd, '[eventfd]'],
  [Inotify, 'inotify'],
  [SignalFd, '[signalfd]'],
  [TimerFd, '[timerfd]'],
] as const;

export function nameOfDescription(thread: Thread, description: Description): string {
  const { files } = thread.process;
  const numbered = (kind: string): string => `${kind}:[${statOfDescription(thread, description).ino}]`;
  if (description instanceof Socket) return numbered('socket');
  if (description instanceof PipeEnd)
    return description.fifo === undefined ? numbered('pipe') : files.nameOf(description.fifo);
  if (description instanceof OpenFile)
    return files.vfs.tree.attributes(description.entry).device?.startsWith('std') === true
      ? numbered('pipe')
      : files.nameOf(description);
  const [, name] = ANONYMOUS.find(([kind]) => description instanceof kind) ?? fail('ENOENT');
  return `anon_inode:${name}`;
}
