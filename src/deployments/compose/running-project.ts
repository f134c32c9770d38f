/** The Compose project of one run in the engine, from the build of its images to its removal. */

import type { Readable } from 'node:stream';
import type { Container } from 'dockerode';
import { BadInputError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import { oncePerSeries, type RunSeries } from '../../core/run-series.ts';
import { TEST_COMMANDS } from '../../core/test-command.ts';
import { LineSplitter } from '../../env/real/host-protocol.ts';
import { type ClientRoute, openClientRoute } from '../docker/client-route.ts';
import { execAgent } from '../docker/container.ts';
import { connectEngine, type Engine } from '../docker/engine.ts';
import { inImage, nodeImage, nodeIn } from '../docker/image.ts';
import { type Labels, labelsOf, RUN_LABEL } from '../docker/labels.ts';
import { removeRun } from '../docker/removal.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import type { AgentStreams } from '../linux/machine.ts';
import { hostRoutes } from '../linux/routes.ts';
import { ComposeFailure, runCompose } from './cli.ts';
import { execIn } from './exec.ts';
import { removeFailedSteps } from './failed-builds.ts';
import type { CreatedService } from './faults/own-volumes.ts';
import type { RunEngine } from './faults/service-equipment.ts';
import { HelperContainers } from './helper-containers.ts';
import { hasOnlyPrivateTags } from './images.ts';
import {
  namedContainers,
  ownersByName,
  rejectNameClashes,
  sharedNetworks,
} from './isolation/name-clashes.ts';
import type { UsedSubnet } from './isolation/private-networks.ts';
import { listIn } from './isolation/sharing.ts';
import { type Isolation, isolate } from './isolation.ts';
import { type ComposeModel, type Replica, unescaped } from './model.ts';
import type { Addresses, OwnSubnet } from './network.ts';
import { containerName, OUTPUT_VOLUME, projectOf, sidecarOf } from './project.ts';
import type { Stack } from './stack.ts';

const SIDECAR_AGENT = inImage(new URL('./sidecar.ts', import.meta.url));
const RESOLVE_MS_MAX = 10_000;
const PORT_IN_USE =
  /(?:Bind for|bind host port(?: for)?|listen (?:tcp|udp)[46]?) (\S+?:\d+).*?already (?:allocated|in use)/;

interface EngineEvent {
  readonly Action: string;
  readonly Actor: { readonly Attributes: Readonly<Record<string, string>> };
}

interface Parts {
  readonly engine: Engine;
  readonly cleanup: CleanupRegistry;
  readonly sidecarImage: string;
  readonly isolation: Isolation;
  /** That of the next version, in a run with upgrades. */
  readonly next: Isolation | undefined;
}

export class RunningProject {
  /** The value of the run's label. */
  readonly run: string;
  readonly #name: string;
  readonly #labels: Labels;
  readonly #stack: Stack;
  readonly #parts: Parts;
  readonly #helpers: HelperContainers;
  /** Passed on standard input: it has the interpolated secrets, which must not reach the run directory. */
  #model: ComposeModel = {};
  #nextModel: ComposeModel = {};
  readonly #ended = new AbortController();
  #composing: Promise<unknown> = Promise.resolve();
  #events: Readable | undefined;
  #route: ClientRoute | undefined;

  private constructor(spec: BackendSpec, stack: Stack, parts: Parts) {
    this.run = spec.token.slice(0, 8);
    this.#name = `faultline-${this.run}`;
    this.#labels = labelsOf(this.run, spec.runDir);
    this.#stack = stack;
    this.#parts = parts;
    this.#helpers = new HelperContainers(parts.engine, parts.sidecarImage, this.#labels);
    parts.cleanup.willMake({ kind: 'docker-run', run: this.run });
  }

  /** Creates nothing of the project yet. The caller must call `remove`. */
  static async register(spec: BackendSpec, stack: Stack): Promise<RunningProject> {
    const engine = await connectEngine();
    const share = listIn(spec.settings.share);
    const networks = sharedNetworks(stack.model, share);
    const others = networks.size === 0 ? [] : await namedContainers(engine);
    const options = {
      directory: stack.directory,
      share,
      neighbors: [...ownersByName(others, [...networks.values()]).keys()],
      empty: listIn(spec.settings.empty),
      hasClients: spec.workload !== TEST_COMMANDS,
      // The engine's networks come first, because they have routes too.
      usedSubnets: [...(await usedSubnets(engine)), ...hostRoutes()],
    };
    const isolation = isolate(stack.model, options);
    const next = spec.versions.isUpgrading ? isolate(stack.next!.model, options) : undefined;
    rejectNameClashes(stack, networks, others);
    for (const note of [...stack.notes, ...isolation.notes]) spec.onNote?.(note);
    const sidecarImage = await oncePerSeries(spec.series, ['sidecar image'], () =>
      nodeImage(engine, spec.onPhase ?? (() => {})),
    );
    return new RunningProject(spec, stack, {
      engine,
      sidecarImage,
      isolation,
      next,
      cleanup: await CleanupRegistry.start(spec.runDir),
    });
  }

  get runEngine(): RunEngine {
    const { engine, sidecarImage: image } = this.#parts;
    return { engine, image, name: this.#name, labels: this.#labels };
  }

  /** Fires when the run ends. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  async build(series: RunSeries | undefined): Promise<void> {
    for (const builds of [this.#parts.isolation.builds, this.#parts.next?.builds]) {
      if (builds === undefined) continue;
      // Another project of a suite may overwrite a tag that is not private.
      await oncePerSeries(hasOnlyPrivateTags(builds) ? series : undefined, ['build', builds], () =>
        this.#build(builds),
      );
    }
  }

  async #build(builds: ComposeModel): Promise<void> {
    try {
      await this.#compose('build the images ("docker compose build" shows the full log)', ['build'], builds);
    } catch (error) {
      await removeFailedSteps(this.#parts.engine, (error as Error).cause);
      throw error;
    }
  }

  /** Copies the bind mounts, pulls missing images, and creates all containers, networks and volumes. */
  async create(): Promise<void> {
    const { isolation, next, sidecarImage } = this.#parts;
    const { directory, replicas } = this.#stack;
    const { plan } = isolation;
    const root =
      plan.sources.length === 0 ? '' : await this.#helpers.copy(plan, `${this.#name}-binds`, directory);
    // Compose interpolates its input.
    const labels = Object.fromEntries(
      Object.entries(this.#labels).map(([name, value]) => [name, value.split('$').join('$$')]),
    );
    const options = { name: this.#name, labels, replicas, sidecarImage };
    this.#model = projectOf(isolation.modelWith(root), options);
    if (next !== undefined) await this.#prepareNext(projectOf(next.modelWith(root), options));
    await this.#compose('create the services', ['create', '--no-build']);
  }

  /** A missing image must end the run now, and not in the middle of an upgrade. */
  async #prepareNext({ services }: ComposeModel): Promise<void> {
    const { replicas, next } = this.#stack;
    const ids = replicas.filter(({ service }) => next!.services.includes(service)).map(({ id }) => id);
    const changed = Object.fromEntries(ids.map((id) => [id, services![id]!]));
    this.#nextModel = { ...this.#model, services: { ...this.#model.services, ...changed } };
    for (const [id, { image, pull_policy: policy }] of Object.entries(changed)) {
      const exists = () =>
        this.#parts.engine
          .getImage(unescaped(image!))
          .inspect()
          .then(Boolean, () => false);
      if (await exists()) continue;
      if (policy !== 'never')
        await this.#compose('pull the images of the upgrade', ['pull', id], this.#nextModel);
      if (!(await exists()))
        throw new BadInputError('no-image', `the upgrade's image ${image} does not exist`);
    }
  }

  /** Replaces a stopped container with one of the next or of the current version, and does not start it. */
  recreate(id: NodeId, isNext: boolean): Promise<void> {
    const command = [
      'up',
      '--no-start',
      '--no-deps',
      '--force-recreate',
      '--no-build',
      '--pull',
      'never',
      id,
    ];
    return this.#compose(`replace "${id}"`, command, isNext ? this.#nextModel : this.#model);
  }

  async created(replica: Replica): Promise<CreatedService> {
    const info = await this.container(replica.id).inspect();
    return { replica, service: this.#model.services![replica.id]!, info };
  }

  /** The keys of the services' volumes that the run has created, by name. Those in memory are left out. */
  get plainVolumes(): Map<string, string> {
    return new Map(
      Object.entries(this.#model.volumes ?? {})
        .filter(([key, each]) => key !== OUTPUT_VOLUME && !each?.external && !each?.driver_opts?.device)
        .map(([key]) => [`${this.#name}_${key}`, key]),
    );
  }

  /** Changes the model, also that of the next version, and creates the services again. None has started. */
  async amend(change: (model: ComposeModel) => ComposeModel): Promise<void> {
    // Compose would leave their anonymous volumes behind.
    for (const { id } of this.#stack.replicas) await this.container(id).remove({ v: true });
    this.#model = change(this.#model);
    this.#nextModel = change(this.#nextModel);
    await this.#compose('create the services', ['create', '--no-build']);
  }

  /** Those with fixed addresses first, or the engine could give such an address to another. */
  async startSidecars(): Promise<void> {
    const all = this.#stack.replicas.map(({ id }) => sidecarOf(id));
    const fixed = all.filter((name) =>
      Object.values(this.#model.services![name]!.networks ?? {}).some(
        (each) => (each?.ipv4_address ?? each?.ipv6_address) !== undefined,
      ),
    );
    if (fixed.length > 0) await this.#up('set up the networks', '--no-deps', ...fixed);
    await this.#up('set up the networks', ...all);
  }

  /** Resolves when Compose has started the last service, which need not be healthy yet. */
  async startServices(): Promise<void> {
    await this.#up('start the services');
  }

  container(id: NodeId): Container {
    return this.#parts.engine.getContainer(containerName(this.#name, id));
  }

  /** What the engine has assigned, which the file need not declare. */
  async addressesOf(pod: NodeId, field: 'IPAddress' | 'GlobalIPv6Address' = 'IPAddress'): Promise<Addresses> {
    const { Networks } = (await this.container(sidecarOf(pod)).inspect()).NetworkSettings;
    return new Map(
      Object.entries(Networks).flatMap(([name, each]) => (each[field] ? [[name, each[field]]] : [])),
    );
  }

  /** The pod's subnets. Of a shared network, only the pod's own address belongs to the run. */
  async ownSubnets(pod: NodeId): Promise<OwnSubnet[]> {
    const { Networks } = (await this.container(sidecarOf(pod)).inspect()).NetworkSettings;
    return Object.entries(Networks).flatMap(([name, each]) => {
      const own = Object.entries(this.#model.networks!).find(([key]) => name === `${this.#name}_${key}`);
      const isPrivate = own !== undefined && (own[1]?.driver ?? 'bridge') === 'bridge';
      return [
        { member: each.IPAddress, prefixBits: isPrivate ? each.IPPrefixLen : 32, gateway: each.Gateway },
        {
          member: each.GlobalIPv6Address,
          prefixBits: isPrivate ? each.GlobalIPv6PrefixLen : 128,
          gateway: each.IPv6Gateway,
        },
      ].filter(({ member }) => member);
    });
  }

  get sharedHosts(): readonly string[] {
    return this.#parts.isolation.sharedHosts;
  }

  async resolvesTo(pod: NodeId, name: string, address: string): Promise<boolean> {
    const Cmd = ['sh', '-c', 'getent ahosts -- "$1" | cut -d " " -f 1 | grep -qxF "$2"', 'sh', name, address];
    return (await execIn(this.container(sidecarOf(pod)), { Cmd }, RESOLVE_MS_MAX)).exitCode === 0;
  }

  async containerNameAt(address: string): Promise<string | undefined> {
    const owner = (await this.#parts.engine.listContainers()).find(({ NetworkSettings }) =>
      Object.values(NetworkSettings.Networks).some((each) =>
        [each.IPAddress, each.GlobalIPv6Address].includes(address),
      ),
    );
    return owner?.Names[0]?.slice(1);
  }

  /** Lets clients reach each pod at its first address. */
  async routeClients(spec: BackendSpec, pods: Iterable<Addresses>): Promise<void> {
    const firsts = [...pods].flatMap((addresses) => [...addresses].slice(0, 1));
    this.#route = await openClientRoute({
      spec,
      engine: this.#parts.engine,
      labels: this.#labels,
      runtime: { image: this.#parts.sidecarImage, node: nodeIn() },
      networks: [...new Set(firsts.map(([network]) => network))],
      hosts: firsts.map(([, host]) => host),
    });
  }

  /** The agent exits when its standard input closes. */
  startAgent(id: NodeId): Promise<AgentStreams> {
    return execAgent(this.container(sidecarOf(id)), ['node', SIDECAR_AGENT], 'its sidecar has stopped');
  }

  /** Reports when a container of the project starts, is killed, runs out of memory or exits. */
  async watch(listener: (id: string, action: string, exitCode: number) => void): Promise<void> {
    const filters = {
      type: ['container' as const],
      event: ['start', 'kill', 'die', 'oom'],
      label: [`${RUN_LABEL}=${this.run}`],
    };
    const lines = new LineSplitter((line) => {
      const { Action, Actor } = JSON.parse(line) as EngineEvent;
      const { name = '', exitCode } = Actor.Attributes;
      listener(name.slice(containerName(this.#name, '').length), Action, Number(exitCode));
    });
    this.#events = (await this.#parts.engine.getEvents({ filters })) as Readable;
    // If the engine goes away, the agents are lost too, and that ends the run.
    this.#events.setEncoding('utf8').on('error', () => {});
    this.#events.on('data', (text: string) => lines.push(text));
  }

  /** Kills the processes in a service's container that have the marker in their environment. */
  killMarked(id: NodeId, marker: string): Promise<void> {
    return this.#helpers.killMarked(containerName(this.#name, id), marker);
  }

  /** Stops Compose, so that nothing is started any more. */
  async halt(): Promise<void> {
    this.#ended.abort();
    await this.#composing.catch(() => {});
  }

  async remove(): Promise<void> {
    await this.halt();
    this.#events?.destroy();
    this.#route?.close();
    await removeRun(this.#parts.engine, this.run);
    await this.#parts.cleanup.close();
  }

  #up(purpose: string, ...args: readonly string[]): Promise<void> {
    return this.#compose(purpose, [
      'up',
      '--detach',
      '--no-recreate',
      '--no-build',
      '--pull',
      'never',
      ...args,
    ]);
  }

  async #compose(purpose: string, command: readonly string[], model = this.#model): Promise<void> {
    const { program, directory, environment } = this.#stack;
    const args = ['-p', this.#name, '--project-directory', directory, '-f', '-', ...command];
    const { cleanup } = this.#parts;
    const input = JSON.stringify(model);
    this.#composing = runCompose(program, { args, input, environment, signal: this.signal, cleanup });
    try {
      await this.#composing;
    } catch (error) {
      if (!(error instanceof ComposeFailure)) throw error;
      const port = PORT_IN_USE.exec(error.message)?.[1];
      if (port === undefined)
        throw new BadInputError('compose-failed', `Compose could not ${purpose}: ${error.message}`, error);
      throw new BadInputError(
        'port-in-use',
        `the Compose file publishes ${port}, which is in use; free the port, or remove it from "ports"`,
        error,
      );
    }
  }
}

async function usedSubnets(engine: Engine): Promise<UsedSubnet[]> {
  return (await engine.listNetworks()).flatMap(({ Name: network, IPAM }) =>
    (IPAM?.Config ?? []).flatMap(({ Subnet: subnet }) => (subnet ? [{ network, subnet }] : [])),
  );
}
