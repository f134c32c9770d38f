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

/** The replica rejects writes as Redis does. It rejects its first read with `firstError`. */
const REDIS_SERVER = `
const [host, active, firstError] = process.argv.slice(2);
const sets = {};
let readError = firstError;
function reply([command, key, value]) {
  if (!['SET', 'SADD', 'SMEMBERS'].includes(command)) return '+OK';
  if (host !== active) {
    if (command !== 'SMEMBERS') return '-READONLY replica';
    const error = readError;
    readError = 'READONLY';
    return '-' + error + ' replica';
  }
  sets[key] ??= new Set();
  if (command === 'SADD') sets[key].add(value);
  if (command !== 'SMEMBERS') return '+OK';
  return ['*' + sets[key].size, ...[...sets[key]].map((each) => '+' + each)].join('\\r\\n');
}
require('node:net').createServer((socket) => {
  let words = [];
  let count = 0;
  require('node:readline').createInterface({ input: socket, crlfDelay: Infinity }).on('line', (line) => {
    if (line[0] === '*') [words, count] = [[], Number(line.slice(1))];
    else if (line[0] !== '$' && words.push(line) === count) socket.write(reply(words) + '\\r\\n');
  }).on('error', () => {});
}).listen(6379, host);`;

it.each([
  ['moves on from a read-only replica', 'READONLY', {}],
  ['avoids a replica that has not replicated the set-up yet', 'NOTABLE', { setUp: 'SET table 1' }],
])('the check of the client %s', async (_, firstError, setUp) => {
  const redis = { ...setUp, add: 'SADD s{key} {value}', read: 'SMEMBERS s{key}' };
  const run = `node {dir}/server.cjs {host} {n2.host} ${firstError}`;
  const user = describedUser();
  user.write('server.cjs', REDIS_SERVER);
  user.write('replica.yaml', stringify({ run, count: 2, ports: [6379], clients: { set: { redis } } }));
  const { exitCode, stdout, stderr } = await user.run(`test ./replica.yaml ${SHORT}`);
  expect(exitCode, stdout + stderr).toBe(0);
});
