/**
 * The least privileges with which the agent can run a node as another user and inject this run's faults.
 */
import type { HostConfig } from 'dockerode';
import type { Capability } from '../../core/cluster.ts';
import { controllersFor } from '../linux/agent/node-cgroup.ts';
import { needsOwnFileSystem } from '../linux/agent/node-disk.ts';

/** Needed to chown the node's files, start its process as another user, signal it and read its files. */
const ALWAYS = ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'KILL', 'SETGID', 'SETUID'];

/** Mounting a disk image needs a loop device, which the kernel creates on demand. */
const MOUNTS: HostConfig = {
  Binds: ['/dev:/dev'],
  // The bind would also expose the shared memory of the host's programs.
  Tmpfs: { '/dev/shm': 'rw,nosuid,nodev,mode=1777' },
  DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
};

export type Privileges = Pick<
  HostConfig,
  'Binds' | 'CapAdd' | 'CapDrop' | 'DeviceCgroupRules' | 'SecurityOpt' | 'Tmpfs'
>;

export function privilegesFor(needs: readonly Capability[]): Privileges {
  const filters = needs.some((need) => need.startsWith('net.') || need === 'disk.power-failure');
  const mounts = needsOwnFileSystem(needs);
  const mountsOrRemounts = mounts || controllersFor(needs).length > 0;
  return {
    CapDrop: ['ALL'],
    CapAdd: [
      ...ALWAYS,
      ...(filters ? ['NET_ADMIN', 'NET_RAW'] : []),
      ...(mountsOrRemounts ? ['SYS_ADMIN'] : []),
    ],
    // The default AppArmor profile forbids every mount.
    SecurityOpt: ['no-new-privileges', ...(mountsOrRemounts ? ['apparmor=unconfined'] : [])],
    ...(mounts ? MOUNTS : {}),
  };
}
