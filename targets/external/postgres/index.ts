/** A single PostgreSQL server from Debian. */
import type { ClientDescription, ServerTarget } from '../../../src/index.ts';
import { postgres as postgresRole } from '../../../src/server-sdk.ts';
import { SCHEMA, sqlClients } from './clients.ts';

export const CONFIG = {
  max_connections: 200,
  // The workloads deadlock often; with the default of 1 s, they would spend most of a run waiting.
  deadlock_timeout: '20ms',
};

// The server is the system under test, so no restart policy covers up its exits.
const { install, ports, command, ready } = postgresRole({
  schema: SCHEMA,
  config: ({ settings }) => ({ ...CONFIG, synchronous_commit: settings.synchronousCommit! }),
});

const postgres: ServerTarget<ClientDescription> = {
  name: 'postgres',
  summary: 'a single PostgreSQL server from Debian',
  nodeCount: 1,
  install,
  ports,
  command,
  ready,
  clients: sqlClients('postgres'),
  settings: {
    isolation: {
      doc: 'transaction isolation level',
      default: 'serializable',
      choices: ['serializable', 'repeatable read', 'read committed'],
    },
    synchronousCommit: {
      doc: 'whether a commit waits for the WAL to be flushed',
      default: 'on',
      choices: ['on', 'off'],
    },
  },
};

export default postgres;
