/**
 * PostgreSQL with streaming replication: the first node is the primary, and the others are hot standbys.
 * Read-only transactions go to the client's standby, all others to the primary.
 */
import type { AsyncClient, Invocation, ServerCommand, ServerNode, ServerTarget } from '../../../src/index.ts';
import { postgres as postgresRole, withPostgres } from '../../../src/server-sdk.ts';
import { SCHEMA } from '../postgres/clients.ts';
import postgres, { CONFIG } from '../postgres/index.ts';
import { ERRORS, SqlClient, WORK } from '../shared/sql.ts';
import { connect, USER } from './connection.ts';

/** $1: the primary, which starts concurrently. */
const BASE_BACKUP = `
until pg_isready --quiet --host "$1" --username ${USER}; do sleep 0.1; done
pg_basebackup --host "$1" --username ${USER} --pgdata pg --write-recovery-conf \\
  --checkpoint fast --no-sync && sync -f pg`;

const primaryOf = (node: ServerNode): ServerNode => ({ ...node, ...node.nodes[0] });

const server = postgresRole({
  schema: SCHEMA,
  config: ({ nodes, settings }) => ({
    ...CONFIG,
    synchronous_commit: settings.synchronousCommit!,
    synchronous_standby_names: nodes.length > 1 ? `${nodes.length - 1} (*)` : '',
    // Lets a standby catch up quickly after an outage.
    wal_keep_size: '128MB',
    wal_retrieve_retry_interval: '200ms',
  }),
});

function command(node: ServerNode): ServerCommand {
  const standalone = server.command(node);
  const primary = primaryOf(node);
  if (node.id === primary.id) return standalone;
  return { ...standalone, prepare: [withPostgres(['sh', '-c', BASE_BACKUP, 'sh', primary.host])] };
}

/** Throws until every standby has the tables. */
async function setUp(nodes: readonly ServerNode[]): Promise<void> {
  for (const node of nodes) {
    const sql = await connect(node);
    await sql.run('SELECT FROM lists, sets').finally(() => sql.close());
  }
}

function isReadOnly({ f, value }: Invocation): boolean {
  return f === 'read' || (Array.isArray(value) && value.every(([micro]) => micro === 'r'));
}

async function client(node: ServerNode, workload: keyof typeof WORK): Promise<AsyncClient> {
  const standby = node.id === primaryOf(node).id ? { ...node, ...node.nodes.at(-1) } : node;
  const writer = new SqlClient(await connect(primaryOf(node)), WORK[workload]);
  try {
    const reader = new SqlClient(await connect(standby), WORK[workload]);
    let isReading = false;
    return {
      get servingNode() {
        return (isReading ? standby : primaryOf(node)).id;
      },
      invoke(op) {
        isReading = isReadOnly(op);
        return (isReading ? reader : writer).invoke(op);
      },
      close: () => {
        writer.close();
        reader.close();
      },
    };
  } catch (error) {
    writer.close();
    throw error;
  }
}

const postgresReplica: ServerTarget = {
  ...postgres,
  name: 'postgres-replica',
  summary: 'PostgreSQL with streaming replication to a hot standby that serves the reads',
  nodeCount: 2,
  command,
  setUp,
  role: async (node) => (node.id === primaryOf(node).id ? 'primary' : 'replica'),
  clients: { set: (node) => client(node, 'set'), append: (node) => client(node, 'append') },
  errors: ERRORS,
  settings: {
    isolation: {
      doc: 'transaction isolation level; a standby does not support serializable',
      default: 'repeatable read',
      choices: ['repeatable read', 'read committed'],
    },
    synchronousCommit: {
      doc: 'what a commit waits for: the local flush, the flush on the standbys, or the apply on the standbys',
      default: 'remote_apply',
      choices: ['local', 'on', 'remote_apply'],
    },
  },
};

export default postgresReplica;
