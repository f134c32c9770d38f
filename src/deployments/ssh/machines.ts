/**
 * Runs an agent on each host, with an SSH channel as its standard streams. When the connection ends for any
 * reason, the agent's stdin closes and it cleans up.
 */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { assert, BadInputError, FaultlineError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { Address } from '../../env/real/dialler.ts';
import { isServer } from '../../target/kinds.ts';
import type { BackendSpec } from '../linux/backend.ts';
import type { AgentStreams, Machine, Machines } from '../linux/machine.ts';
import { LEASE_MS } from '../linux/protocol.ts';
import { installOn } from '../linux/server/install.ts';
import type { Connection, RemoteProgram } from './connection.ts';
import { HostSet, type ReadyHost } from './hosts.ts';
import { Installer } from './install.ts';
import { Tunnel } from './tunnel.ts';

/**
 * Below the ephemeral port range. Each run takes one pair, the same on all hosts, for the node and its
 * metrics.
 */
const PORTS = { first: 20_000, last: 29_999 } as const;

/**
 * $1: Node, $2: the agent, $3: the cleanup program, $4: the node's directory. The agent gets a private mount
 * namespace if possible. If it is killed, the cleanup program runs in its place.
 */
const AGENT = `
trap : HUP INT TERM
[ "$(id -u)" = 0 ] && unshare --mount true 2>/dev/null && isolate='unshare --mount'
$isolate "$1" "$2"
status=$?
[ -e "$4/running.json" ] && "$1" "$3" "$4" >&2
rm -rf "$4"
exit $status
`;

export class SshMachines implements Machines {
  readonly all: readonly SshMachine[];
  /** Port on which every node listens. */
  readonly port: number;
  readonly #hosts: HostSet;
  readonly #tunnels: readonly (Tunnel | null)[];

  private constructor(
    hosts: HostSet,
    all: readonly SshMachine[],
    port: number,
    tunnels: readonly (Tunnel | null)[],
  ) {
    this.#hosts = hosts;
    this.all = all;
    this.port = port;
    this.#tunnels = tunnels;
  }

  static async make(spec: BackendSpec): Promise<SshMachines> {
    assert(spec.hosts !== undefined, 'there are hosts, or the deployment is not available');
    const hosts = await HostSet.open(spec.hosts);
    try {
      checkRoot(hosts, spec);
      checkDistinct(hosts);
      checkDirect(hosts, spec);
      const port = freePort(hosts);
      const ready = await hosts.install(spec.onPhase);
      const installFolders = await installServer(hosts, spec);
      spec.onPhase?.(`starting ${ready.length} nodes`);
      const tunnels = await Promise.all(hosts.all.map((each) => tunnelTo(each, port)));
      const all = ready.map((each, i) => {
        const node = spec.nodes[i]!;
        const clientAddress = tunnels[i]?.address ?? { host: each.host.connection.reachedAt!, port };
        const name = `${spec.token.slice(0, 8)}-${node}`;
        return new SshMachine(each, { node, name, clientAddress, installFolder: installFolders[i] });
      });
      return new SshMachines(hosts, all, port, tunnels);
    } catch (error) {
      await hosts.close();
      throw error;
    }
  }

  async remove(): Promise<void> {
    for (const tunnel of this.#tunnels) tunnel?.close();
    await this.#hosts.close();
  }
}

interface NodeSpec {
  readonly node: NodeId;
  /** The name of its directory. */
  readonly name: string;
  readonly clientAddress: Address;
  readonly installFolder: string | undefined;
}

class SshMachine implements Machine {
  readonly node: NodeId;
  readonly host: string;
  readonly directory: string;
  readonly clientAddress: Address;
  readonly installFolder: string | undefined;
  readonly #ready: ReadyHost;

  constructor(ready: ReadyHost, { node, name, clientAddress, installFolder }: NodeSpec) {
    this.installFolder = installFolder;
    this.#ready = ready;
    this.node = node;
    this.host = ready.host.address;
    this.directory = join(ready.host.survey.base, 'runs', name);
    this.clientAddress = clientAddress;
  }

  async startAgent(): Promise<AgentStreams> {
    const { host, node, agent, reaper } = this.#ready;
    const program = await host.start(AGENT, [node, agent, reaper, this.directory]);
    const { channel } = program;
    return {
      input: channel,
      output: channel,
      errors: channel.stderr,
      ended: endOf(program, host.connection),
    };
  }
}

/** Resolves to each host's directory with the files of `install.from`, if the target has any. */
async function installServer({ all }: HostSet, spec: BackendSpec): Promise<string[]> {
  await Promise.all(all.map((host) => installOn(host, host.connection.name.host, spec)));
  const { installFolder, onPhase } = spec;
  return installFolder === undefined ? [] : new Installer(onPhase).uploadServer(all, installFolder);
}

/** External servers advertise their addresses to clients, which a tunnel cannot translate. */
function checkDirect({ all }: HostSet, { target }: BackendSpec): void {
  const proxied = all.find(({ connection }) => connection.reachedAt === undefined);
  if (proxied === undefined || !isServer(target)) return;
  const message =
    `clients of ${target.name} connect to its hosts directly, but ${proxied.connection.name.host} is reached ` +
    'through --jump-host, ProxyJump or ProxyCommand; run faultline on the jump host';
  throw new BadInputError('bad-host', message);
}

/** A program without an exit status lost its connection. */
async function endOf({ exited }: RemoteProgram, { name, ended }: Connection): Promise<string> {
  const status = await exited;
  if (status !== null) return typeof status === 'number' ? `exit code ${status}` : status;
  const healing = `its faults heal automatically within ${LEASE_MS / 1000} s`;
  return `the connection to ${name.host} was lost: ${await ended}; ${healing}`;
}

/** The agent would fail too, but could not suggest a remedy. */
function checkRoot({ all }: HostSet, { needs }: BackendSpec): void {
  const host = all.find(({ survey }) => !survey.isRoot);
  if (host === undefined || !needs.some((need) => need.startsWith('net.'))) return;
  const { name, username } = host.connection;
  const message = `network faults need root on ${name.host}, and ${username} is not root: add --sudo, or log in as root`;
  throw new BadInputError('no-root', message);
}

/** Two names may refer to one host, whose nodes would then share an address. */
function checkDistinct({ all }: HostSet): void {
  const addresses = all.map(({ address }) => address);
  const i = addresses.findIndex((address, at) => addresses.indexOf(address) !== at);
  if (i === -1) return;
  const [first, second] = [addresses.indexOf(addresses[i]!), i].map((at) => all[at]!.connection.name.text);
  const message = `${first} and ${second} are the same host (${addresses[i]}); each node needs its own`;
  throw new BadInputError('bad-host', message);
}

/** Chosen at random, so that runs that start together rarely collide. */
function freePort({ all }: HostSet): number {
  const isFree = (port: number) => !all.some(({ survey }) => survey.usedPorts.has(port));
  for (let attempt = 0; attempt < PORTS.last - PORTS.first; attempt++) {
    const port = 2 * randomInt(PORTS.first / 2, (PORTS.last + 1) / 2);
    if (isFree(port) && isFree(port + 1)) return port;
  }
  throw new FaultlineError(
    'no-free-port',
    `no two ports from ${PORTS.first} to ${PORTS.last} are free on all hosts`,
  );
}

/** Null for a host that clients can reach directly. */
async function tunnelTo({ connection }: HostSet['all'][number], port: number): Promise<Tunnel | null> {
  return connection.reachedAt !== undefined ? null : Tunnel.open(connection, { host: '127.0.0.1', port });
}
