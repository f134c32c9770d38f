/** A gateway in front of an origin. The client ignores its abort signal. */
import type { MultiRoleTarget } from 'faultline';
import { operationClient, PEER_PORT, PORT, script } from '../operation-client.ts';

const httpProxy: MultiRoleTarget = {
  name: 'http-proxy',
  summary: 'unique ids from behind an http-proxy gateway',
  roles: {
    origin: { ports: [PEER_PORT], command: script(new URL('./origin.mjs', import.meta.url)) },
    gateway: {
      after: ['origin'],
      ports: [PORT],
      command: script(new URL('./gateway.mjs', import.meta.url)),
    },
  },
  clientRole: 'gateway',
  clients: { 'unique-ids': operationClient },
  settings: {
    onDisconnect: {
      doc: 'what the gateway itself does with the upstream request of a client that has gone',
      default: 'nothing',
      choices: ['nothing', 'abort'],
    },
  },
};

export default httpProxy;
