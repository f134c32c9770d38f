/** A single PostgreSQL server from Debian. */
import { postgres as postgresRole, type ServerNode, type ServerTarget } from '../../../src/index.ts';
import { createTables, ERRORS, SqlClient, WORK } from '../shared/sql.ts';
import { connect } from './connection.ts';

export const CONFIG = {
  max_connections: 200,
  // The workloads deadlock often; with the default of 1 s, they would spend most of a run waiting.
  deadlock_timeout: '20ms',
};

// The server is the system under test, so no restart policy covers up its exits.
const { install, ports, command, ready } = postgresRole({
  config: ({ settings }) => ({ ...CONFIG, synchronous_commit: settings.synchronousCommit! }),
});

const client = (workload: keyof typeof WORK) => async (node: ServerNode) =>
  new SqlClient(await connect(node), WORK[workload]);

const postgres: ServerTarget = {
  name: 'postgres',
  summary: 'a single PostgreSQL server from Debian',
  nodeCount: 1,
  install,
  ports,
  command,
  ready,
  setUp: async ([node]) => {
    const sql = await connect(node!);
    await createTables(sql).finally(() => sql.close());
  },
  clients: { append: client('append'), bank: client('bank'), set: client('set') },
  errors: ERRORS,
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
