/** A single PostgreSQL server from Debian. */
import type { ServerCommand, ServerNode, ServerTarget } from '../../../src/index.ts';
import { createTables, ERRORS, SqlClient, WORK } from '../shared/sql.ts';
import { connect, PORT, USER } from './connection.ts';
import { SERVER_PATTERN, startPostgres, withPostgres } from './programs.ts';

function command({ host, settings }: ServerNode): ServerCommand {
  const options = {
    listen_addresses: host,
    port: PORT,
    unix_socket_directories: '',
    synchronous_commit: settings.synchronousCommit,
    max_connections: 200,
    // The workloads deadlock often; with the default of 1 s, they would spend most of a run waiting.
    deadlock_timeout: '20ms',
  };
  const flags = Object.entries(options).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  return {
    prepare: [
      withPostgres([
        'initdb',
        '-D',
        'pg',
        '-U',
        USER,
        '--auth=trust',
        '--encoding=UTF8',
        '--no-locale',
        '--no-sync',
      ]),
      ['sh', '-c', 'echo "host all,replication all all trust" >> pg/pg_hba.conf && sync -f pg'],
    ],
    run: startPostgres(flags),
    refusesRoot: true,
  };
}

const client = (workload: keyof typeof WORK) => async (node: ServerNode) =>
  new SqlClient(await connect(node), WORK[workload]);

const postgres: ServerTarget = {
  name: 'postgres',
  summary: 'a single PostgreSQL server from Debian',
  nodeCount: 1,
  install: { programs: [SERVER_PATTERN], packages: ['postgresql'] },
  ports: [PORT],
  command,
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
