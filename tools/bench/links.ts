/** The cost of interception: the rate of one link on `netns` with and without it, and the agent's memory. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { bundleWhole } from '../../src/catalog/module.ts';
import { Catalog } from '../../src/catalog.ts';
import type { Capability, Cluster } from '../../src/core/cluster.ts';
import netns from '../../src/deployments/netns.ts';
import type { ServerNode } from '../../src/target/server-target.ts';
import { type Bench, median, type Row } from './main.ts';

const ROUNDS = 5;
const CONNECTIONS = 16;
const HTTP_MS = 1500;
const TARGET = `export default {
  name: 'link',
  summary: 'a Redis server and an HTTP server',
  nodeCount: 2,
  ports: [7200],
  command: ({ id }) => ({
    run: id === 'n1'
      ? ['redis-server', '--port', '7200', '--protected-mode', 'no', '--save', '']
      : ['node', '-e', 'http.createServer((_, response) => response.end("1")).listen(7200)'],
  }),
  clients: { register: () => ({ invoke: async () => ({ type: 'fail' }) }) },
};`;

const output = async (program: string, args: string[]): Promise<string> =>
  (await promisify(execFile)(program, args)).stdout;

async function startServers(
  path: string,
  needs: Capability[],
): Promise<{ cluster: Cluster; hosts: string[] }> {
  const { plugin, file } = await new Catalog().target(path);
  const hosts: string[] = [];
  const setUp = async (nodes: readonly ServerNode[]) => void hosts.push(...nodes.map(({ host }) => host));
  const cluster = await netns.start({
    target: { ...plugin, setUp } as typeof plugin,
    targetPath: file,
    bundle: bundleWhole,
    settings: {},
    workload: 'register',
    nodes: ['n1', 'n2'],
    concurrency: 1,
    seed: 1,
    needs,
    runDir: '',
    onLog: () => {},
  });
  await cluster.ready();
  return { cluster, hosts };
}

async function redisRate([host]: string[], connections: number, requests: number): Promise<number> {
  const args = `-h ${host} -p 7200 -t incr -c ${connections} -n ${requests} --csv`.split(' ');
  return Number(/"INCR","([\d.]+)"/.exec(await output('redis-benchmark', args))![1]);
}

async function httpRate([, host]: string[]): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  const send = async (): Promise<void> => {
    for (; performance.now() - startMs < HTTP_MS; count++) await (await fetch(`http://${host}:7200/`)).text();
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, send));
  return (1000 * count) / (performance.now() - startMs);
}

/** The resident memory of the largest agent. */
async function agentMb(): Promise<number> {
  const pids = (await output('pgrep', ['-P', String(process.pid), '-f', 'agent.js'])).trim().split('\n');
  const sizes = pids.map((pid) => /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]);
  return Math.max(...sizes.map(Number)) / 1024;
}

const LOADS: Readonly<Record<string, (hosts: string[]) => Promise<number>>> = {
  [`Node's fetch to its HTTP server, ${CONNECTIONS} connections`]: httpRate,
  [`redis-benchmark, ${CONNECTIONS} connections`]: (hosts) => redisRate(hosts, CONNECTIONS, 30_000),
  'redis-benchmark, 1 connection': (hosts) => redisRate(hosts, 1, 5000),
};

const links: Bench = {
  about: `Links: requests per second at saturation, medians of ${ROUNDS} alternating rounds. Needs root and Redis.`,
  async measure() {
    const directory = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
    const path = join(directory, 'target.mjs');
    writeFileSync(path, TARGET);
    const [direct, intercepted] = [await startServers(path, []), await startServers(path, ['net.steps'])];
    const rows: Row[] = [];
    try {
      for (const [what, rate] of Object.entries(LOADS)) {
        const rounds: [number, number, number][] = [];
        while (rounds.length < ROUNDS)
          rounds.push([await rate(direct.hosts), await rate(intercepted.hosts), await agentMb()]);
        const figures = {
          directPerS: median(rounds.map(([plain]) => plain)),
          interceptedPerS: median(rounds.map(([, watched]) => watched)),
          ratio: median(rounds.map(([plain, watched]) => watched / plain)),
          firstRoundAgentMb: rounds[0]![2],
          lastRoundAgentMb: rounds.at(-1)![2],
        };
        rows.push({ what, figures });
      }
      return rows;
    } finally {
      await Promise.all([direct.cluster.close(), intercepted.cluster.close()]);
      rmSync(directory, { recursive: true });
    }
  },
};

export default links;
