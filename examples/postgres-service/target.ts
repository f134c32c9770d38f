/** A Node service and its PostgreSQL. It loses updates, unless `--set rowLock=on` selects the fix. */
import { fileURLToPath } from 'node:url';
import {
  type AsyncClient,
  type MultiRoleTarget,
  postgres,
  type ServerCommand,
  type ServerNode,
  urlOf,
} from 'faultline';

const API_PORT = 7441;

function api(node: ServerNode): ServerCommand {
  const { host, settings } = node;
  return {
    run: ['node', fileURLToPath(new URL('./server.mjs', import.meta.url))],
    environment: {
      HOST: host,
      PORT: String(API_PORT),
      DATABASE_URL: urlOf(node, 'db'),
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
  settings: {
    rowLock: {
      doc: 'Whether a deposit locks the row that it reads.',
      default: 'off',
      choices: ['off', 'on'],
    },
  },
  roles: {
    db: postgres({ schemaFile: `${import.meta.dirname}/schema.sql` }),
    api: { ports: [API_PORT], command: api, after: ['db'] },
  },
  clientRole: 'api',
  clients: { counter: counterClient },
  // Definite because `fetch` never retries.
  errors: { ECONNREFUSED: 'connection-refused' },
};

export default target;
