/** A ShareDB server, and two editors that add entries to the same document. */
import type { MultiRoleTarget } from 'faultline';
import { operationClient, PEER_PORT, PORT, script } from '../operation-client.ts';

const shareDb: MultiRoleTarget = {
  name: 'sharedb',
  summary: 'sets in a ShareDB document',
  roles: {
    hub: { ports: [PEER_PORT], command: script(new URL('./hub.mjs', import.meta.url)) },
    editor: {
      count: 2,
      after: ['hub'],
      ports: [PORT],
      command: script(new URL('./editor.mjs', import.meta.url)),
    },
  },
  clientRole: 'editor',
  clients: { set: operationClient },
  settings: {
    package: {
      doc: 'the ShareDB to run: 1.0.0-beta.23, or 7.0.0 under its alias',
      default: 'sharedb',
      choices: ['sharedb', 'sharedb-fixed'],
    },
  },
};

export default shareDb;
