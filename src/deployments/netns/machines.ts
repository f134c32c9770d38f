/**
 * One network namespace per node, and one for the bridge between them, where no firewall of this machine
 * (Docker's, for example) can drop bridged traffic. The control process has its own link to the bridge.
 * Deleting the namespaces removes everything.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { NodeId } from '../../core/node.ts';
import { runCommand } from '../linux/agent/run-command.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { CleanupRegistry } from '../linux/cleanup/cleanup-registry.ts';
import type { AgentStreams, Machine, Machines } from '../linux/machine.ts';
import { AGENT_PATH } from '../linux/paths.ts';
import { refOf } from '../linux/proc.ts';
import { registerDaemons } from '../linux/server/nodes.ts';
import { freeSubnet } from '../linux/subnet.ts';
import { PrivateView } from '../user-files/private-view.ts';
import { UserFiles } from '../user-files/user-files.ts';

const CONTROL = 1;
const FIRST_NODE = 11;

export class NetnsMachines implements Machines {
  readonly all: readonly NetnsMachine[];
  fileView: PrivateView | undefined;
  readonly #cleanup: CleanupRegistry;
  readonly #namespaces: string[] = [];

  private constructor(spec: BackendSpec, name: string, subnet: string, cleanup: CleanupRegistry) {
    this.#cleanup = cleanup;
    this.all = spec.nodes.map(
      (node, i) =>
        new NetnsMachine(cleanup, () => this.fileView?.wrapper() ?? [], {
          node,
          host: `${subnet}.${FIRST_NODE + i}`,
          directory: join(spec.runDir, 'data', node),
          namespace: `${name}-${node}`,
        }),
    );
  }

  static async make(spec: BackendSpec): Promise<NetnsMachines> {
    const name = `faultline-${spec.token.slice(0, 8)}`;
    const subnet = freeSubnet();
    const machines = new NetnsMachines(spec, name, subnet, await CleanupRegistry.start(spec.runDir));
    registerDaemons(spec, machines.#cleanup);
    try {
      await machines.#connect(name, subnet);
      // The view's mount namespace must have the mounts of the network namespaces.
      machines.fileView = await PrivateView.open(UserFiles.of(spec), spec);
      return machines;
    } catch (error) {
      await machines.remove();
      throw error;
    }
  }

  async #connect(name: string, subnet: string): Promise<void> {
    await this.#addNamespace(name);
    await inside(name, 'link', 'add', 'bridge', 'type', 'bridge');
    await inside(name, 'link', 'set', 'bridge', 'up');
    const control = `fl${name.slice(-8)}`;
    await ip('link', 'add', control, 'type', 'veth', 'peer', 'name', 'control', 'netns', name);
    await plug(name, 'control');
    await ip('addr', 'add', `${subnet}.${CONTROL}/24`, 'dev', control);
    await ip('link', 'set', control, 'up');
    for (const [i, { namespace, host }] of this.all.entries()) {
      await this.#addNamespace(namespace);
      // Not the node's name: an interface name is limited to 15 characters.
      const link = `node${i + 1}`;
      const peer = ['peer', 'name', link, 'netns', name];
      await ip('link', 'add', 'eth0', 'netns', namespace, 'type', 'veth', ...peer);
      await plug(name, link);
      await inside(namespace, 'addr', 'add', `${host}/24`, 'dev', 'eth0');
      await inside(namespace, 'link', 'set', 'eth0', 'up');
      await inside(namespace, 'link', 'set', 'lo', 'up');
    }
  }

  async #addNamespace(name: string): Promise<void> {
    this.#cleanup.willMake({ kind: 'netns', name });
    await ip('netns', 'add', name);
    this.#namespaces.push(name);
  }

  async remove(): Promise<void> {
    for (const name of this.#namespaces.splice(0).reverse()) await ip('netns', 'del', name);
    await this.#cleanup.close();
    await this.fileView?.close();
  }
}

interface NodeNamespace {
  readonly node: NodeId;
  readonly host: string;
  readonly directory: string;
  readonly namespace: string;
}

class NetnsMachine implements Machine {
  readonly node: NodeId;
  readonly host: string;
  readonly directory: string;
  readonly namespace: string;
  readonly #cleanup: CleanupRegistry;
  readonly #wrapper: () => readonly string[];

  constructor(
    cleanup: CleanupRegistry,
    wrapper: () => readonly string[],
    { node, host, directory, namespace }: NodeNamespace,
  ) {
    this.#wrapper = wrapper;
    this.#cleanup = cleanup;
    this.node = node;
    this.host = host;
    this.directory = directory;
    this.namespace = namespace;
  }

  async startAgent(): Promise<AgentStreams> {
    const [program, ...args] = [
      ...this.#wrapper(),
      'ip',
      'netns',
      'exec',
      this.namespace,
      process.execPath,
      AGENT_PATH,
    ];
    // Its own process group: Ctrl-C must reach only the control process, which stops the agents.
    const child = spawn(program, args, { detached: true, stdio: ['pipe', 'pipe', 'pipe'] });
    const ended = new Promise<string>((resolve) => {
      child.once('error', (error) => resolve(error.message));
      child.once('close', (code, signal) => resolve(signal ?? `exit code ${code}`));
    });
    const ref = child.pid === undefined ? null : refOf(child.pid);
    if (ref !== null) {
      const name = `agent of ${this.node}`;
      this.#cleanup.watch(name, ref);
      void ended.then(() => this.#cleanup.forget(name, ref));
    }
    return { input: child.stdin, output: child.stdout, errors: child.stderr, ended };
  }
}

function ip(...args: readonly string[]): Promise<string> {
  return runCommand(['ip', ...args]);
}

function inside(namespace: string, ...args: readonly string[]): Promise<string> {
  return ip('-n', namespace, ...args);
}

/** Connects the end of a link to the bridge. */
async function plug(namespace: string, link: string): Promise<void> {
  await inside(namespace, 'link', 'set', link, 'master', 'bridge');
  await inside(namespace, 'link', 'set', link, 'up');
}
