/**
 * The baseline for `raft`: three local members of Debian's etcd, each with its own port and a temporary data
 * directory.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { cpuMs } from '../main.ts';
import { EtcdClient } from './etcd-client.ts';
import { freePorts } from './free-ports.ts';
import { cpuMsOf } from './process-cpu.ts';

const MEMBERS = 3;
const START_MS_MAX = 20_000;
const POLL_MS = 50;

interface Member {
  readonly name: string;
  readonly clients: string;
  readonly peers: string;
}

/** The installed version of etcd, or null. */
export function etcdVersion(): string | null {
  const { stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
  return /Version: (\S+)/.exec(stdout ?? '')?.[1] ?? null;
}

export class EtcdCluster {
  readonly #members: readonly Member[];
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'faultline-etcd-'));
  readonly #processes: readonly ChildProcess[];
  readonly #clients: EtcdClient[] = [];

  private constructor(members: readonly Member[]) {
    this.#members = members;
    this.#processes = members.map((member) => this.#spawn(member));
  }

  /** Resolves to a client of the leader, once there is one. */
  static async start(): Promise<{ cluster: EtcdCluster; leader: EtcdClient }> {
    const ports = await freePorts(2 * MEMBERS);
    const url = (port: number | undefined) => `http://127.0.0.1:${port}`;
    const members = Array.from({ length: MEMBERS }, (_, i) => ({
      name: `e${i + 1}`,
      clients: url(ports[2 * i]),
      peers: url(ports[2 * i + 1]),
    }));
    const cluster = new EtcdCluster(members);
    try {
      return { cluster, leader: await cluster.#leader() };
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  /** The CPU time of all members and this process. */
  readonly cpuMs = (): number => cpuMs() + cpuMsOf(this.#processes.map(({ pid }) => pid!));

  async close(): Promise<void> {
    for (const client of this.#clients) client.close();
    await Promise.all(this.#processes.map(ended));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #leader(): Promise<EtcdClient> {
    const endMs = performance.now() + START_MS_MAX;
    const clients = this.#members.map(({ clients }) => new EtcdClient(clients));
    this.#clients.push(...clients);
    while (performance.now() < endMs) {
      const leads = await Promise.all(clients.map((client) => client.isLeader().catch(() => false)));
      const leader = clients[leads.indexOf(true)];
      if (leader !== undefined) return leader;
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    throw new Error(`etcd has elected no leader within ${START_MS_MAX / 1000} s`);
  }

  #spawn({ name, clients, peers }: Member): ChildProcess {
    const options = {
      name,
      'data-dir': path.join(this.#directory, name),
      'listen-client-urls': clients,
      'advertise-client-urls': clients,
      'listen-peer-urls': peers,
      'initial-advertise-peer-urls': peers,
      'initial-cluster': this.#members.map((each) => `${each.name}=${each.peers}`).join(','),
      'initial-cluster-token': path.basename(this.#directory),
      logger: 'zap',
      'log-level': 'fatal',
    };
    const args = Object.entries(options).map(([option, value]) => `--${option}=${value}`);
    return spawn('etcd', args, { stdio: 'ignore' });
  }
}

function ended(child: ChildProcess): Promise<unknown> {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  const exit = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGKILL');
  return exit;
}
