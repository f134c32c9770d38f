/** A standby that turns every request away is no outage while another node serves. */
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { describedUser, SHORT } from './described-user.ts';

const SERVER = `
const [host, active, stopAfterMs] = process.argv.slice(2);
const sets = {};
require('node:http').createServer(({ method, url }, response) => {
  if (host !== active || performance.now() > Number(stopAfterMs))
    return response.writeHead(503).end('standby');
  const [, key, value] = url.split('/');
  sets[key] ??= [];
  if (method === 'POST') sets[key].push(Number(value));
  response.end(JSON.stringify([...new Set(sets[key])]));
}).listen(8080, host);`;

function runWith(stopAfterMs, check) {
  const unavailable = { status: 503, contains: 'standby' };
  const http = {
    add: { request: 'POST /{key}/{value}', unavailable },
    read: { request: 'GET /{key}', unavailable },
  };
  const run = `node {dir}/server.cjs {host} {n2.host} ${stopAfterMs}`;
  const user = describedUser();
  user.write('server.cjs', SERVER);
  user.write('standby.yaml', stringify({ run, count: 2, ports: [8080], clients: { set: { http, check } } }));
  return user.run(`test ./standby.yaml ${SHORT}`);
}

it('passes the check of the client and the run, although the first node is the standby', async () => {
  const { exitCode, stdout, stderr } = await runWith(Infinity, true);
  expect(exitCode, stdout + stderr).toBe(0);
});

it('fails if the active node stops serving too', async () => {
  const { exitCode, stdout } = await runWith(700, false);
  expect(stdout).toContain('✗ availability');
  expect(exitCode).toBe(1);
});
