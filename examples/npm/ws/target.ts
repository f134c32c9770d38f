/** A source of ticks, and a subscriber that only ever receives. */
import type { MultiRoleTarget } from 'faultline';
import { operationClient, PEER_PORT, PORT, script } from '../operation-client.ts';

const subscription: MultiRoleTarget = {
  name: 'ws',
  summary: 'a WebSocket subscriber that needs its feed to respond',
  roles: {
    source: { ports: [PEER_PORT], command: script(new URL('./source.mjs', import.meta.url)) },
    subscriber: {
      after: ['source'],
      ports: [PORT],
      command: script(new URL('./subscriber.mjs', import.meta.url)),
    },
  },
  clientRole: 'subscriber',
  clients: { 'unique-ids': operationClient },
  settings: {
    silenceMs: {
      doc: 'the subscriber reconnects after this long without a message; 0 for never',
      default: 0,
    },
  },
};

export default subscription;
