/** A one-node target for a server that is built on `set-server.mjs`. */
import { fileURLToPath } from 'node:url';
import type { ServerTarget, Setting } from 'faultline';

const PORT = 7420;

/** The server finds the value of the setting `writer` in the environment variable `WRITER`. */
export function setTarget(name: string, server: URL, writer: Setting): ServerTarget {
  return {
    name,
    summary: `sets in a JSON file, written with ${name}`,
    nodeCount: 1,
    ports: [PORT],
    command: ({ host, settings }) => ({
      run: ['node', fileURLToPath(server), host, String(PORT)],
      environment: { WRITER: String(settings.writer) },
    }),
    clients: {
      set: ({ host }) => ({
        async invoke({ f, key, value }) {
          const url = `http://${host}:${PORT}/${key}`;
          const response = await (f === 'add' ? fetch(`${url}/${value}`, { method: 'POST' }) : fetch(url));
          if (!response.ok) throw new Error(`HTTP status ${response.status}`);
          const elements = await response.json();
          return f === 'add' ? { type: 'ok' } : { type: 'ok', value: elements };
        },
      }),
    },
    // Definite because `fetch` never retries.
    errors: { ECONNREFUSED: 'connection-refused' },
    settings: { writer },
  };
}
