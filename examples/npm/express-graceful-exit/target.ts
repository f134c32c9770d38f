/** An Express server that shuts down with express-graceful-exit, and clients with keep-alive connections. */
import type { ServerTarget } from 'faultline';
import { PORT, script } from '../operation-client.ts';

const target: ServerTarget = {
  name: 'express-graceful-exit',
  summary: 'sets behind Express, which shuts down with express-graceful-exit',
  nodeCount: 1,
  ports: [PORT],
  command: script(new URL('./server.mjs', import.meta.url)),
  clients: {
    set: ({ host, settings }) => ({
      async invoke({ f, key, value }) {
        const url = `http://${host}:${PORT}/${key}`;
        try {
          const response = await (f === 'add' ? fetch(`${url}/${value}`, { method: 'POST' }) : fetch(url));
          const body = await response.text();
          if (!response.ok) throw new Error(`HTTP status ${response.status}`);
          return f === 'add' ? { type: 'ok' } : { type: 'ok', value: JSON.parse(body) };
        } catch (error) {
          // True only without crashes: a graceful shutdown responds to every request that it performs.
          if (settings.closed === 'failed' && error instanceof TypeError)
            return { type: 'fail', error: 'connection-refused' };
          throw error;
        }
      },
    }),
  },
  // Definite because `fetch` never retries.
  errors: { ECONNREFUSED: 'connection-refused' },
  settings: {
    shutdown: {
      doc: 'version 0.4.2, or 0.5.2 with its defaults or with errorDuringExit',
      default: 'v0.5',
      choices: ['v0.4', 'v0.5', 'reject'],
    },
    closed: {
      doc: 'what a client assumes of a request whose connection is closed without a response',
      default: 'unknown',
      choices: ['unknown', 'failed'],
    },
  },
};

export default target;
