/**
 * Tests the counters of any server that speaks the Redis protocol. Put `redis-server` into `command` to test
 * Redis.
 */
import { fileURLToPath } from 'node:url';
import type { ClientDescription, ServerTarget } from 'faultline';

const PORT = 7412;
const SERVER = fileURLToPath(new URL('./server.mjs', import.meta.url));

const counters: ServerTarget<ClientDescription> = {
  name: 'redis-protocol',
  summary: 'counters over the protocol of Redis',
  nodeCount: 1,
  ports: [PORT],
  command: ({ host }) => ({ run: [process.execPath, SERVER, host, String(PORT)] }),
  clients: { counter: { redis: { add: 'INCRBY counter-{key} {value}', read: 'GET counter-{key}' } } },
};

export default counters;
