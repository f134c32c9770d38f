/** A cluster declared in YAML: its first start, its leader, and the clients that follow the leader. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { describedUser, SHORT } from './described-user.ts';

/** n2 leads once it has joined through a node that is initialized. Only the leader serves the set. */
const SERVER = `
const fs = require('node:fs');
const [id, host] = process.argv.slice(2);
const sets = {};
const isMember = () => fs.existsSync('role') || process.env.FORMED === 'yes';
const leads = () => id === 'n2' && isMember();
const enter = () => {
  fs.writeFileSync('role', id === 'n2' ? 'leader' : 'non-leading');
  if (id === 'n2' || !process.env.QUIET) console.log(id === 'n2' ? 'now LEADING' : 'now FOLLOWING');
};
if (isMember()) enter();
require('node:http').createServer(async ({ method, url }, response) => {
  const [, key, value] = url.split('/');
  if (key === 'token') return response.end(isMember() ? 'token of ' + host + ': 41' : '');
  if (key === 'init' || (key === 'join' && value === '41')) return enter(), response.end();
  if (key === 'status') return response.end(JSON.stringify({ id, leader: isMember() ? 'n2' : 'n20' }));
  if (key === 'join' || key === 'typo') return response.writeHead(404).end('no such route');
  if (!leads()) return response.writeHead(421).end('ask the leader');
  if (url.endsWith('?slowly')) await new Promise((resolve) => setTimeout(resolve, 300));
  if (process.env.RESIGNS && method === 'POST') console.log('now FOLLOWING');
  sets[key] ??= [];
  if (method === 'POST') sets[key].push(parseInt(value));
  response.end(JSON.stringify([...new Set(sets[key])]));
}).listen(8080, host);`;

const FORMATION = {
  init: { request: 'PUT /init' },
  join: [
    { request: 'GET /token', on: 'leader', matches: 'of {leader.host}: (?<token>\\d+)' },
    { request: 'PUT /join/{token}' },
  ],
};
const BY_REQUEST = { request: 'GET /status', contains: '"leader":"{id}"' };
const KILLS = '--nemesis kill --nemesis-targets followers --nemesis-interval 0.3';

async function run(fields, options = '', http = {}) {
  const user = describedUser();
  const clients = {
    set: { http: { setUp: 'GET /0', add: 'POST /{key}/{value}', read: 'GET /{key}', ...http } },
  };
  const server = { run: 'node {dir}/server.cjs {id} {host}', count: 3, ports: [8080], readyTimeoutS: 15 };
  user.write('server.cjs', SERVER);
  user.write('cluster.yaml', stringify({ ...server, clients, ...fields }));
  const { exitCode, stdout, stderr } = await user.run(`test ./cluster.yaml ${SHORT} ${options}`.trim());
  const history = () =>
    readFileSync(path.join(user.dir, 'runs/latest/history.jsonl'), 'utf8').trim().split('\n').map(JSON.parse);
  return { exitCode, output: stdout + stderr, history };
}

it.each([
  ['a request', BY_REQUEST],
  ['a command', { run: 'cat role', contains: 'leader' }],
  ['its log', { log: 'LEADING', until: 'FOLLOWING' }],
])('forms a cluster, and finds its leader by %s', async (_, leader) => {
  const { exitCode, output, history } = await run({ ...FORMATION, leader, followLeader: true }, KILLS);
  expect(exitCode, output).toBe(0);
  const [faults, operations] = [true, false].map((isFault) =>
    history().filter(({ process, type }) => (process === 'nemesis') === isFault && type !== 'invoke'),
  );
  const killed = faults.filter(({ f }) => f === 'kill').flatMap(({ value }) => value.nodes);
  expect(new Set(killed)).toEqual(new Set(['n1', 'n3']));
  expect(new Set(operations.map(({ type, node }) => `${type} ${node}`))).toEqual(new Set(['ok n2']));
});

