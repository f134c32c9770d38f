/** Yjs over `ws`. Its document is in memory here, so it is tested without kills. */
import type { ServerTarget } from 'faultline';
import { operationClient, PORT, script } from '../operation-client.ts';

const yjs: ServerTarget = {
  name: 'yjs',
  summary: 'lists in a Yjs document, replicated over WebSockets',
  nodeCount: 3,
  ports: [PORT],
  command: script(new URL('./server.mjs', import.meta.url)),
  clients: { sequence: operationClient },
};

export default yjs;
