/**
 * The container of one node. Its main process is the agent, which communicates over the standard streams.
 * When the control process disconnects for any reason, the engine closes the agent's stdin, the agent exits,
 * and the container is removed.
 */
import { type Duplex, PassThrough } from 'node:stream';
import type { Container, ContainerCreateOptions, MountSettings } from 'dockerode';
import type { Capability } from '../../core/cluster.ts';
import { FaultlineError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { AgentStreams, Machine } from '../linux/machine.ts';
import { NO_PORT } from '../linux/server/spec.ts';
import { attachStreams, type Engine, reasonOf } from './engine.ts';
import type { Labels } from './labels.ts';
import { privilegesFor } from './privileges.ts';
import type { StartCheck } from './reachability.ts';

export const NODE_DIR = '/var/lib/faultline';
export const INSTALL_DIR = '/opt/server';
/** The unprivileged user of the official Node.js images. */
export const USER = { uid: 1000, gid: 1000 };
/** Resource limits, so that a runaway node cannot exhaust the machine. */
const MEMORY_BYTES = 2 * 1024 ** 3;
const CPUS_MAX = 2;
const PROCESSES_MAX = 1000;
const HEALTH_INTERVAL_NS = 10e9;

export interface ContainerSpec {
  readonly node: NodeId;
  readonly name: string;
  readonly image: string;
  readonly network: string;
  readonly host: string;
  /** Port on which the node listens. */
  readonly port: number;
  readonly labels: Labels;
  /** The faults that the agent must have the privileges for. */
  readonly needs: readonly Capability[];
  /** Number of CPUs of the engine's machine; 0 if the engine cannot limit them. */
  readonly cpus: number;
  /** The files of `install.from`. */
  readonly installMount: MountSettings | undefined;
  readonly onStarted: StartCheck;
}

export interface StartedAgent {
  readonly container: Container;
  readonly streams: AgentStreams;
}

/** Starts agents in containers that outlive the run. */
interface AgentPool {
  startAgent(spec: ContainerSpec): Promise<StartedAgent>;
}

export class NodeContainer implements Machine {
  readonly node: NodeId;
  readonly host: string;
  readonly directory = NODE_DIR;
  readonly user = USER;
  readonly installFolder: string | undefined;
  containerId: string | undefined;
  readonly #engine: Engine;
  readonly #spec: ContainerSpec;
  readonly #pool: AgentPool | undefined;

  constructor(engine: Engine, spec: ContainerSpec, pool?: AgentPool) {
    this.node = spec.node;
    this.host = spec.host;
    this.installFolder = spec.installMount?.Target;
    this.#engine = engine;
    this.#spec = spec;
    this.#pool = pool;
  }

  async startAgent(): Promise<AgentStreams> {
    try {
      const { container, streams } = await (this.#pool?.startAgent(this.#spec) ?? this.#startOwnContainer());
      this.containerId = container.id;
      await this.#spec.onStarted(container, this.host);
      return streams;
    } catch (error) {
      if (error instanceof FaultlineError) throw error;
      const message = `the container of ${this.node} could not be started: ${reasonOf(error)}`;
      throw new FaultlineError('no-container', message, error);
    }
  }

  async #startOwnContainer(): Promise<StartedAgent> {
    const container = await this.#engine.createContainer(containerOptions(this.#spec));
    const streams = await attach(this.#engine, container);
    await container.start();
    return { container, streams };
  }
}

export function containerOptions(spec: ContainerSpec): ContainerCreateOptions {
  const { node, name, image, network, host, labels, needs, cpus, installMount } = spec;
  return {
    name,
    Image: image,
    Hostname: node,
    Labels: { ...labels },
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    Healthcheck: spec.port === NO_PORT ? { Test: ['NONE'] } : healthcheck(spec.port),
    HostConfig: {
      ...privilegesFor(needs),
      Mounts: installMount === undefined ? [] : [installMount],
      Init: true,
      AutoRemove: true,
      // The agent's output is protocol traffic, including whole archives, so it is not logged.
      LogConfig: { Type: 'none', Config: {} },
      NetworkMode: network,
      Memory: MEMORY_BYTES,
      MemorySwap: MEMORY_BYTES,
      NanoCpus: Math.min(cpus, CPUS_MAX) * 1e9,
      PidsLimit: PROCESSES_MAX,
    },
    NetworkingConfig: {
      EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: host }, Aliases: [node] } },
    },
  };
}

/** A node is healthy when it listens. The check opens no connection, so it cannot affect the test. */
function healthcheck(port: number): ContainerCreateOptions['Healthcheck'] {
  const listens = `ss --no-header --listening --tcp --numeric "sport = :${port}" | grep -q LISTEN`;
  return { Test: ['CMD-SHELL', listens], Interval: HEALTH_INTERVAL_NS };
}

/** Starts an agent in a running container. `ending` describes the end of its connection. */
export async function execAgent(container: Container, Cmd: string[], ending: string): Promise<AgentStreams> {
  const exec = await container.exec({ Cmd, AttachStdin: true, AttachStdout: true, AttachStderr: true });
  const stream: Duplex = await exec.start({ hijack: true, stdin: true });
  const [output, errors] = [new PassThrough(), new PassThrough()];
  container.modem.demuxStream(stream, output, errors);
  const ended = new Promise<string>((resolve) => {
    stream.once('close', () => resolve(ending)).on('error', () => {});
    stream.once('end', () => stream.destroy());
  });
  return { input: stream, output, errors, ended };
}

/** Called before the container starts, so that no output is lost. */
export async function attach(engine: Engine, container: Container): Promise<AgentStreams> {
  const stream = await attachStreams(engine, container.id);
  const output = new PassThrough();
  const errors = new PassThrough();
  engine.modem.demuxStream(stream, output, errors);
  const closed = new Promise<void>((resolve) => {
    stream.once('close', resolve).on('error', () => {});
  });
  const exited = container.wait({ condition: 'next-exit' }).then(
    ({ StatusCode }: { StatusCode: number }) => `exit code ${StatusCode}`,
    (error: unknown) => `lost the connection to the engine: ${reasonOf(error)}`,
  );
  return { input: stream, output, errors, ended: closed.then(() => exited) };
}
