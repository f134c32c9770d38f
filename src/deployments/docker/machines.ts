/**
 * One container per node, on one internal network. The run creates them, or takes them from the pool of its
 * series.
 */
import type { NodeId } from '../../core/node.ts';
import { oncePerSeries } from '../../core/run-series.ts';
import { isServer } from '../../target/kinds.ts';
import { installationOf, layoutOf, type ServerRole } from '../../target/server-target.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import type { Machines } from '../linux/machine.ts';
import { NO_PORT } from '../linux/server/spec.ts';
import { definitionOf } from '../server/definition.ts';
import { matchingBase } from './base-image.ts';
import { type ClientRoute, openClientRoute } from './client-route.ts';
import { NodeContainer } from './container.ts';
import { type ContainerPool, ContainerPools } from './container-pool.ts';
import { connectEngine, type Engine, imageId } from './engine.ts';
import { nodeImage, nodeIn } from './image.ts';
import { installMount } from './install-mount.ts';
import { labelsOf } from './labels.ts';
import { createNetwork } from './network.ts';
import { openProgramPorts, type ProgramPorts } from './program-ports.ts';
import { checkNetwork, type StartCheck } from './reachability.ts';
import { removeRun } from './removal.ts';

const FIRST_NODE = 11;

interface RunResources {
  readonly engine: Engine;
  readonly run: string;
  readonly cleanup: CleanupRegistry;
  readonly pool: ContainerPool | undefined;
  /** Opened when the first container has started. */
  route?: ClientRoute;
  programPorts?: ProgramPorts | undefined;
}

export class DockerMachines implements Machines {
  readonly all: readonly NodeContainer[];
  readonly #resources: RunResources;

  private constructor(resources: RunResources, all: readonly NodeContainer[]) {
    this.#resources = resources;
    this.all = all;
  }

  static async make(spec: BackendSpec, port: number): Promise<DockerMachines> {
    const engine = await connectEngine();
    const nodes = await imagesAndPorts(engine, spec, port);
    spec.onPhase?.('starting the containers');
    const { NCPU, CpuCfsQuota } = (await engine.info()) as { NCPU: number; CpuCfsQuota?: boolean };
    // A rootless engine usually has no CPU controller, and rejects a limit.
    const cpus = CpuCfsQuota === false ? 0 : NCPU;
    const run = spec.token.slice(0, 8);
    const labels = labelsOf(run, spec.runDir);
    const pool = await containerPool(engine, spec);
    const resources: RunResources = { engine, run, pool, cleanup: await CleanupRegistry.start(spec.runDir) };
    if (pool !== undefined) resources.cleanup.willMake(pool.resource);
    resources.cleanup.willMake({ kind: 'docker-run', run });
    try {
      const { name, subnet } = await (pool?.acquire() ?? createNetwork(engine, run, labels));
      const hosts = spec.nodes.map((_, i) => `${subnet}.${FIRST_NODE + i}`);
      const runtime = nodes[0]!;
      const check = await checkNetwork(engine);
      const routeClients = async (): Promise<void> => {
        resources.route = await openClientRoute({ spec, engine, labels, runtime, networks: [name], hosts });
        const machines = spec.nodes.map((node, i) => ({ node, host: hosts[i]! }));
        if (resources.route.isTunnel) resources.programPorts = await openProgramPorts(spec, machines);
      };
      let routed: Promise<void> | undefined;
      const onStarted: StartCheck = async (container, host) => {
        routed ??= routeClients();
        await routed;
        await check(container, host);
      };
      const common = {
        network: name,
        onStarted,
        labels,
        needs: spec.needs,
        cpus,
        installMount: await installMount({ spec, engine, labels, image: runtime.image, volume: name }),
      };
      const containers = spec.nodes.map((node, i) => {
        const identity = { node, name: `${name}-${node}`, host: hosts[i]! };
        return new NodeContainer(engine, { ...nodes[i]!, ...identity, ...common }, pool);
      });
      return new DockerMachines(resources, containers);
    } catch (error) {
      await remove(resources);
      throw error;
    }
  }

  get programHosts(): ReadonlyMap<NodeId, string> | undefined {
    return this.#resources.programPorts?.hosts;
  }

  remove(): Promise<void> {
    return remove(this.#resources);
  }
}

/** Undefined if the run needs containers of its own. A mount cannot be added to an existing container. */
async function containerPool(engine: Engine, spec: BackendSpec): Promise<ContainerPool | undefined> {
  if (isServer(spec.target) || spec.installFolder !== undefined) return undefined;
  const pools = await spec.series?.shared(
    'container pools',
    async () => new ContainerPools(),
    (each) => each.close(),
  );
  return pools?.take(engine, spec.runDir);
}

/** Each node's image, built if necessary, and the port of its health check. Both depend on its role. */
async function imagesAndPorts(engine: Engine, spec: BackendSpec, programPort: number) {
  const { target, onPhase = () => {} } = spec;
  const built = new Map<string | undefined, string>();
  const nodes: { image: string; node: string; port: number }[] = [];
  for (const node of layoutOf(target, spec.nodes.length)) {
    const {
      image,
      install: own,
      ports = [],
    }: Partial<ServerRole> = isServer(target) ? definitionOf(target, node) : { ports: [programPort] };
    const { image: shared, ...rest } = installationOf(target);
    // The target's image does not have the packages that a role brings.
    const base = image ?? (own?.packages?.length ? undefined : shared);
    const install = { ...rest, ...(base === undefined ? {} : { image: base }) };
    if (!built.has(base)) {
      // In the user's own image, only the agent runs on the Node that faultline adds.
      const runtime = base === undefined ? await matchingBase(engine, spec) : undefined;
      const build = (): Promise<string> => nodeImage(engine, onPhase, install, runtime);
      // The image's name is a hash of all compiled files, and reading them would stall the runs in flight.
      const known = await oncePerSeries(spec.series, ['node image', install, runtime], build);
      built.set(base, (await imageId(engine, known)) === null ? await build() : known);
    }
    nodes.push({ image: built.get(base)!, node: nodeIn(install), port: ports[0] ?? NO_PORT });
  }
  return nodes;
}

async function remove({ engine, run, pool, cleanup, route, programPorts }: RunResources): Promise<void> {
  programPorts?.close();
  route?.close();
  await removeRun(engine, run);
  pool?.release();
  await cleanup.close();
}
