/**
 * The alert rules, unmodified: their unit tests, and each system as local processes under a real Prometheus.
 */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, type TestContext, vi } from 'vitest';
import { scratchDirectory } from '../setup/scratch.ts';
import { DIRECTORY, ROOT } from './sources.ts';

const TIMEOUT_MS = 900_000;
const EVENTUALLY = { timeout: 240_000, interval: 2000 };
const NODES = ['n1', 'n2', 'n3'];
/** These depend on the machine that runs the test. */
const IGNORED = ['DiskAlmostFull', 'FrequentElections'];

const has = async (program: string) => !(await execa(program, ['--version'], { reject: false })).failed;
const [hasPromtool, hasPrometheus] = [await has('promtool'), await has('prometheus')];
const titled = (name: string, isPossible: boolean, program: string) =>
  isPossible ? name : `${name}: NOT TESTED, ${program} is missing`;

it.runIf(hasPromtool)(
  titled('the rules pass', hasPromtool, 'promtool'),
  { timeout: TIMEOUT_MS },
  async () => {
    await execa('promtool', ['check', 'config', path.join(DIRECTORY, 'prometheus.yml')]);
    const { stdout } = await execa('promtool', ['test', 'rules', `${ROOT}/test/cluster/alerts.promtool.yml`]);
    expect(stdout).toContain('SUCCESS');
  },
);

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

/** Below the ephemeral range, so that no connection takes the port of a killed node. */
let nextPort = 24_100;

/** A node also listens on the port after its own. */
async function freePair(): Promise<number> {
  const port = nextPort;
  nextPort += 2;
  return (await isFree(port)) && (await isFree(port + 1)) ? port : freePair();
}

async function startCluster(system: string, settings: object, { onTestFinished }: TestContext) {
  const directory = scratchDirectory('faultline-alerts-');
  const [webPort, ...ports] = await Promise.all(['prometheus', ...NODES].map(freePair));
  const addresses = Object.fromEntries(NODES.map((node, i) => [node, { host: '127.0.0.1', port: ports[i] }]));
  const cluster = JSON.stringify({ target: system, settings, addresses });
  const script = (name: string) => path.join(ROOT, 'dist/src/host', name);
  const running = new Map();
  const spawn = (name: string, program: string, args: string[]) =>
    running.set(name, execa(program, args, { stdio: 'ignore', reject: false }));
  const start = (node: string) =>
    spawn(node, process.execPath, [script('standalone.js'), cluster, node, path.join(directory, node)]);
  const kill = async (name: string) => {
    running.get(name).kill('SIGKILL');
    await running.get(name);
  };
  onTestFinished(async () => void (await Promise.all([...running.keys()].map(kill))));

  const targets = NODES.map((node, i) => ({ targets: [`127.0.0.1:${ports[i]! + 1}`], labels: { node } }));
  const config = {
    global: { scrape_interval: '2s', evaluation_interval: '5s' },
    rule_files: [path.join(DIRECTORY, 'alerts.yml')],
    scrape_configs: [{ job_name: 'nodes', static_configs: targets }],
  };
  writeFileSync(path.join(directory, 'prometheus.yml'), JSON.stringify(config));
  const url = `http://127.0.0.1:${webPort}`;
  for (const node of NODES) start(node);
  spawn('prometheus', 'prometheus', [
    `--config.file=${directory}/prometheus.yml`,
    `--storage.tsdb.path=${directory}/prometheus`,
    `--web.listen-address=127.0.0.1:${webPort}`,
    `--web.external-url=${url}`,
    `--web.user-assets=${DIRECTORY}/runbooks`,
  ]);
  const api = async (route: string) => (await (await fetch(`${url}/api/v1/${route}`)).json()).data;
  return {
    start,
    kill,
    ctl: (words: string) => execa(process.execPath, [script('operate.js'), cluster, ...words.split(' ')]),
    count: async (query: string) => (await api(`query?${new URLSearchParams({ query })}`)).result.length,
    alerts: async () =>
      (await api('alerts')).alerts.filter(({ labels }) => !IGNORED.includes(labels.alertname)),
    rules: async () => (await api('rules')).groups.flatMap(({ rules }) => rules),
  };
}

