/**
 * Forwards connections. Two of these and a Unix socket join the host's loopback to the cluster's API server.
 */
import { once } from 'node:events';
import net from 'node:net';

/** `from` and `to` are a host and a port, or a path. Resolves to the listening server. */
export async function forward(from, to) {
  const server = net.createServer({ allowHalfOpen: true, noDelay: true }, (near) => {
    const far = net.connect({ ...to, allowHalfOpen: true, noDelay: true });
    near.on('error', () => far.destroy()).pipe(far);
    far.on('error', () => near.destroy()).pipe(near);
  });
  await once(server.listen(from), 'listening');
  return server;
}
