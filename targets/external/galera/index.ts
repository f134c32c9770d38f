/** MariaDB Galera Cluster from Debian. Every node accepts writes, and each client stays with its own node. */
import type {
  ClientDescription,
  RoleConfig,
  ServerCommand,
  ServerNode,
  ServerTarget,
} from '../../../src/index.ts';
import { connectMysql, mariadb as mariadbRole } from '../../../src/server-sdk.ts';
import mariadb, { config as standaloneConfig } from '../mariadb/index.ts';
import { SCHEMA } from '../postgres/clients.ts';

const PORT = 3306;
const GROUP_PORT = 4567;
/** Incremental and full state transfers. */
const IST_PORT = 4568;
const SST_PORT = 4444;

/** Only the very first start bootstraps; after a restart, that would create a second cluster. */
const BOOTSTRAP_ONCE = '[ -e db/grastate.dat ] || set -- "$@" --wsrep-new-cluster; exec "$@"';

function config(node: ServerNode): RoleConfig {
  const { id, host, nodes, settings } = node;
  const provider = [
    `gmcast.listen_addr=tcp://${host}:${GROUP_PORT}`,
    `ist.recv_addr=${host}:${IST_PORT}`,
    'gcache.size=16M',
  ];
  return {
    ...standaloneConfig(node),
    'binlog-format': 'ROW',
    'innodb-autoinc-lock-mode': 2,
    // A state transfer copies the redo log, so it is small.
    'innodb-log-file-size': '8M',
    'wsrep-on': 'ON',
    'wsrep-provider': '/usr/lib/galera/libgalera_smm.so',
    'wsrep-provider-options': provider.join(';'),
    'wsrep-cluster-address': `gcomm://${nodes.map((each) => each.host).join(',')}`,
    'wsrep-node-name': id,
    'wsrep-node-address': host,
    'wsrep-sst-method': 'rsync',
    'wsrep-sync-wait': settings.syncWait!,
  };
}

const server = mariadbRole({ schema: SCHEMA, config });

function command(node: ServerNode): ServerCommand {
  const { run, ...rest } = server.command(node);
  if (node.id === node.nodes[0]!.id) return { ...rest, run: ['sh', '-c', BOOTSTRAP_ONCE, 'sh', ...run] };
  // The other nodes receive their data by state transfer.
  return { run, prepare: [['mkdir', 'db']], refusesRoot: true };
}

/** Throws until every node has joined and has the tables. */
async function setUp(nodes: readonly ServerNode[]): Promise<void> {
  for (const { host } of nodes) {
    const sql = await connectMysql({ host, port: PORT, database: 'test' });
    await sql.run('SELECT 1 FROM lists, accounts, sets').finally(() => sql.close());
  }
}

// A node outside the primary component rejects queries, and a node's start must not wait for the others.
const { ready: _, ...standalone } = mariadb;

const galera: ServerTarget<ClientDescription> = {
  ...standalone,
  name: 'galera',
  summary: 'MariaDB Galera Cluster from Debian: multi-primary replication',
  nodeCount: 3,
  install: {
    programs: [...server.install.programs!, 'rsync', 'lsof'],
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
