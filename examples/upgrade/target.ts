/** Two versions of an API in front of one store. `--set next=renamed` selects an incompatible version 2. */
import { fileURLToPath } from 'node:url';
import type { ClientDescription, MultiRoleTarget, ServerCommand, ServerNode } from 'faultline';

const PORT = 7431;

function script(name: string, { host }: ServerNode, environment = {}): ServerCommand {
  return {
    run: ['node', fileURLToPath(new URL(name, import.meta.url))],
    environment: { HOST: host, PORT: String(PORT), ...environment },
  };
}

const target: MultiRoleTarget<ClientDescription> = {
  name: 'upgrade',
  summary: 'an API whose next version changes the format of its records',
  versions: ['old', 'new'],
  settings: { next: { doc: 'The new version of the API.', default: 'both', choices: ['both', 'renamed'] } },
  roles: {
    store: { ports: [PORT], command: (node) => script('./store.mjs', node) },
    api: {
      count: 3,
      ports: [PORT],
      command: (node) =>
        script('./api.mjs', node, {
          VERSION: node.version === 'old' ? 'old' : node.settings.next,
          STORE: `${node.nodes.find(({ role }) => role === 'store')!.host}:${PORT}`,
        }),
    },
  },
  clientRole: 'api',
  clients: { set: { http: { add: 'POST /{key}/{value}', read: 'GET /{key}' } } },
};

export default target;
