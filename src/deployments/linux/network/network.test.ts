/** What needs no kernel. `test/deployments/network-conformance.ts` tests the faults themselves. */
import { endianness } from 'node:os';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { CLIENTS } from '../../../core/cluster.ts';
import { errorResponse } from './dns-filter.ts';
import { tableOf } from './placements.ts';
import { SlowLink } from './slow-link.ts';
import { parseSockets } from './sockets.ts';
import { Traffic } from './traffic.ts';

afterEach(() => vi.useRealTimers());

describe('on a host with SSH on port 2222', () => {
  const setup = { needs: [], id: 1, peers: { n2: ['10.0.0.2'] }, clientPorts: [5432] };
  const traffic = new Traffic(setup, '10.0.0.9 50000 10.0.0.1 2222');

  it.each([
    ['a node, on any port', 'n2', 80, '10.0.0.2', true],
    ['SSH from a node', 'n2', 2222, '10.0.0.2', false],
    ['a client', CLIENTS, 5432, '10.0.0.9', true],
    ['a node as a client', CLIENTS, 5432, '10.0.0.2', false],
    ["the host's other services", CLIENTS, 80, '10.0.0.9', false],
    ['the server itself as a client', CLIENTS, 5432, '127.0.0.1', false],
  ])('whether a fault affects %s', (_, peer, port, address, isAffected) => {
    const connection = { local: { address: '10.0.0.1', port }, remote: { address, port: 50_000 } };
    expect(traffic.includes({ peer, direction: 'in' }, connection, true)).toBe(isAffected);
  });

  it('the first rule spares SSH', () => {
    const rules = traffic.rules(traffic.allFlows.map((flow) => ({ flow, action: '-j DROP' })));
    for (const [first] of Object.values(rules))
      expect(first).toBe('-p tcp -m multiport --ports 22,2222 -j RETURN');
  });
});

it('keeps the IPv6 addresses of peers out of the rules for IPv4, and spares neighbor discovery', () => {
  const peers = { a: ['10.0.0.1', 'fd00::1'], b: ['10.0.0.2'] };
  const traffic = new Traffic({ needs: [], id: 1, peers, coversIpv6: true, isPod: true });
  const cut = (peer) => [{ flow: { peer, direction: 'in' }, action: '-j DROP' }];
  expect(traffic.peers).toEqual({ a: ['10.0.0.1'], b: ['10.0.0.2'] });
  expect(traffic.rules(cut('a'))).toEqual({ in: ['! -i lo -s 10.0.0.1  -j DROP'], out: [] });
  expect(traffic.ipv6Rules(cut('a')).in).toEqual([
    expect.stringMatching(/neighbor-solicitation -j RETURN/),
    expect.stringMatching(/neighbor-advertisement -j RETURN/),
    '! -i lo -s fd00::1  -j DROP',
  ]);
  expect(traffic.ipv6Rules(cut('b'))).toEqual({ in: [], out: [] });
});

it('a slow link adds its delay to the transmission time, keeps the order, and is flushed', () => {
  vi.useFakeTimers();
  const link = new SlowLink({ delayMs: 2000, bytesPerSecond: 1000 });
  const startMs = performance.now();
  const arrivals: number[] = [];
  for (const bytes of [100, 400, 9000]) link.push(bytes, () => arrivals.push(performance.now() - startMs));
  vi.advanceTimersByTime(3000);
  link.flush();
  expect(arrivals).toEqual([2100, 2500, 3000]);
});

it.runIf(endianness() === 'LE')('sockets include the IPv4 connections of a dual-stack listener', () => {
  const [any, mapped, ipv6] = ['0'.repeat(32), '0000000000000000FFFF0000', `${'0'.repeat(24)}01000000`];
  const { sockets } = parseSockets(
    [
      '   0: 0100000A:C350 0200000A:0050 04 00000000:00000000',
      `   0: ${any}:1538 ${any}:0000 0A 00000000:00000000`,
      `   1: ${mapped}0100000A:1538 ${mapped}0200000A:C351 01 00000000:00000000`,
      `   2: ${ipv6}:1538 ${ipv6}:C352 01 00000000:00000000`,
    ].join('\n'),
  );
  expect(sockets).toMatchObject([
    { remote: { address: '10.0.0.2', port: 80 }, state: 'closing', isAccepted: false },
    { local: { address: '10.0.0.1', port: 5432 }, state: 'established', isAccepted: true },
  ]);
});

it('a DNS error repeats the question without the additional records, and garbage gets no response', () => {
  const question = '0264620000010001';
  const query = Buffer.from(`abcd01200001000000000001${question}00002904d0000000000000`, 'hex');
  expect(errorResponse(query, 3)?.toString('hex')).toBe(`abcd81830001000000000000${question}`);
  for (let bytes = 0; bytes < 20; bytes++) expect(errorResponse(query.subarray(0, bytes), 3)).toBeUndefined();
});

it('a leftover chain is looked for in its own table', () => {
  const chains = ['FAULTLINE-7', 'FAULTLINE-7-power-out', 'FAULTLINE-7-shape-in', 'FAULTLINE-7-dns-out'];
  expect(chains.map(tableOf)).toEqual(['filter', 'filter', 'mangle', 'raw']);
});

it.runIf(endianness() === 'LE')('a port is on loopback only if all of its listeners are', () => {
  const [any, ipv6] = ['0'.repeat(32), `${'0'.repeat(24)}01000000`];
  const bound = [
    '0100007F:0001',
    `${ipv6}:0002`,
    '0100007F:0003',
    '0100000A:0003',
    '00000000:0004',
    `${any}:0005`,
  ];
  const table = bound.map((local, i) => `   ${i}: ${local} 00000000:0000 0A 00000000:00000000`).join('\n');
  expect([...parseSockets(table).loopbackPorts]).toEqual([1, 2]);
});