const CASES = [
  {
    system: 'raft',
    settings: { backupIntervalMs: 2000 },
    command: 'put a 1',
    killed: ['n2', 'n3'],
    alerts: ['NoLeader', 'NodeNotReady', 'RaftBackupOld'],
  },
  {
    system: 'kv',
    command: 'put a 1',
    killed: ['n2', 'n3'],
    alerts: ['KvShardWithoutLeader', 'KvReplicationLag'],
  },
  { system: 'log', command: 'produce orders a 1', killed: ['n3'], alerts: ['PartitionsUnderReplicated'] },
  {
    system: 'stream',
    command: 'add a 1',
    killed: ['n2', 'n3'],
    alerts: ['NoLeader', 'StreamCheckpointStalled'],
  },
  { system: 'cache', command: 'put a 1', killed: ['n1'], alerts: ['CacheStoreUnreachable'] },
  {
    system: 'limiter',
    command: 'bucket a 9 9',
    // A node notices its isolation, and the end of it, only when it has a request.
    probe: 'bucket b 1 1',
    killed: ['n2', 'n3'],
    alerts: ['NoLeader', 'LimiterIsolated'],
  },
  { system: 'crdt', command: 'add or-set a b', killed: ['n3'], alerts: [] },
  { system: 'scheduler', command: 'shares', killed: ['n2', 'n3'], alerts: ['NoLeader'] },
  { system: 'operator', command: 'status', killed: ['n2', 'n3'], alerts: ['NoLeader', 'OperatorNotLeading'] },
  { system: 'lab', command: 'run 7', killed: ['n3'], alerts: [] },
];

describe.runIf(hasPrometheus).concurrent(titled('a real Prometheus', hasPrometheus, 'prometheus'), () => {
  it.for(CASES)(
    'alerts while nodes of $system are killed, and only then',
    { timeout: TIMEOUT_MS },
    async ({ system, settings = {}, command, probe, killed, alerts }, context) => {
      const cluster = await startCluster(system, settings, context);
      // It is meant to fail during the fault.
      const sendProbe = async () => probe && (await cluster.ctl(probe).catch(() => {}));
      const healthy = () =>
        vi.waitFor(async () => {
          expect(await cluster.count('min_over_time(faultline_node_ready[15s]) == 1 and up == 1')).toBe(3);
          expect(await cluster.count('count_over_time(faultline_node_ready[15s]) >= 6')).toBe(3);
          await sendProbe();
          expect(await cluster.alerts()).toEqual([]);
        }, EVENTUALLY);
      await vi.waitFor(
        async () => expect(await cluster.count('faultline_node_ready == 1')).toBe(3),
        EVENTUALLY,
      );
      await cluster.ctl(command);
      await healthy();

      for (const node of killed) await cluster.kill(node);
      await sendProbe();
      const firing = await vi.waitFor(async () => {
        const found = (await cluster.alerts()).filter(({ state }) => state === 'firing');
        expect(found.map(({ labels }) => labels.alertname)).toEqual(expect.arrayContaining(alerts));
        const down = found.filter(({ labels }) => labels.alertname === 'NodeDown');
        expect(down.map(({ labels }) => labels.node).sort()).toEqual(killed);
        return found;
      }, EVENTUALLY);
      for (const { labels, annotations } of firing) {
        expect(annotations.summary).not.toMatch(/error|no value|^ /);
        expect(await (await fetch(annotations.runbook_url)).text()).toMatch(`${labels.alertname}\n\n`);
      }
      expect((await cluster.rules()).filter(({ health }) => health !== 'ok')).toEqual([]);

      for (const node of killed) cluster.start(node);
      await healthy();
    },
  );
});
