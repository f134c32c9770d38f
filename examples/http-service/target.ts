/** Starts the service, and maps the operations of the `register` workload to its API. */
import { fileURLToPath } from 'node:url';
import type { ClientDescription, ServerTarget } from 'faultline';

const PORT = 7411;
const SERVER = fileURLToPath(new URL('./server.mjs', import.meta.url));

const service: ServerTarget<ClientDescription> = {
  name: 'http-service',
  summary: 'registers over HTTP',
  nodeCount: 1,
  ports: [PORT],
  command: ({ host }) => ({ run: [process.execPath, SERVER, host, String(PORT)] }),
  clients: {
    register: {
      http: {
        read: 'GET /{key}',
        write: 'PUT /{key}?value={value}',
        cas: { request: 'PUT /{key}?value={value}&if={expected}', preconditionFailed: 412 },
      },
    },
  },
};

export default service;
