/** Three nodes of test/fixtures/network on any real deployment, and connections between them. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { get } from 'node:http';
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { bundleWhole } from '../../src/catalog/module.ts';
import { Catalog } from '../../src/catalog.ts';
import { scenarioSettings } from '../../src/core/setting.ts';
import type { Deployment } from '../../src/deployments/deployment.ts';
import type { Capability, Cluster, NodeId } from '../../src/index.ts';
import { scratchDirectory } from '../setup/scratch.ts';
import { NODES, until } from './echo-cluster.ts';

const CONTROL_PORT = 7100;
export const [PORT, OTHER_PORT] = [7101, 7102];

export class ProbeCluster {
  cluster!: Cluster;
  readonly hosts: Record<NodeId, string> = {};
  readonly notes: string[] = [];
  #connections = 0;

  static async start(deployment: Deployment, needs: readonly Capability[]): Promise<ProbeCluster> {
    const name = deployment.runsComposeFiles ? 'compose.yaml' : 'target.mjs';
    const path = fileURLToPath(new URL(`../fixtures/network/${name}`, import.meta.url));
    const { plugin, file } = await new Catalog().target(path);
    const probes = new ProbeCluster();
    const setUp = async (nodes) => {
      for (const { id, host } of nodes) probes.hosts[id] = host;
    };
    probes.cluster = await deployment.start({
      target: { ...plugin, setUp, clients: { register: () => ({ invoke: () => ({ type: 'fail' }) }) } },
      targetPath: file,
      bundle: bundleWhole,
      settings: scenarioSettings(plugin.settings, {}),
      workload: 'register',
      nodes: NODES,
      concurrency: 1,
      seed: 1,
      needs,
      runDir: scratchDirectory('faultline-network-'),
      onLog: () => {},
      onNote: (note) => probes.notes.push(note),
    });
    await probes.cluster.ready();
    return probes;
  }

  /** Resolves to the command's result, or to the code of its error. Leaves no connection open. */
  async ask(node: NodeId, ...command: unknown[]) {
    const path = commandPath(command);
    const request = get({ host: this.hosts[node], port: CONTROL_PORT, path, agent: false });
    return json((await once(request, 'response'))[0]);
  }

  /** As `ask`, but this process does nothing else meanwhile, and so renews no lease. */
  askBlocking(node: NodeId, ...command: unknown[]) {
    const url = `http://${this.hosts[node]}:${CONTROL_PORT}${commandPath(command)}`;
    const program = 'http.get(process.argv[1], (response) => response.pipe(process.stdout))';
    return JSON.parse(
      execFileSync(process.execPath, ['-e', program, url], { encoding: 'utf8', timeout: 60_000 }),
    );
  }

  /** A connection that one node has opened to another. */
  async open(from: NodeId, to: NodeId, port = PORT) {
    const name = `c${this.#connections++}`;
    return {
      seenAs: await this.ask(from, 'open', name, this.hosts[to], port),
      send: (text: string) => this.ask(from, 'send', name, text),
      echoMs: (bytes = 1) => this.ask(from, 'echo', name, bytes) as Promise<number>,
      bytesArrived: () => this.ask(to, 'bytesRead', name) as Promise<number>,
      ofOpener: () => this.ask(from, 'events', name) as Promise<string[]>,
      ofAcceptor: () => this.ask(to, 'events', name) as Promise<string[]>,
    };
  }

  /** A connection that this process has opened, as a client does. */
  async openClient(to: NodeId, port = PORT) {
    const name = `c${this.#connections++}`;
    const events: string[] = [];
    const socket = connect({ host: this.hosts[to], port, noDelay: true }).unref();
    socket.on('error', ({ code }) => events.push(code)).on('end', () => events.push('end'));
    socket.write(name);
    await once(socket, 'data');
    return {
      send: async (text: string) => void socket.write(text),
      async echoMs() {
        const startMs = performance.now();
        socket.write(Buffer.alloc(1));
        await once(socket, 'data');
        return performance.now() - startMs;
      },
      ofOpener: async () => events,
      ofAcceptor: () => this.ask(to, 'events', name) as Promise<string[]>,
      close: () => socket.destroy(),
    };
  }
}

function commandPath(command: readonly unknown[]): string {
  return `/${encodeURIComponent(JSON.stringify(command))}`;
}

/** Waits for at least `count` events. */
export async function eventsOf(read: () => Promise<string[]>, count = 1): Promise<string[]> {
  await until(async () => (await read()).length >= count);
  return read();
}
