/** The address ranges that this machine reaches by routes of their own, which a run must not shadow. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { BlockList, isIP, isIPv6 } from 'node:net';
import { endianness, networkInterfaces } from 'node:os';

export interface Route {
  /** In CIDR notation. */
  readonly subnet: string;
  readonly device: string;
}

/** Wider routes are default routes in pieces, like the 0.0.0.0/1 and 128.0.0.0/1 of a VPN. */
const PREFIX_MIN = 8;
const MAIN_TABLE = '/proc/net/route';

export function hostRoutes(): Route[] {
  const attached = Object.entries(networkInterfaces()).flatMap(([device, addresses = []]) =>
    addresses.flatMap(({ cidr }) => (cidr === null ? [] : { subnet: cidr, device })),
  );
  return [...routingTables(), ...attached];
}

function routingTables(): Route[] {
  try {
    // Only `ip` shows the other tables, where VPNs such as Tailscale have their routes.
    const args = ['-json', 'route', 'show', 'table', 'all'];
    // Not execa: loading it would add about 0.1 s to the start of every run that needs a subnet.
    return routesInJson(execFileSync('ip', args, { encoding: 'utf8', stdio: 'pipe', maxBuffer: Infinity }));
  } catch {
    return existsSync(MAIN_TABLE) ? routesInProc(readFileSync(MAIN_TABLE, 'utf8')) : [];
  }
}

/** Parses the output of `ip -json route`. */
export function routesInJson(text: string): Route[] {
  const entries = JSON.parse(text) as { dst: string; dev?: string; type?: string }[];
  return entries.flatMap(({ dst, dev: device = 'several interfaces', type = 'unicast' }) => {
    const [address = '', bits = isIPv6(address) ? 128 : 32] = dst.split('/');
    const isSpecific = type === 'unicast' && isIP(address) !== 0 && Number(bits) >= PREFIX_MIN;
    return isSpecific ? { subnet: `${address}/${bits}`, device } : [];
  });
}

/** Parses /proc/net/route, whose addresses are hexadecimal, in the machine's byte order. */
export function routesInProc(text: string): Route[] {
  const rows = text.trim().split('\n').slice(1);
  return rows.flatMap((row) => {
    const [device = '', destination = '', , , , , , mask = ''] = row.split(/\s+/);
    const octets = [...Buffer.from(destination, 'hex')];
    if (endianness() === 'LE') octets.reverse();
    const bits = Number.parseInt(mask, 16).toString(2).replaceAll('0', '').length;
    return bits >= PREFIX_MIN ? { subnet: `${octets.join('.')}/${bits}`, device } : [];
  });
}

export function overlap(a: string, b: string): boolean {
  return contains(a, b) || contains(b, a);
}

function contains(outer: string, inner: string): boolean {
  const [[base = '', bits], [address = '']] = [outer.split('/'), inner.split('/')];
  const family = isIPv6(base) ? 'ipv6' : 'ipv4';
  const list = new BlockList();
  try {
    list.addSubnet(base, Number(bits), family);
  } catch {
    // The engine reports a malformed subnet.
    return false;
  }
  return list.check(address, family);
}
