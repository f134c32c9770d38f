/**
 * How clients reach containers. If this machine has the engine's bridges, they connect directly. If the
 * engine is remote, rootless or in a virtual machine, they use a tunnel through the engine's API to a relay
 * container. The tunnel publishes no port, so it is as private as the connection to the engine.
 */
import { FaultlineError } from '../../core/errors.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { attach } from './container.ts';
import { type Engine, reasonOf } from './engine.ts';
import type { Labels } from './labels.ts';
import { isRouted } from './reachability.ts';
import { openClientTunnel, RELAY } from './tunnel/client-tunnel.ts';

const BRIDGE_NAME = 'com.docker.network.bridge.name';

export interface RouteRequest {
  readonly spec: BackendSpec;
  readonly engine: Engine;
  readonly labels: Labels;
  /** An image of faultline's, and the path of Node in it. */
  readonly runtime: { readonly image: string; readonly node: string };
  /** The networks of the addresses in `hosts`. */
  readonly networks: readonly string[];
  readonly hosts: readonly string[];
}

export interface ClientRoute {
  readonly isTunnel: boolean;
  /** The relay is removed with the run's other containers. */
  close(): void;
}

/** Call it once a container runs on each network: Podman creates a bridge only then. */
export async function openClientRoute(request: RouteRequest): Promise<ClientRoute> {
  const { engine, networks, hosts, spec } = request;
  const bridges = await Promise.all(networks.map((name) => bridgeOf(engine, name)));
  if (bridges.every(isRouted)) return { isTunnel: false, close: () => {} };
  spec.onNote?.('this machine has no route to the containers, so clients use a tunnel through the engine');
  const relay = await startRelay(request).catch((error: unknown) => {
    throw new FaultlineError(
      'no-container',
      `the tunnel's relay could not be started: ${reasonOf(error)}`,
      error,
    );
  });
  const { close } = await openClientTunnel({ relay, routes: hosts, onFailure: spec.events.onFailure });
  return { isTunnel: true, close };
}

/** Its name is unique to the network. Its subnet is not: this machine may run another engine. */
async function bridgeOf(engine: Engine, network: string): Promise<string> {
  const { Id, Options } = await engine.getNetwork(network).inspect();
  return Options?.[BRIDGE_NAME] ?? `br-${Id.slice(0, 12)}`;
}

async function startRelay({ spec, engine, labels, runtime, networks }: RouteRequest) {
  const [first, ...others] = networks;
  const container = await engine.createContainer({
    name: `faultline-${spec.token.slice(0, 8)}-faultline.relay`,
    Image: runtime.image,
    Entrypoint: [runtime.node, RELAY],
    User: '65534:65534',
    Labels: { ...labels },
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    Healthcheck: { Test: ['NONE'] },
    HostConfig: {
      NetworkMode: first!,
      AutoRemove: true,
      CapDrop: ['ALL'],
      SecurityOpt: ['no-new-privileges'],
      LogConfig: { Type: 'none', Config: {} },
    },
  });
  for (const name of others) await engine.getNetwork(name).connect({ Container: container.id });
  const streams = await attach(engine, container);
  await container.start();
  return streams;
}
