/** @markwylde/liferaft. Its log is in memory here, so it is tested without kills. */
import type { ServerTarget } from 'faultline';
import { operationClient, PORT, script } from '../operation-client.ts';

const liferaft: ServerTarget = {
  name: 'liferaft',
  summary: 'sets, replicated with liferaft',
  nodeCount: 3,
  ports: [PORT],
  command: script(new URL('./server.mjs', import.meta.url)),
  clients: { set: operationClient },
};

export default liferaft;
