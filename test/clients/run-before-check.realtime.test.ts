/** A real run that has made way for the check of the client starts again without its earlier data. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';
import { InProcessUser } from '../cli/in-process.ts';

/** Only its first start fails a request, after it has stored an element. */
const SERVER = `
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [starts, host, port] = process.argv.slice(2);
appendFileSync(starts, '+');
appendFileSync('db', '');
const isFirst = readFileSync(starts, 'utf8') === '+';
createServer(({ method, url }, response) => {
  if (method === 'PUT') appendFileSync('db', url.slice(1) + ' ');
  if (method === 'PUT' && isFirst) response.statusCode = 418;
  response.end([...new Set(readFileSync('db', 'utf8').split(' '))].join(' '));
}).listen(Number(port), host);`;

it('starts again on empty nodes', async () => {
  const [port] = await freePorts(1);
  const target = `
export default {
  name: 'store',
  summary: 'a set in a file',
  command: ({ host }) => ({
    run: ['node', import.meta.dirname + '/server.mjs', import.meta.dirname + '/starts', host, '${port}'],
  }),
  nodeCount: 1,
  ports: [${port}],
  clients: { set: { http: { add: 'PUT /{value}', read: 'GET /' } } },
};`;
  const user = new InProcessUser({ 'target.mjs': target, 'server.mjs': SERVER });
  vi.stubEnv('XDG_CACHE_HOME', `${user.dir}/.cache`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { exitCode, stdout, stderr } = await user.run('test ./target.mjs --on local -t 1 -r 50 --no-report');
  expect(exitCode, stdout + stderr).toBe(0);
  expect(user.read('starts')).toBe('+++');
  expect(user.read('runs/latest/history.jsonl')).not.toContain('client-error');
});
