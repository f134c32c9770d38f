/** The file systems of a machine, in the formats of `/proc/mounts` and `/proc/self/mountinfo`. */
import { dataDirectory } from '../../../sim/kernel/fs/file-tree.ts';
import { lines } from './proc-nodes.ts';
import type { GuestProcess } from './process.ts';

const OPTIONS = 'rw,relatime';

interface Mount {
  readonly source: string;
  readonly path: string;
  readonly type: string;
}

function mountsOf({ machine }: GuestProcess): Mount[] {
  return [
    { source: '/dev/vda', path: '/', type: 'ext4' },
    { source: 'proc', path: '/proc', type: 'proc' },
    { source: 'sysfs', path: '/sys', type: 'sysfs' },
    { source: 'udev', path: '/dev', type: 'devtmpfs' },
    { source: 'tmpfs', path: '/dev/shm', type: 'tmpfs' },
    { source: '/dev/vdb', path: dataDirectory(machine.name), type: 'ext4' },
  ];
}

export function mountTable(process: GuestProcess): string {
  return lines(
    ...mountsOf(process).map(({ source, path, type }) => `${source} ${path} ${type} ${OPTIONS} 0 0`),
  );
}

export function mountInfo(process: GuestProcess): string {
  const { files } = process;
  return lines(
    ...mountsOf(process).map(({ source, path, type }, i) => {
      const { dev } = files.stat(files.find(path, true));
      return `${i + 1} 1 ${dev >> 8}:${dev & 0xff} / ${path} ${OPTIONS} - ${type} ${source} rw`;
    }),
  );
}
