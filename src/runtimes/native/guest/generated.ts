/** The files that describe the machine. They are the same on every host. */

import { MEMORY_BYTES } from '../../../sim/kernel/kernel.ts';
import { addressOf, LOOPBACK } from '../../../sim/kernel/net/addresses.ts';
import { USER_ID } from '../../../sim/kernel/task.ts';
import type { GuestProcess } from './process.ts';

const USER = 'faultline';
const MEMORY_KB = MEMORY_BYTES / 1024;
/** Every process claims this size, because the real one depends on the host. */
const RESIDENT_PAGES = 4096;

const lines = (...all: readonly string[]): string => all.map((line) => `${line}\n`).join('');

/** Null for a file that is hidden, because its content would differ between hosts. */
export const GENERATED: Readonly<Record<string, ((process: GuestProcess) => string) | null>> = {
  '/etc/passwd': () => lines('root:x:0:0::/root:/bin/sh', `${USER}:x:${USER_ID}:${USER_ID}::/tmp:/bin/sh`),
  '/etc/group': () => lines('root:x:0:', `${USER}:x:${USER_ID}:`),
  '/etc/nsswitch.conf': () => lines('passwd: files', 'group: files', 'hosts: files'),
  '/etc/resolv.conf': () => '',
  '/etc/hostname': ({ machine }) => lines(machine.name),
  '/etc/hosts': ({ machine: { kernel } }) =>
    lines(
      `${LOOPBACK} localhost`,
      ...kernel.world.nodes.map((id) => `${addressOf(kernel.world.machine(id))} ${id}`),
    ),
  '/etc/localtime': null,
  '/etc/timezone': null,
  '/etc/machine-id': null,
  '/etc/ld.so.preload': null,
  '/sys/devices/system/cpu/online': () => lines('0'),
  '/sys/devices/system/cpu/possible': () => lines('0'),
  '/proc/cpuinfo': () => lines('processor\t: 0', 'model name\t: simulated', 'cpu MHz\t\t: 1000.000', ''),
  '/proc/loadavg': () => lines('0.00 0.00 0.00 1/1 1'),
  '/proc/meminfo': () =>
    lines(`MemTotal: ${MEMORY_KB} kB`, `MemFree: ${MEMORY_KB / 2} kB`, `MemAvailable: ${MEMORY_KB / 2} kB`),
  '/proc/stat': () => lines('cpu  0 0 0 0 0 0 0 0 0 0', 'cpu0 0 0 0 0 0 0 0 0 0 0', 'btime 1699999000'),
  '/proc/sys/net/core/somaxconn': () => lines('4096'),
  '/proc/sys/vm/overcommit_memory': () => lines('1'),
  '/proc/self/cmdline': ({ image }) => image.argv.map((word) => `${word}\0`).join(''),
  // glibc finds the stack of the first thread here.
  '/proc/self/maps': () => lines('7ffffffde000-7ffffffff000 rw-p 00000000 00:00 0 [stack]'),
  '/proc/self/statm': () => lines(`${RESIDENT_PAGES} ${RESIDENT_PAGES} 0 0 0 0 0`),
  '/proc/self/stat': ({ pid, name, parent, groupId, sessionId, threads }) => {
    const identity = `${pid} (${name.slice(0, 15)}) R ${parent?.pid ?? 1} ${groupId} ${sessionId}`;
    const size = `${RESIDENT_PAGES * 4096} ${RESIDENT_PAGES}`;
    return lines(`${identity} 0 -1${' 0'.repeat(9)} 20 0 ${threads.length} 0 0 ${size}${' 0'.repeat(28)}`);
  },
};
