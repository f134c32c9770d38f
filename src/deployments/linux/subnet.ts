/**
 * Picks subnets for a run from the range reserved for network benchmarks (RFC 2544, 198.18.0.0/15), so that
 * they shadow no real address.
 */
import { randomInt } from 'node:crypto';
import { FaultlineError } from '../../core/errors.ts';
import { hostRoutes, overlap, type Route } from './routes.ts';

const BENCHMARKING = Array.from({ length: 512 }, (_, i) => `198.${18 + (i >> 8)}.${i % 256}`);
/** Reserved for documentation (RFC 5737). Some VPNs and proxies route the whole benchmarking range. */
const DOCUMENTATION = ['192.0.2', '198.51.100', '203.0.113'];

/** The first three octets of a subnet that this machine has no route to: `198.19.7` for 198.19.7.0/24. */
export function freeSubnet(routes: readonly Route[] = hostRoutes()): string {
  const routeTo = (octets: string): Route | undefined =>
    routes.find(({ subnet }) => overlap(subnet, `${octets}.0/24`));
  for (const range of [BENCHMARKING, DOCUMENTATION]) {
    // A random start keeps concurrent runs apart.
    const start = randomInt(range.length);
    const free = [...range.slice(start), ...range.slice(0, start)].find((each) => !routeTo(each));
    if (free !== undefined) return free;
  }
  const { subnet, device } = routeTo(BENCHMARKING[0]!)!;
  throw new FaultlineError(
    'no-free-subnet',
    `this machine has routes to all subnets that a run may use, such as ${subnet} on ${device}; ` +
      'if earlier runs left them, "faultline heal" removes them',
  );
}
