/** Implements the agent's side of the protocol. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { assert } from '../../../core/errors.ts';
import type { HostSpec } from '../../../env/real/host-protocol.ts';
import { StartError } from '../../server/start-error.ts';
import { RunningList } from '../cleanup/leftovers.ts';
import type { Resource } from '../cleanup/resources.ts';
import { linkHandlers } from '../links/interceptor.ts';
import { NodeNetwork } from '../network/node-network.ts';
import { NodeRunner } from '../node-runner.ts';
import type { AgentSetup, FromAgent, Handlers, NodeStarted } from '../protocol.ts';
import { checkPortsFree } from '../server/prepare.ts';
import { removeSecretFiles } from '../server/secret-files.ts';
import { isServerSpec, type ServerSpec } from '../server/spec.ts';
import { clockHandlers } from './clock-handlers.ts';
import { diskHandlers } from './disk-handlers.ts';
import { limitHandlers } from './limit-handlers.ts';
import { agentNetworkHandlers, networkSetupOf } from './network-handlers.ts';
import { NodeCgroup } from './node-cgroup.ts';
import { NodeClock } from './node-clock.ts';
import { NodeDisk } from './node-disk.ts';
import { runCommand } from './run-command.ts';
import { Shaper } from './shaper.ts';
import { nodeWrapper } from './wrappers.ts';

const ARCHIVE_BYTES_MAX = 40 * 1024 * 1024;

/** A node and its fault injectors. */
interface Prepared {
  readonly setup: AgentSetup;
  readonly runner: NodeRunner;
  readonly network: NodeNetwork;
  readonly shaper: Shaper | null;
  /** Cleanup records in the node's directory, in case the agent is killed. */
  readonly running: RunningList;
  readonly clock: NodeClock | null;
  readonly disk: NodeDisk;
  readonly cgroup: NodeCgroup;
}

export class AgentHandlers {
  readonly #sendToControl: (message: FromAgent) => void;
  readonly #execStops = new Map<number, AbortController>();
  #prepared: Prepared | null = null;
  #spec: HostSpec | ServerSpec | null = null;

  constructor(sendToControl: (message: FromAgent) => void) {
    this.#sendToControl = sendToControl;
  }

