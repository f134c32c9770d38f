/** Asks the kernel which of a server's connections have data that the server has not read. */
import { readFileSync } from 'node:fs';

const LISTEN = '0A';
const ANY_ADDRESS = /^0+$/;

/**
 * The incoming connections in this network namespace that wait to be accepted, or have unread bytes. The
 * count may be too high: one in a backlog counts twice, and other servers may share the address. Undefined
 * without /proc.
 */
export function unreadRequests(host?: string): number | undefined {
  const tables = ['tcp', 'tcp6'].flatMap((name) => {
    try {
      return [readFileSync(`/proc/self/net/${name}`, 'utf8')];
    } catch {
      return [];
    }
  });
  if (tables.length === 0) return undefined;
  const own = host === undefined ? '' : hexOf(host);
  const sockets = tables
    .flatMap((table) => table.trim().split('\n').slice(1))
    .map((row) => {
      const [, local = '', , state, queues = ''] = row.trim().split(/\s+/);
      const [address = '', port = ''] = local.split(':');
      const queued = Number.parseInt(queues.split(':')[1]!, 16);
      return { address, port: Number.parseInt(port, 16), isListener: state === LISTEN, queued };
    })
    .filter(({ address }) => address.endsWith(own) || ANY_ADDRESS.test(address));
  const served = sockets.flatMap(({ isListener, port }) => (isListener ? port : []));
  // The receive queue of a listener is the number of connections in its backlog.
  return sockets
    .filter(({ port }) => served.includes(port))
    .reduce((sum, { isListener, queued }) => sum + (isListener ? queued : Math.min(queued, 1)), 0);
}

/** An IPv4 address as the kernel of a little-endian machine prints it. A host name matches any address. */
function hexOf(host: string): string {
  if (!/^\d+(\.\d+){3}$/.test(host)) return '';
  return Buffer.from(host.split('.').map(Number).reverse()).toString('hex').toUpperCase();
}
