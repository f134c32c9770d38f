/** What can be checked of the stand-alone clusters without starting one; see `compose.nightly.test.ts`. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Catalog } from '../../src/catalog.ts';
import { snakeCase } from '../../src/env/real/metrics.ts';
import { loadCluster, loadClusterStrictly, monitorAddress } from '../../src/host/cluster-file.ts';
import { NodeMonitor } from '../../src/host/node-monitor.ts';
import type { NodeProgram, Target } from '../../src/index.ts';
import { TestCluster } from '../../targets/shared/testing/test-cluster.ts';
import { DIRECTORY, queriesOf, sessionOf } from './sources.ts';

const catalog = new Catalog();
const SYSTEMS = catalog.names('target');
const yamlOf = (file: string) => parse(readFileSync(path.join(DIRECTORY, file), 'utf8'), { merge: true });
const { services } = yamlOf('compose.yaml');

/** The cluster file that Compose gives the nodes. */
function clusterText(system: string, settings = 'null'): string {
  const values = [system, settings];
  return services.n1.environment.CLUSTER.replace(/\$\{.*?\}/g, () => values.shift());
}

it('every system has a dashboard', () => {
  const names = readdirSync(path.join(DIRECTORY, 'dashboards')).map((file) => path.parse(file).name);
  expect(names.toSorted()).toEqual([...SYSTEMS, 'nodes'].toSorted());
});

it('Prometheus scrapes every node, and no port is published beyond loopback', async () => {
  const { cluster } = await loadClusterStrictly(clusterText('raft', '{"reads": "lease"}'));
  expect(cluster.settings).toMatchObject({ reads: 'lease', batchEntries: expect.any(Number) });
  for (const id of cluster.nodes) expect(services[id].environment.FAULTLINE_NODE).toBe(id);
  const monitors = Object.values(cluster.addresses).map(monitorAddress);
  const [{ targets }] = yamlOf('prometheus.yml').scrape_configs[0].static_configs;
  expect(targets).toEqual(monitors.map(({ host, port }) => `${host}:${port}`));
  for (const { ports = [] } of Object.values<{ ports?: string[] }>(services))
    for (const port of ports) expect(port).toMatch(/^127\.0\.0\.1:/);
});

it.each([
  [clusterText('rfat'), 'there is no bundled target "rfat"'],
  [clusterText('../src'), 'there is no bundled target'],
  [clusterText('raft', '{"raeds": "lease"}'), 'did you mean "reads"?'],
  [clusterText('raft', '{"reads": "never"}'), 'reads must be one of'],
  [clusterText('raft', '[]'), '"settings" must be a JSON object'],
  [clusterText('raft', 'reads=lease'), 'the cluster file cannot be used'],
  ['{"target": "raft"}', 'it lists no "addresses"'],
  ['{"target": "raft", "addresses": {"n1": "n1:7000"}}', 'the address of n1 needs a "host" and a "port"'],
  ['missing.json', 'ENOENT'],
])('a node rejects a bad cluster file (%#)', async (text, message) => {
  await expect(loadClusterStrictly(text)).rejects.toThrow(message);
});

it('a client ignores settings that it does not know', async () => {
  await expect(loadCluster(clusterText('raft', '{"newer": 1}'))).resolves.toHaveProperty(
    'target.name',
    'raft',
  );
});

describe.each(SYSTEMS)('%s', (system) => {
  it('becomes ready, has the metrics of its dashboards, and serves the commands of its README', async () => {
    const target = (await catalog.target(system)).plugin as Target;
    const clients = target.operator === undefined ? target.clients : { ctl: target.operator };
    const test = new TestCluster({ ...target, clients }, { workload: Object.keys(clients)[0]! });
    await test.advance(3000);
    const metrics = test.cluster.nodes.flatMap((node) => {
      const monitor = new NodeMonitor(target);
      const program = test.cluster.world.machine(node).process!.handler as NodeProgram<unknown>;
      monitor.watch(program, { sent: 0, received: 0, dropped: 0 });
      expect(monitor.health().isReady).toBe(true);
      return monitor.metrics().map(({ name }) => name);
    });
    const prefixes = new RegExp(`\\b(?:${snakeCase(system)}|faultline|process)_\\w+`, 'g');
    expect(metrics).toEqual(expect.arrayContaining(queriesOf(system).join(' ').match(prefixes)!));

    const session = sessionOf(system);
    expect(session.length).toBeGreaterThan(2);
    for (const { command, output } of session) {
      // Those with files or kubectl need a real cluster.
      const [, node, words] = /^docker compose exec (n\d) ctl (.*)$/.exec(command) ?? [];
      if (words === undefined || (system === 'raft' && words.startsWith('delete'))) continue;
      const [f, ...args] = words.match(/'.*?'|\S+/g)!.map((word) => word.replace(/^'|'$/g, ''));
      const parsed = args.map((arg) => (/^[\d{[]/.test(arg) ? JSON.parse(arg) : arg));
      const { type, value = 'ok', error } = await test.client(node!)(f!, '', parsed);
      expect(type, `${command}: ${error}`).toBe('ok');
      expect(JSON.stringify(value), command).toMatch(output);
    }
  });
});
