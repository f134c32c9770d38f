/** The target of target.yaml, in TypeScript. */
import { type ClientDescription, type MultiRoleTarget, postgres, urlOf } from 'faultline';

const PORT = 7441;

const target: MultiRoleTarget<ClientDescription> = {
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
    api: {
      ports: [PORT],
      after: ['db'],
      command: (node) => ({
        run: ['node', `${import.meta.dirname}/server.mjs`, node.host, String(PORT)],
        environment: { DATABASE_URL: urlOf(node, 'db'), ROW_LOCK: String(node.settings.rowLock) },
      }),
    },
  },
  clientRole: 'api',
  clients: {
    counter: {
      http: {
        add: { request: 'POST /accounts/{key}', json: { amount: '{value}' } },
        read: { request: 'GET /accounts/{key}', result: 'balance' },
      },
    },
  },
};

export default target;
