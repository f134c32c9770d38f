/** A project with one server node, which listens on the given ports. */
import { InProcessUser } from '../cli/in-process.ts';

export const FREE_PORT = 18_470;
/** Like many servers, it keeps running if it cannot bind a port. */
const SERVER = `const [host, ...ports] = process.argv.slice(2);
for (const port of ports)
  require('node:http').createServer((_, out) => out.end()).on('error', () => {}).listen(port, host);`;

export function project(ports, { clientPort = ports.at(-1), files = {} } = {}) {
  const target = `export default {
    name: 'mine', summary: 'mine', nodeCount: 1, ports: ${JSON.stringify(ports)},
    command: ({ host }) => ({
      files: ${JSON.stringify({ 'server.cjs': SERVER, ...files })},
      run: ['node', 'server.cjs', host, ...${JSON.stringify(ports.map(String))}],
    }),
    clients: { register: ({ host }) => ({ async invoke() {
      await fetch('http://' + host + ':${clientPort}', { method: 'PUT' });
      return { type: 'fail', error: 'unavailable' };
    } }) },
  };`;
  return new InProcessUser({ 't.mjs': target, 'settings.json': 'mine' });
}
