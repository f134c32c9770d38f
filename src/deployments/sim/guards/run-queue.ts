/** How long this thread has been ready to run and without a core. Only Linux reports it. */
import { openSync, readSync } from 'node:fs';

const LINE = Buffer.alloc(80);
let fd: number | null | undefined;

function open(): number | null {
  try {
    return openSync('/proc/thread-self/schedstat', 'r');
  } catch {
    return null;
  }
}

export const runQueue = {
  /** After its first call it uses nothing that Node shares, so a stall listener may call it. */
  waitedMs(): number {
    if (fd === undefined) fd = open();
    if (fd === null) return 0;
    const [, waitedNs] = LINE.toString('latin1', 0, readSync(fd, LINE, 0, LINE.length, 0)).split(' ');
    return Number(waitedNs) / 1e6;
  },
};
