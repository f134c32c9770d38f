/** The resolver of the C library against the simulated name server. */
import { existsSync, realpathSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { simDnsFaults } from '../../src/deployments/sim/faults/connection-faults.ts';
import { inContainers } from '../conformance/native/containers.ts';
import { CAN_RUN_GUESTS, inWorld, withGuests } from '../conformance/native/guest.ts';

/** The first line that `getent` prints, or its exit code. */
function getent(guests, words, settings) {
  const { stdout, exit } = guests.run(['getent', ...words], settings);
  return exit.code === 0 ? stdout.split('\n')[0].split(/\s+/).join(' ') : exit.code;
}

describe.runIf(CAN_RUN_GUESTS)(withGuests('native programs'), () => {
  it('resolve nodes by name over UDP and TCP, and by address', () => {
    inWorld({ nodes: ['n1', 'n2'] }, (guests) => {
      expect([
        getent(guests, ['ahosts', 'n2']),
        getent(guests, ['ahosts', 'n2'], { environment: { RES_OPTIONS: 'use-vc' } }),
        getent(guests, ['hosts', '10.0.0.2']),
        getent(guests, ['ahosts', 'n3']),
      ]).toEqual(['10.0.0.2 STREAM n2', '10.0.0.2 STREAM n2', '10.0.0.2 n2', 2]);
    });
  });

  it('meet the dns nemesis, except for their own name', () => {
    inWorld({ nodes: ['n1', 'n2'] }, (guests) => {
      const dns = simDnsFaults(guests.world, guests.kernel.network);
      dns.fail(['n1'], 'timeout');
      expect(['n1', 'n2'].map((name) => getent(guests, ['ahostsv4', name]))).toEqual([
        '10.0.0.1 STREAM n1',
        2,
      ]);
      expect(Math.round(guests.world.nowNs / 1e9)).toBe(10);
      expect(dns.heal(['n1']).evidence).toEqual({ lookupsFailed: 2 });
    });
  });
});

describe.runIf(CAN_RUN_GUESTS)(withGuests('a container'), () => {
  const root = { type: 'directory', mode: 0o755, uid: 0, gid: 0, mtimeMs: 0 };
  /** An empty image with the host's programs. */
  const base = {
    image: { id: 'empty', entry: (path) => (path === '/' ? root : undefined), names: () => [] },
    mounts: ['/usr', '/bin', '/lib', '/lib64']
      .filter(existsSync)
      .map((target) => ({ type: 'bind', source: realpathSync(target), target, isReadOnly: true })),
  };
  const standardHosts =
    '127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\n' +
    'ff00::0\tip6-mcastprefix\nff02::1\tip6-allnodes\nff02::2\tip6-allrouters\n';

  it("has Docker's files and its host name, and resolves the replicas of a service", () => {
    inContainers({ nodes: ['n1', 'n2', 'n3'] }, (world) => {
      world.create('n1', {
        ...base,
        hostname: 'me.example',
        extraHosts: [{ name: 'x', address: '10.9.9.9' }],
      });
      for (const node of ['n2', 'n3'])
        world.create(node, { ...base, networks: new Map([['default', ['web']]]) });
      const files = '/etc/hosts /etc/resolv.conf /etc/hostname /proc/sys/kernel/hostname';
      expect(world.run(`cat ${files}; uname -n`).stdout).toBe(
        `${standardHosts}10.9.9.9\tx\n10.0.0.1\tme.example me\nnameserver 127.0.0.11\noptions ndots:0\n` +
          'me.example\n'.repeat(3),
      );
      const { stdout } = world.run(['getent', 'ahosts', 'web']);
      expect(stdout.match(/\S+(?= +STREAM)/g).sort()).toEqual(['10.0.0.2', '10.0.0.3']);
    });
  });

  it('without a network has only loopback', () => {
    inContainers({}, (world) => {
      world.create('n1', { ...base, networks: new Map() });
      expect(world.run('cat /etc/hosts; cd /sys/class/net; echo *').stdout).toBe(`${standardHosts}lo\n`);
    });
  });

  it('connects a UDP socket to an address outside the network, but can send nothing there', () => {
    inContainers({}, (world) => {
      world.create('n1', base);
      const script = 'exec 3>/dev/udp/192.0.2.1/9; echo connected; echo >&3; : >/dev/tcp/192.0.2.1/9';
      const { stdout, stderr } = world.run(['bash', '-c', script]);
      expect(stdout).toBe('connected\n');
      expect(stderr).toMatch(/write error: Network is unreachable\n.*connect: Network is unreachable/);
    });
  });
});
