/**
 * Five processes on one file system that exclude each other with proper-lockfile. Runs on `sim` or `local`.
 */
import { fileURLToPath } from 'node:url';
import type { ServerTarget } from 'faultline';

const PORT = 7421;
const SERVER = fileURLToPath(new URL('./server.mjs', import.meta.url));

const target: ServerTarget = {
  name: 'proper-lockfile',
  summary: 'ids from a shared counter file, guarded by proper-lockfile',
  nodeCount: 5,
  ports: [PORT],
  command: ({ id, host, nodes, settings }) => {
    const mayReclaim = settings.reclaim === 'all' || id === nodes[0]?.id;
    return { run: ['node', SERVER, host, String(PORT), id, String(mayReclaim)] };
  },
  clients: {
    'unique-ids': ({ host }) => ({
      async invoke() {
        const response = await fetch(`http://${host}:${PORT}/`, { method: 'POST' });
        return { type: 'ok', value: await response.json() };
      },
    }),
  },
  // Definite because `fetch` never retries.
  errors: { ECONNREFUSED: 'connection-refused' },
  settings: {
    reclaim: { doc: 'the nodes that may take over a stale lock', default: 'all', choices: ['all', 'first'] },
  },
};

export default target;
