/**
 * Redis, PostgreSQL and etcd in the simulator. `SERVERS=redis,etcd` selects some, in that order. The first
 * also pays for the JIT compilation of the simulator.
 */
import { withPostgres } from '../../src/roles/postgres.ts';
import type { Bench, Row } from './main.ts';
import { Cluster } from './native-simulation/cluster.ts';
import { familyCpuMs } from './shared/process-cpu.ts';

const SECONDS = { warmUp: 4, load: 10, idle: 10 } as const;
const MEMBERS = ['n1', 'n2', 'n3'];

interface Server {
  readonly nodes: readonly string[];
  readonly prepare?: readonly string[];
  command(node: string): readonly string[];
}

const urlOf = (node: string, port: number): string => `http://10.0.0.${node.slice(1)}:${port}`;
const postgres = (script: string): string[] => withPostgres(['sh', '-c', script]).map(String);

const SERVERS: Readonly<Record<string, Server>> = {
  redis: {
    nodes: ['n1'],
    command: () =>
      'redis-server --protected-mode no --appendonly yes --appendfsync always --auto-aof-rewrite-min-size 10kb'.split(
        ' ',
      ),
  },
  postgres: {
    nodes: ['n1'],
    prepare: postgres(
      'initdb -D pg -U bench --auth=trust --no-locale --no-sync && echo host all all all trust >> pg/pg_hba.conf && sync -f pg',
    ),
    command: () => postgres('exec postgres -D pg -h 10.0.0.1 -k "" -c deadlock_timeout=20ms'),
  },
  etcd: {
    nodes: MEMBERS,
    command: (node) => [
      ...['etcd', `--name=${node}`, '--logger=zap'],
      ...['listen-client', 'advertise-client'].map((each) => `--${each}-urls=${urlOf(node, 2379)}`),
      ...['listen-peer', 'initial-advertise-peer'].map((each) => `--${each}-urls=${urlOf(node, 2380)}`),
      `--initial-cluster=${MEMBERS.map((each) => `${each}=${urlOf(each, 2380)}`)}`,
    ],
  },
};

async function measure(name: string): Promise<Row> {
  const server = SERVERS[name];
  if (server === undefined)
    throw new Error(`SERVERS names ${name}, which is not one of ${Object.keys(SERVERS)}`);
  const cluster = new Cluster(server.nodes);
  const timed = async <T>(phase: () => Promise<T>) => {
    const [fromMs, fromNs] = [familyCpuMs(), cluster.world.nowNs];
    const result = await phase();
    const cpuS = (familyCpuMs() - fromMs) / 1000;
    return { result, cpuS, speed: (cluster.world.nowNs - fromNs) / 1e9 / cpuS };
  };
  try {
    const prepare = await timed(
      async () => server.prepare && cluster.finish(cluster.start('n1', server.prepare)),
    );
    const boot = await timed(() => {
      for (const node of server.nodes) cluster.start(node, server.command(node));
      return cluster.runClient(name, '0', 'boot');
    });
    await cluster.runClient(name, `${SECONDS.warmUp}`, 'w');
    const load = await timed(() => cluster.runClient(name, `${SECONDS.load}`, 'v'));
    const idle = await timed(() => cluster.sleep(SECONDS.idle));
    const figures = { operations: load.result, simSPerCpuS: load.speed, idleSimSPerCpuS: idle.speed };
    return { what: name, figures: { ...figures, prepareCpuS: prepare.cpuS, bootCpuS: boot.cpuS } };
  } finally {
    cluster.close();
  }
}

const bench: Bench = {
  about: `${SECONDS.load} s at 100 operations/s, after a warm-up; CPU of the simulator, the client and the guests.`,
  async measure() {
    const rows: Row[] = [];
    for (const name of process.env.SERVERS?.split(',') ?? Object.keys(SERVERS))
      rows.push(await measure(name));
    return rows;
  },
};

export default bench;
