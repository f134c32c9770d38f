import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { Catalog } from '../catalog.ts';
import { checkedServer } from './server.ts';

const directory = scratchDirectory('faultline-cluster-fields-');
const CLIENTS = "clients: { set: { http: { add: 'PUT /{value}', read: GET / } } }\n";
const SERVER = `run: server\ncount: 3\nports: [80]\n${CLIENTS}`;
const LEADER = 'leader: { request: GET /leader }\n';

async function load(text, name = 'target.yaml') {
  writeFileSync(path.join(directory, name), text);
  return (await new Catalog().target(path.join(directory, name))).plugin;
}

it.each([
  ['leader: GET /leader', /line 5: leader must be \{ request: METHOD PATH \}/],
  ['leader: { request: GET /, contain: x }', /"leader.contain".*"contains"|contain.*contains/],
  ['leader: { log: LEADING }', /until/],
  ["leader: { log: '(', until: x }", /leader.log is no regular expression/],
  ["leader: { request: GET /, contains: '{hots}' }", /unknown placeholder "hots"/],
  ['leader: { run: cli -h {host} role }', /quote the text that has \{host\}/],
  ['members: [n4]', /unknown member "n4"/],
  ['followLeader: true', /followLeader needs "leader"/],
  ['join: join {peer.host}', /join runs only after "init" or "leave"/],
  ['leave: leave {leader.host}', /leave refers to the leader, which needs "leader"/],
  ['init: a | b', /init is not run by a shell/],
  [`${LEADER}leave: ['remove {member}', { run: list, matches: '(?<member>.+)' }]`, /placeholder "member"/],
])('rejects %s', async (declaration, message) => {
  await expect(load(SERVER + declaration)).rejects.toThrow(message);
});

it('lets a step use the groups of the steps before it', async () => {
  const leave = "leave: [{ run: list, on: leader, matches: '(?<member>.+) {id}' }, 'remove {member}']";
  expect((await load(SERVER + LEADER + leave)).cluster.leave).toHaveLength(2);
});

it('reads the declaration beside manifests', async () => {
  const containers = [{ name: 'db', image: 'db', ports: [{ containerPort: 80 }] }];
  const template = { metadata: { labels: { app: 'db' } }, spec: { containers } };
  const spec = { replicas: 3, selector: { matchLabels: { app: 'db' } }, template };
  const object = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db' }, spec };
  writeFileSync(path.join(directory, 'db.json'), JSON.stringify(object));
  const target = await load(`manifests: db.json\n${CLIENTS}${LEADER}`, 'pods.yaml');
  expect(target.cluster).toEqual({ leader: { request: 'GET /leader' }, ports: { db: [80] } });
  await expect(load(`manifests: db.json\nmembers: [dbs]`, 'pods.yaml')).rejects.toThrow(
    /line 2: unknown member/,
  );
});

it("checks a module's declaration, and leaves its own field of that name alone", () => {
  const server = { name: 'db', nodeCount: 3, ports: [80], command: () => ({ run: ['db'] }), clients: {} };
  const check = (cluster) => () => checkedServer({ ...server, cluster }, 'db.ts');
  expect(check({ followLeader: true })).toThrow('cluster.followLeader needs "leader"');
  for (const own of ['main', { size: 3 }, new Map()]) expect(check(own)).not.toThrow();
});
