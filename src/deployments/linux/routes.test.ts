import { endianness } from 'node:os';
import { expect, it } from 'vitest';
import { routesInJson, routesInProc } from './routes.ts';
import { freeSubnet } from './subnet.ts';

const vpn = (...subnets) => subnets.map((subnet) => ({ subnet, device: 'tun0' }));

it('reads the routes of every table, except default routes', () => {
  const routes = ['default', '128.0.0.0/1', '10.0.0.0/8', '198.18.3.4', 'fd00:1::/64'].map((dst) => ({
    dst,
    dev: 'tun0',
    table: '52',
  }));
  expect(routesInJson(JSON.stringify([...routes, { type: 'blackhole', dst: '172.16.0.0/12' }]))).toEqual(
    vpn('10.0.0.0/8', '198.18.3.4/32', 'fd00:1::/64'),
  );
});

it('reads the main table without ip', () => {
  const hex = (...octets) => Buffer.from(endianness() === 'LE' ? octets.reverse() : octets).toString('hex');
  const row = (destination, mask) => `tun0\t${destination}\t00000000\t0001\t0\t0\t0\t${mask}\t0\t0\t0  \n`;
  const rows = [row(hex(0, 0, 0, 0), hex(0, 0, 0, 0)), row(hex(198, 18, 0, 0), hex(255, 254, 0, 0))];
  expect(routesInProc(`Iface\tDestination\n${rows.join('')}`)).toEqual(vpn('198.18.0.0/15'));
});

it('picks a subnet that no route covers or lies in', () => {
  const blocks = [1, 2, 3, 4, 5, 6, 7].map((i) => `198.19.${256 - 2 ** (i + 1)}.0/${24 - i}`);
  expect(freeSubnet(vpn('198.18.0.1/16', ...blocks, '198.19.254.9/32'))).toBe('198.19.255');
  expect(freeSubnet(vpn('198.0.0.0/8', '192.0.2.2/24'))).toBe('203.0.113');
  expect(() => freeSubnet(vpn('198.0.0.0/8', '192.0.2.2/24', '203.0.113.0/25'))).toThrow(
    'such as 198.0.0.0/8 on tun0',
  );
});
