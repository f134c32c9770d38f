/** `node:os`: the same machine for every run. */
import os from 'node:os';
import { MEMORY_BYTES } from '../../../sim/kernel/kernel.ts';
import { addressOf } from '../../../sim/kernel/net/addresses.ts';
import type { NodeHost } from '../host.ts';
import { overriding } from './unsupported.ts';

const CPU = { model: 'simulated', speed: 2000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } };

function simulatedOs(host: NodeHost): object {
  const { machine } = host.process;
  const variable = (name: string) => host.builtin<NodeJS.Process>('process').env[name];
  const homedir = () => variable('HOME') ?? '/tmp';
  const nic = (address: string, internal: boolean) => [
    {
      address,
      netmask: '255.0.0.0',
      family: 'IPv4',
      mac: '00:00:00:00:00:00',
      internal,
      cidr: `${address}/8`,
    },
  ];
  return overriding(os, {
    hostname: () => machine.id,
    tmpdir: () => variable('TMPDIR') ?? '/tmp',
    homedir,
    userInfo: () => ({ uid: 1000, gid: 1000, username: 'node', homedir: homedir(), shell: '/bin/sh' }),
    uptime: () => machine.clock.monotonicMs(host.world.nowNs) / 1000,
    cpus: () => [structuredClone(CPU)],
    availableParallelism: () => 1,
    loadavg: () => [0, 0, 0],
    totalmem: () => MEMORY_BYTES,
    freemem: () => MEMORY_BYTES / 2,
    release: () => '6.0.0',
    version: () => 'simulated',
    getPriority: () => 0,
    setPriority: () => {},
    networkInterfaces: () => ({ lo: nic('127.0.0.1', true), eth0: nic(addressOf(machine), false) }),
  });
}

export const OS_MODULES = { os: simulatedOs } as const;
