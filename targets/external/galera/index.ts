/** MariaDB Galera Cluster from Debian. Every node accepts writes, and each client stays with its own node. */
import type { ServerCommand, ServerNode, ServerTarget } from '../../../src/index.ts';
import { connect, PORT } from '../mariadb/connection.ts';
import mariadb from '../mariadb/index.ts';

const GROUP_PORT = 4567;
/** Incremental and full state transfers. */
const IST_PORT = 4568;
const SST_PORT = 4444;

/** Only the very first start bootstraps; after a restart, that would create a second cluster. */
const BOOTSTRAP_ONCE =
  '[ -e db/grastate.dat ] || set -- "$@" --wsrep-new-cluster --init-file=../grants.sql; exec "$@"';

function command(node: ServerNode): ServerCommand {
  const { id, host, nodes, settings } = node;
  const provider = [
    `gmcast.listen_addr=tcp://${host}:${GROUP_PORT}`,
    `ist.recv_addr=${host}:${IST_PORT}`,
    'gcache.size=16M',
  ];
  const options = {
    'binlog-format': 'ROW',
    'innodb-autoinc-lock-mode': 2,
    // A state transfer copies the redo log, which is 96 MB by default.
    'innodb-log-file-size': '8M',
    'wsrep-on': 'ON',
    'wsrep-provider': '/usr/lib/galera/libgalera_smm.so',
    'wsrep-provider-options': provider.join(';'),
    'wsrep-cluster-address': `gcomm://${nodes.map((each) => each.host).join(',')}`,
    'wsrep-node-name': id,
    'wsrep-node-address': host,
    'wsrep-sst-method': 'rsync',
    'wsrep-sync-wait': settings.syncWait,
  };
  const standalone = mariadb.command(node);
  const run = [
    ...standalone.run.filter((arg) => !arg.startsWith('--init-file')),
    ...Object.entries(options).map(([name, value]) => `--${name}=${value}`),
  ];
  if (id === nodes[0]!.id) return { ...standalone, run: ['sh', '-c', BOOTSTRAP_ONCE, 'sh', ...run] };
  // The other nodes receive their data by state transfer.
  return { run, prepare: [['mkdir', 'db']], refusesRoot: true };
}

/** Throws until every node has joined and has the tables. */
async function setUp(nodes: readonly ServerNode[]): Promise<void> {
  await mariadb.setUp!(nodes);
  for (const node of nodes) {
    const sql = await connect(node);
    await sql.run('SELECT 1 FROM lists, accounts, sets').finally(() => sql.close());
  }
}

const galera: ServerTarget = {
  ...mariadb,
  name: 'galera',
  summary: 'MariaDB Galera Cluster from Debian: multi-primary replication',
  nodeCount: 3,
  install: {
    programs: ['mariadbd', 'mariadb-install-db', 'rsync', 'lsof'],
    packages: ['mariadb-server', 'galera-4', 'rsync', 'lsof'],
  },
  // A joining node opens the SQL port only after its state transfer.
  ports: [GROUP_PORT, PORT, IST_PORT, SST_PORT],
  command,
  setUp,
  // The nodes receive their state transfers one after the other.
  readyTimeoutS: 120,
  settings: {
    ...mariadb.settings,
    syncWait: {
      doc: 'wsrep_sync_wait; 1: a transaction first waits until its node has applied all earlier commits',
      default: 0,
      choices: [0, 1],
    },
  },
};

export default galera;
