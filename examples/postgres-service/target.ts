/** A Node service and its PostgreSQL. It loses updates, unless `--set rowLock=on` selects the fix. */
import { fileURLToPath } from 'node:url';
import type { AsyncClient, MultiRoleTarget, ServerCommand, ServerNode } from 'faultline';

const API_PORT = 7441;
const DB_PORT = 5432;
const SCHEMA = `
CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL DEFAULT 0);
INSERT INTO accounts SELECT generate_series(0, 99);
`;
/** A crash while PostgreSQL starts can leave its lock file empty, and it then does not start again. */
const REMOVE_EMPTY_LOCK = 'test -s pg/postmaster.pid || rm -f pg/postmaster.pid';
/** These spare each start 2,000 system calls, and each recovery from a crash one sync per file. */
const QUICK_START = '-c max_files_per_process=100 -c recovery_init_sync_method=syncfs';

/** Debian keeps PostgreSQL's programs outside PATH. */
function shell(script: string): string[] {
  return ['sh', '-c', `for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done; ${script}`];
}

function database({ host }: ServerNode): ServerCommand {
  return {
    files: { 'schema.sql': SCHEMA },
    prepare: [
      shell('initdb -D pg -U postgres --auth=trust --no-locale --no-sync'),
      shell('postgres --single -D pg postgres < schema.sql'),
      shell('echo "host all all all trust" >> pg/pg_hba.conf && sync -f pg'),
    ],
    run: shell(`${REMOVE_EMPTY_LOCK}; exec postgres -D pg -h ${host} -p ${DB_PORT} -k '' ${QUICK_START}`),
    refusesRoot: true,
  };
}

function api({ host, nodes, settings }: ServerNode): ServerCommand {
  const db = nodes.find(({ role }) => role === 'db')!;
  return {
    run: ['node', fileURLToPath(new URL('./server.mjs', import.meta.url))],
    environment: {
      HOST: host,
      PORT: String(API_PORT),
      DATABASE_URL: `postgres://postgres@${db.host}:${DB_PORT}/postgres`,
      ROW_LOCK: String(settings.rowLock),
    },
  };
}

async function balance({ host }: ServerNode, account: unknown, init?: RequestInit): Promise<number> {
  const response = await fetch(`http://${host}:${API_PORT}/accounts/${account}`, init);
  const body = (await response.json()) as { balance: number; error?: string };
  if (!response.ok) throw new Error(`HTTP status ${response.status}: ${body.error}`);
  return body.balance;
}

function counterClient(node: ServerNode): AsyncClient {
  return {
    async invoke({ f, key, value }) {
      if (f === 'read') return { type: 'ok', value: await balance(node, key) };
      await balance(node, key, { method: 'POST', body: JSON.stringify({ amount: value }) });
      return { type: 'ok' };
    },
  };
}

const target: MultiRoleTarget = {
  name: 'postgres-service',
  summary: 'account balances over HTTP, stored in PostgreSQL',
  install: { programs: ['/usr/lib/postgresql/*/bin/postgres'], packages: ['postgresql'] },
  settings: {
    rowLock: {
      doc: 'Whether a deposit locks the row that it reads.',
      default: 'off',
      choices: ['off', 'on'],
    },
  },
  roles: {
    db: { ports: [DB_PORT], command: database },
    api: { ports: [API_PORT], command: api, after: ['db'] },
  },
  // PostgreSQL opens its port before it accepts queries.
  setUp: async (nodes) => void (await balance(nodes.find(({ role }) => role === 'api')!, 0)),
  clientRole: 'api',
  clients: { counter: counterClient },
  // Definite because `fetch` never retries.
  errors: { ECONNREFUSED: 'connection-refused' },
};

export default target;