it.each([
  [
    'no member',
    { request: 'GET /status', contains: 'n3x' },
    /matches no member\s+n1: status 200: \{"id":"n1"/,
  ],
  ['every member', { request: 'GET /status' }, /matches n1, n2 and n3, and no member is a follower/],
  ['a wrong path', { request: 'GET /typo' }, /did not form; leader: .*n3: status 404: no such route/s],
])('stops before the load if the leader fits %s', async (_, leader, message) => {
  const { exitCode, output } = await run({ ...FORMATION, leader });
  expect(output).toMatch(message);
  expect(exitCode).toBe(254);
});

it('starts the load although the followers have logged nothing', async () => {
  const leader = { log: 'LEADING', until: 'FOLLOWING' };
  const fields = { ...FORMATION, leader, followLeader: true, environment: { QUIET: 'yes' } };
  const { exitCode, output } = await run(fields);
  expect(exitCode, output).toBe(0);
});

it('sends no request to a follower while no node leads', async () => {
  const options = '--nemesis kill --nemesis-targets n2 --nemesis-interval 0.3';
  const http = { add: 'POST /{key}/{value}?slowly' };
  const { history } = await run({ ...FORMATION, leader: BY_REQUEST, followLeader: true }, options, http);
  const ends = history().filter(({ process, type }) => process !== 'nemesis' && type !== 'invoke');
  expect(ends.map(({ type }) => type)).toContain('info');
  expect(new Set(ends.map(({ node }) => node))).toEqual(new Set(['n2']));
});

it('sends no request to a former leader that has become a follower', async () => {
  const leader = { log: 'LEADING', until: 'FOLLOWING' };
  const fields = { ...FORMATION, leader, followLeader: true, environment: { RESIGNS: 'yes' } };
  const { history } = await run(fields);
  expect(history().findLast(({ type }) => type !== 'invoke')).toMatchObject({
    type: 'fail',
    error: 'not-leader',
  });
});

it('isolates only followers if a partition is aimed at them', async () => {
  const options = '--nemesis partition --nemesis-targets follower --nemesis-interval 0.1';
  const { history } = await run({ ...FORMATION, leader: BY_REQUEST, followLeader: true }, options);
  const isolated = history().flatMap(({ f, value }) => (f === 'start-partition' ? value.nodes : []));
  expect(isolated).not.toEqual([]);
  expect(isolated).not.toContain('n2');
});

it('shows the response of a step that keeps failing', async () => {
  const { exitCode, output } = await run({ ...FORMATION, join: { request: 'PUT /join/{index}' } });
  expect(output).toContain('join: "PUT /join/{index}" on n2 failed, with the status 404: no such route');
  expect(output).toContain('last log lines of n1: now FOLLOWING');
  expect(exitCode).toBe(254);
});

it.each([true, false])('names stored logs only if there are some (check: %s)', async (check) => {
  // The check of this workload precedes the run, on a cluster whose logs are not stored.
  const bank = { http: { transfer: 'POST /{from}/{to}/{amount}', read: 'GET /' }, check };
  const { output } = await run({ ...FORMATION, leader: { request: 'GET /typo' }, clients: { bank } });
  expect(output).toContain('the cluster did not form');
  expect(output.includes("the nodes' logs are in")).toBe(!check);
});

it('sets up at the node that accepts writes, and warns of a selector that cannot work', async () => {
  const unavailable = 421;
  const http = {
    add: { request: 'POST /{key}/{value}', unavailable },
    read: { request: 'GET /{key}', unavailable },
  };
  const options = '--nemesis pause --nemesis-targets followers --nemesis-interval 0.3';
  const { exitCode, output, history } = await run({ environment: { FORMED: 'yes' } }, options, http);
  expect(output).toContain('the selector "followers" chose a random node');
  expect(exitCode, output).toBe(0);
  const pauses = history().filter(({ f }) => f === 'pause');
  expect(new Set(pauses.map(({ value }) => value.nodes.length))).toEqual(new Set([1]));
});
