/** Where the iptables chains of each kind of fault are attached. */

/**
 * A queued packet that is accepted skips the rest of its built-in chain. So each user of a queue has built-in
 * chains of its own, and none is in `filter`, where the host has its firewall.
 */
export const PLACEMENTS = {
  cut: { table: 'filter', in: 'INPUT', out: 'OUTPUT' },
  power: { table: 'filter', in: 'INPUT', out: 'OUTPUT' },
  track: { table: 'filter', in: 'INPUT', out: 'OUTPUT' },
  shape: { table: 'mangle', in: 'INPUT', out: 'POSTROUTING' },
  tcp: { table: 'mangle', in: 'PREROUTING', out: 'OUTPUT' },
  dns: { table: 'raw', in: 'PREROUTING', out: 'OUTPUT' },
  link: { table: 'security', in: 'INPUT', out: 'OUTPUT' },
} as const;

/** The table of a chain named `FAULTLINE-ID-PURPOSE-DIRECTION`, or `FAULTLINE-ID` by an earlier version. */
export function tableOf(chain: string): string {
  const [, , purpose] = chain.split('-');
  return Object.entries(PLACEMENTS).find(([name]) => name === purpose)?.[1].table ?? 'filter';
}
