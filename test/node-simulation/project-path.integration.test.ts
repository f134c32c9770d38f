/** A path is not a URL: its `#`, `?` and `%` are ordinary characters. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const SERVER = `import { createServer } from 'node:http';
const values = new Set<string>();
createServer(({ method, url }, response) => {
  if (method === 'PUT') values.add(url!.slice(1));
  response.end([...values].join(' '));
}).listen(8080);`;
const TARGET = `import { fileURLToPath } from 'node:url';
export default {
  name: 'paths', summary: '', nodeCount: 1, ports: [8080],
  install: { from: fileURLToPath(new URL('.', import.meta.url)) },
  command: ({ installFolder }) => ({ run: ['node', installFolder + '/server.ts'] }),
  clients: { set: { http: { add: 'PUT /{value}', read: 'GET /' } } },
};`;

it.each(['c#/target.ts', 'why?/target.ts', '100%41/target.mjs'])('simulates %s', async (file) => {
  const user = new InProcessUser({ [file]: TARGET, [file.replace(/target.*/, 'server.ts')]: SERVER });
  const { exitCode, stderr } = await user.run(`test ./${file} --on sim -t 0.2 --seed 1 --no-report`);
  expect(exitCode, stderr).toBe(0);
});
