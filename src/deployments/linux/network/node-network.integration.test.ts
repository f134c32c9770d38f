import { expect, it, vi } from 'vitest';
import { NodeNetwork } from './node-network.ts';

it.each([
  ['net.reset', 'connection faults'],
  ['net.dns', 'DNS faults'],
])('a machine without perl is rejected for %s', async (need, faults) => {
  vi.stubEnv('PATH', '/nonexistent');
  const network = new NodeNetwork({ needs: [need], peers: {}, id: 1, clientPorts: [] }, () => {});
  await expect(network.prepare()).rejects.toThrow(
    `install perl and iptables: ${faults} need perl, iptables and a kernel with NFQUEUE: perl is not installed`,
  );
  await network.remove();
});
