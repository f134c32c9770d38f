/**
 * The network and the containers that a series of runs shares. Each run gets a new agent and an empty
 * directory in each container. A container serves another run only if its agent has left it exactly as it
 * found it, and is replaced otherwise. A pool serves one run at a time, so overlapping runs have one each.
 *
 * The pool is for programs on `Env`, which keep all their files in the node's directory. A server may write
 * anywhere, and may be unable to bind a port whose earlier connections are still in TIME_WAIT.
 */
import { randomUUID } from 'node:crypto';
import type { Container } from 'dockerode';
import type { Capability } from '../../core/cluster.ts';
import { CleanupWatchdog } from '../linux/cleanup/cleanup-watchdog-client.ts';
import type { Resource } from '../linux/cleanup/resources.ts';
import type { AgentStreams } from '../linux/machine.ts';
import {
  attach,
  type ContainerSpec,
  containerOptions,
  execAgent,
  NODE_DIR,
  type StartedAgent,
} from './container.ts';
import type { Engine } from './engine.ts';
import { inImage } from './image.ts';
import { type Labels, labelsOf } from './labels.ts';
import { createNetwork, type RunNetwork } from './network.ts';
import { privilegesFor } from './privileges.ts';
import { removeContainer, removeRun } from './removal.ts';

const AGENT = inImage(new URL('../linux/agent.ts', import.meta.url));
const RESTORED = 'the container is restored';
/**
 * Runs the agent, and compares the container before and after: its processes, mounts, packet filter, queues
 * and routes, and the directories that the node's user can write to. Listings that need a capability are
 * empty without it, but then the agent cannot change their subject either.
 * libfaketime leaks shared memory when a node is killed.
 */
const AGENT_SCRIPT = `
state() {
  set -- /proc/[0-9]*
  echo $#
  cat /proc/mounts
  iptables-save | grep -e '^-' -e '^:[^ ]* [^A]'
  tc qdisc show
  ip -4 rule show
  ip -4 route show table all
  ls -A /tmp /var/tmp /run/lock /dev/shm ~node
} 2>/dev/null
before=$(state)
node ${AGENT} && rm -rf ${NODE_DIR} /dev/shm/*faketime_* &&
  [ "$(state)" = "$before" ] && echo '${RESTORED}' >&2
`;

interface Pooled {
  readonly container: Container;
  /** The container's main process, which exits when this connection closes. */
  readonly main: AgentStreams;
  /** The faults for which the container has privileges. */
  readonly needs: readonly Capability[];
  readonly fingerprint: string;
  isRestored: boolean;
  hasExited: boolean;
}

/** The pools of a series. */
export class ContainerPools {
  readonly #all: ContainerPool[] = [];
  readonly #idle: ContainerPool[] = [];

  /** An idle pool, or a new one. It is idle again after its `release`. */
  async take(engine: Engine, runDir: string): Promise<ContainerPool> {
    const idle = this.#idle.pop();
    if (idle !== undefined) return idle;
    const onRelease = (): void => void this.#idle.push(pool);
    const pool: ContainerPool = new ContainerPool(engine, await CleanupWatchdog.start(), runDir, onRelease);
    this.#all.push(pool);
    return pool;
  }

  /** A pool that cannot be removed does not keep the others from being removed. */
  async close(): Promise<void> {
    const closing = this.#all.map((pool) => pool.close());
    await Promise.allSettled(closing);
    await Promise.all(closing);
  }
}

export class ContainerPool {
  readonly #run = randomUUID().slice(0, 8);
  readonly resource: Resource = { kind: 'docker-run', run: this.#run };
  readonly #engine: Engine;
  readonly #watchdog: CleanupWatchdog;
  readonly #labels: Labels;
  /** By address. */
  readonly #containers = new Map<string, Pooled>();
  readonly #onRelease: () => void;
  #network: RunNetwork | undefined;

  constructor(engine: Engine, watchdog: CleanupWatchdog, firstRunDir: string, onRelease: () => void) {
    this.#onRelease = onRelease;
    this.#engine = engine;
    this.#watchdog = watchdog;
    this.#labels = labelsOf(this.#run, firstRunDir);
  }

  /**
   * The caller has registered `resource` with the run's watchdog. Only that one can remove the network
   * during the run, because it also knows the run's relay container.
   */
  async acquire(): Promise<RunNetwork> {
    this.#watchdog.forgetResources();
    this.#network ??= await createNetwork(this.#engine, this.#run, this.#labels);
    return this.#network;
  }

  /** Call before the run's watchdog is closed. */
  release(): void {
    this.#watchdog.addResource(this.resource);
    this.#onRelease();
  }

  async startAgent(spec: ContainerSpec): Promise<StartedAgent> {
    const pooled = await this.#idleContainer(spec);
    pooled.isRestored = false;
    const streams = await execAgent(pooled.container, ['sh', '-c', AGENT_SCRIPT], 'its process has ended');
    streams.errors.on('data', (text: Buffer | string) => {
      pooled.isRestored = String(text).endsWith(`${RESTORED}\n`);
    });
    return { container: pooled.container, streams };
  }

  async close(): Promise<void> {
    for (const { main } of this.#containers.values()) main.input.end();
    try {
      await removeRun(this.#engine, this.#run);
      this.#watchdog.forgetResources();
    } finally {
      await this.#watchdog.close();
    }
  }

  async #idleContainer(spec: ContainerSpec): Promise<Pooled> {
    const { node, image, host } = spec;
    const previous = this.#containers.get(host);
    const isIntact = previous?.isRestored === true && !previous.hasExited;
    // Privileges accumulate, or seeds with different faults would keep replacing each other's containers.
    const needs = [...new Set([...(isIntact ? previous.needs : []), ...spec.needs])];
    const fingerprint = JSON.stringify([node, image, privilegesFor(needs)]);
    if (isIntact && previous.fingerprint === fingerprint) return previous;
    if (previous !== undefined) await removeContainer(previous.container);
    const container = await this.#engine.createContainer({
      ...containerOptions({ ...spec, needs, labels: this.#labels }),
      Entrypoint: ['cat'],
      // The process of a health check would count as one that the agent has left.
      Healthcheck: { Test: ['NONE'] },
    });
    const main = await attach(this.#engine, container);
    const pooled: Pooled = { container, main, needs, fingerprint, isRestored: false, hasExited: false };
    this.#containers.set(host, pooled);
    void main.ended.then(() => {
      pooled.hasExited = true;
    });
    await container.start();
    return pooled;
  }
}
