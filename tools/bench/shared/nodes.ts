/**
 * A local cluster of real processes that connect directly, without fault proxies, so that only the system is
 * measured. Clients run in the benchmark's process.
 */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { NodeRunner } from '../../../src/deployments/linux/node-runner.ts';
import type { HostSpec } from '../../../src/env/real/host-protocol.ts';
import { RealEnv, type Receiver } from '../../../src/env/real/real-env.ts';
import {
  type ChosenSettings,
  type Env,
  type NodeId,
  nodeIds,
  type Settings,
  settingsInForce,
} from '../../../src/index.ts';
import type { Target } from '../../../src/target/target.ts';
import { cpuMs } from '../main.ts';
import { freePorts } from './free-ports.ts';
import { cpuMsOf } from './process-cpu.ts';
import { peakMb, residentMb } from './process-memory.ts';

const HOST = '127.0.0.1';
const POLL_MS = 1;
const TIMEOUT_MS = 20_000;

export interface NodesOptions<M> {
  readonly target: Target<M>;
  /** The compiled module of the target, relative to the package root. */
  readonly targetPath: string;
  readonly count?: number;
  readonly settings?: ChosenSettings;
  readonly onLog?: (node: NodeId, line: string) => void;
}

export class Nodes<M> {
  readonly ids: readonly NodeId[];
  readonly #options: NodesOptions<M>;
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
  readonly #token = randomUUID();
  readonly #settings: Settings;
  readonly #ports: readonly number[];
  readonly #runners: ReadonlyMap<NodeId, NodeRunner>;
  readonly #clients: RealEnv<M>[] = [];

  private constructor(options: NodesOptions<M>, ports: readonly number[]) {
    this.#options = options;
    this.#settings = settingsInForce(options.target.settings, options.settings);
    this.#ports = ports;
    this.ids = nodeIds(ports.length);
    this.#runners = new Map(this.ids.map((id) => [id, this.#runner(id)]));
  }

  static async start<M>(options: NodesOptions<M>): Promise<Nodes<M>> {
    const nodes = new Nodes(options, await freePorts(options.count ?? 3));
    await Promise.all(nodes.ids.map((id) => nodes.of(id).start()));
    return nodes;
  }

  of(id: NodeId): NodeRunner {
    return this.#runners.get(id)!;
  }

  /** The data directory. */
  directoryOf(id: NodeId): string {
    return path.join(this.#directory, id);
  }

  /** Resolves to the first node that reports this role. */
  withRole(role: string): Promise<NodeId> {
    return found(() => this.ids.find((id) => this.of(id).view.role === role), `no node has become ${role}`);
  }

  /** Resolves when every node has one of these roles. */
  async withRoles(roles: readonly string[]): Promise<void> {
    const look = () => this.ids.every((id) => roles.includes(this.of(id).view.role)) || undefined;
    await found(look, `not every node has become ${roles.join(' or ')}`);
  }

  /** A client in this process, with its own connection to each node. */
  client<C extends Receiver<M>>(make: (env: Env<M>) => C): C {
    const env = new RealEnv<M>({
      id: `c${this.#clients.length}`,
      nodes: this.ids,
      protocol: this.#options.target.protocol,
      cluster: this.#token,
      addressOf: (id) => this.#address(id),
      settings: this.#settings,
      onLog: () => {},
      onCrash: (error) => {
        throw error;
      },
    });
    const client = make(env);
    env.attach(client);
    this.#clients.push(env);
    return client;
  }

  /** The CPU time of all nodes and this process. */
  readonly cpuMs = (): number => cpuMs() + cpuMsOf(this.ids.flatMap((id) => this.of(id).pid ?? []));

  /** Resident size of the largest node. */
  memoryMb(): number {
    return Math.max(...this.ids.map((id) => residentMb(this.of(id).pid!)));
  }

  /** The most that this node's process has had resident. */
  peakMemoryMb(id: NodeId): number {
    return peakMb(this.of(id).pid!);
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.stop()));
    await Promise.all(this.ids.map((id) => this.of(id).retire()));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #address(id: NodeId): { host: string; port: number } {
    return { host: HOST, port: this.#ports[this.ids.indexOf(id)]! };
  }

  #runner(id: NodeId): NodeRunner {
    return new NodeRunner(id, {
      spec: () => this.#spec(id),
      onSpawn: () => {},
      onGone: () => {},
      onLog: (line) => this.#options.onLog?.(id, line),
      onUnaskedExit: (reason) => {
        throw new Error(`node ${id} has ended: ${reason}`);
      },
    });
  }

  #spec(id: NodeId): HostSpec {
    return {
      id,
      nodes: this.ids,
      cluster: this.#token,
      targetPath: this.#options.targetPath,
      settings: this.#settings,
      dataDirectory: this.directoryOf(id),
      listen: this.#address(id),
      addresses: Object.fromEntries(this.ids.map((each) => [each, this.#address(each)])),
    };
  }
}

async function found<T>(look: () => T | undefined, message: string): Promise<T> {
  const endMs = performance.now() + TIMEOUT_MS;
  while (performance.now() < endMs) {
    const seen = look();
    if (seen !== undefined) return seen;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  throw new Error(message);
}

/** As `--set` gives them. */
export function chosen(values: Settings): ChosenSettings {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, { value, by: 'user' }]));
}
