/** A Socket.IO server with connection state recovery, and replicas that exchange their updates through it. */
import type { MultiRoleTarget } from 'faultline';
import { operationClient, PEER_PORT, PORT, script } from '../operation-client.ts';

const socketIo: MultiRoleTarget = {
  name: 'socket-io',
  summary: 'counters and a set, replicated through a Socket.IO server',
  roles: {
    hub: { ports: [PEER_PORT], command: script(new URL('./hub.mjs', import.meta.url)) },
    replica: {
      count: 2,
      after: ['hub'],
      ports: [PORT],
      command: script(new URL('./replica.mjs', import.meta.url)),
    },
  },
  clientRole: 'replica',
  clients: { crdt: operationClient },
  settings: {
    recovery: {
      doc: 'connection state recovery; without it, every connection gets the whole state',
      default: 'on',
      choices: ['on', 'off'],
    },
    authenticationMs: {
      doc: 'the duration of a middleware that recovered sessions pass too; 0 for none',
      default: 0,
    },
  },
};

export default socketIo;