  readonly handlers: Handlers = {
    prepare: (setup) => this.#prepare(setup),
    start: (spec) => this.#start(spec),
    kill: () => this.#node.runner.kill(),
    stop: (request) => this.#node.runner.stop(request),
    pause: () => this.#node.runner.pause(),
    resume: () => this.#node.runner.resume(),
    exec: ({ id, argv }) => {
      const stop = new AbortController();
      this.#execStops.set(id, stop);
      return this.#node.runner.commands.run(argv, stop.signal).finally(() => this.#execStops.delete(id));
    },
    stopExec: (id) => {
      this.#execStops.get(id)?.abort();
      return null;
    },
    ...agentNetworkHandlers(() => this.#node),
    ...linkHandlers(() => this.#node.network.interceptor),
    ...clockHandlers(() => this.#node),
    ...diskHandlers(() => this.#node),
    ...limitHandlers(() => this.#node),
    heal: async () => {
      await this.heal();
      return null;
    },
    collect: () => this.#collect(),
  };

  /** Heals every fault except a kill; the control process restarts the nodes that it killed. */
  async heal(): Promise<void> {
    if (this.#prepared === null) return;
    const { runner, network, shaper, clock, disk, cgroup } = this.#prepared;
    cgroup.heal();
    clock?.reset();
    const resumed = runner.resume();
    // The resume of a node that is down waits for its start, which may hang.
    const isDown = runner.view.state === 'down';
    await Promise.all([isDown || resumed, network.heal(), shaper?.unshape(), disk.heal()]);
  }

  async close(): Promise<void> {
    if (this.#prepared === null) return;
    const { runner, network, shaper, disk, cgroup, running } = this.#prepared;
    cgroup.heal();
    await Promise.all([runner.retire(), network.remove(), shaper?.remove()]);
    await disk.close();
    running.remove();
  }

  async #prepare(setup: AgentSetup): Promise<null> {
    assert(this.#prepared === null, 'an agent is prepared once');
    await checkPortsFree(setup.node, setup.hosts[setup.node]!, setup.serverPorts ?? []);
    mkdirSync(join(setup.directory, 'modules'), { recursive: true });
    for (const { name, text } of setup.modules) writeFileSync(join(setup.directory, 'modules', name), text);
    const cgroup = await NodeCgroup.make(setup.node, setup.needs);
    const wrapper = [...cgroup.wrapper, ...(await nodeWrapper(setup.user))];
    const clock = setup.needs.includes('clock.skew') ? await NodeClock.make(setup, wrapper) : null;
    const disk = await NodeDisk.make(setup);
    const running = new RunningList(setup.directory);
    running.open();
    const runner = this.#makeRunner(setup, running, () => clock?.wrap() ?? wrapper);
    const willMake = (resource: Resource): void => running.addResource(resource);
    const network = new NodeNetwork(await networkSetupOf(setup), willMake);
    const isEnv = setup.serverPorts === undefined;
    const shaper = isEnv && setup.needs.includes('net.shape') ? new Shaper(setup, willMake) : null;
    this.#prepared = { setup, network, shaper, running, clock, disk, cgroup, runner };
    await network.prepare();
    await shaper?.prepare();
    return null;
  }

  #makeRunner({ node }: AgentSetup, running: RunningList, wrap: () => readonly string[]): NodeRunner {
    return new NodeRunner(node, {
      wrap,
      spec: () => {
        assert(this.#spec !== null, 'a node is started with its specification');
        return this.#spec;
      },
      onSpawn: (process) => running.add(node, process),
      onGone: () => {
        running.delete(node);
        this.#sendToControl({ gone: true });
      },
      onRole: (role) => this.#sendToControl({ role }),
      onLog: (log) => this.#sendToControl({ log }),
      onUnaskedExit: (broke, crash) => this.#sendToControl({ broke, crash }),
    });
  }

  async #start(spec: HostSpec | ServerSpec): Promise<NodeStarted> {
    const { runner, setup, disk, running } = this.#node;
    if (this.#spec === null && isServerSpec(spec))
      running.addResource({ kind: 'marked-processes', marker: spec.marker });
    // The directory is outside the node's file system, so that a full disk cannot lose a failed assertion.
    const assertionDirectory = join(setup.directory, 'data.assertions');
    const adapted = isServerSpec(spec) ? { ...spec, assertionDirectory } : this.#hostSpec(spec);
    this.#spec = { ...adapted, dataDirectory: disk.dataDirectory };
    await this.#node.network.powerOn();
    await runner.start();
    const { pid, address } = runner;
    if (pid === null || address === undefined)
      throw new StartError('node-died', setup.node, `ended while it was starting`);
    return { pid, port: address.port };
  }

  /** Adapts paths and addresses to this machine. */
  #hostSpec(spec: HostSpec): HostSpec {
    const { setup, shaper } = this.#node;
    const here = (path: string) =>
      isAbsolute(path) ? join(setup.directory, 'modules', basename(path)) : path;
    const { targetPath, bugPath } = spec;
    return {
      ...spec,
      targetPath: here(targetPath),
      ...(bugPath === undefined ? {} : { bugPath: here(bugPath) }),
      addresses: shaper?.addresses ?? spec.addresses,
    };
  }

  async #collect(): Promise<string | null> {
    if (this.#spec !== null && isServerSpec(this.#spec)) removeSecretFiles(this.#spec);
    const directory = dirname(this.#node.disk.dataDirectory);
    // Reading one byte beyond the limit detects an archive that is too large.
    const pack = 'tar -c -C "$1" data | gzip -1 | base64 -w 0 | head -c "$2"';
    const archive = await runCommand(['sh', '-c', pack, 'sh', directory, String(ARCHIVE_BYTES_MAX + 1)]);
    return archive.length > ARCHIVE_BYTES_MAX ? null : archive;
  }

  get #node(): Prepared {
    assert(this.#prepared !== null, 'the agent has not been prepared');
    return this.#prepared;
  }
}
