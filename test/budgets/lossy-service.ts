/** A small Node service that keeps its set in memory, so that any kill loses elements. */

export const LOSSY_SERVICE: Readonly<Record<string, string>> = {
  'target.yaml': `run: node {dir}/server.mjs
ports: [8080]
clients: { set: { http: { add: 'POST /{value}', read: GET / } } }
`,
  'server.mjs': `import http from 'node:http';
const elements = new Set();
http.createServer(({ method, url }, response) => {
  if (method === 'POST') elements.add(Number(url.slice(1)));
  response.end(method === 'GET' ? JSON.stringify([...elements]) : '');
}).listen(8080);`,
};
