/** A loopback address for each node of a run, so that all nodes can use the same ports. */
import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { BadInputError } from '../../core/errors.ts';
import { isOpen } from '../linux/server/process.ts';

const FIRST_NODE = 11;
const LOCALHOST = '127.0.0.1';
/** A run holds an address by listening on this port of it, which the kernel releases however the run ends. */
const LOCK_PORT = 19_999;

export interface LoopbackHosts {
  readonly hosts: readonly string[];
  release(): void;
}

/** Throws `BadInputError`, with `alternative` as further advice, if the machine has too few addresses. */
export async function reserveLoopbackHosts(count: number, alternative: string): Promise<LoopbackHosts> {
  if (process.platform === 'linux') {
    // All of 127.0.0.0/8 is loopback. A random subnet keeps concurrent runs apart.
    const subnet = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
    return {
      hosts: Array.from({ length: count }, (_, i) => `${subnet}.${FIRST_NODE + i}`),
      release: () => {},
    };
  }
  const configured = configuredAddresses();
  const locks = new Map<string, Server>();
  for (const host of configured) {
    const lock = locks.size < count ? await lockOf(host) : undefined;
    if (lock !== undefined) locks.set(host, lock);
  }
  const release = (): void => {
    for (const lock of locks.values()) lock.close();
  };
  if (locks.size === count) return { hosts: [...locks.keys()], release };
  release();
  const unused = Array.from({ length: 253 }, (_, i) => i + 2).filter(
    (i) => !configured.includes(`127.0.0.${i}`),
  );
  const added = unused.slice(0, count - locks.size).join(' ');
  const held = configured.length - locks.size;
  throw new BadInputError(
    'no-loopback-address',
    `each node needs a loopback address of its own: the run needs ${count}, and this machine has ` +
      `${configured.length}${held === 0 ? '' : `, of which other runs use ${held}`}; add more with ` +
      `"for i in ${added}; do sudo ifconfig lo0 alias 127.0.0.$i up; done", ${alternative}`,
  );
}

/**
 * On Linux, the connections of every node come from 127.0.0.1. A replica that takes a peer's address from its
 * connection would treat the user's own server there as that peer, and may overwrite its data.
 */
export async function checkNoFalsePeer(portsByNode: readonly (readonly number[])[]): Promise<void> {
  if (process.platform !== 'linux') return;
  for (const port of new Set(portsByNode.flat())) {
    const isOfReplicas = portsByNode.filter((ports) => ports.includes(port)).length > 1;
    if (!isOfReplicas || !(await isOpen({ host: LOCALHOST, port }))) continue;
    throw new BadInputError(
      'port-in-use',
      `a server that is not part of the run listens on ${LOCALHOST}:${port}; the nodes connect from that ` +
        'address, so they might take the server for one of them and overwrite its data; ' +
        'stop it, change the port, or use --on netns or --on docker',
    );
  }
}

/** Aliases come first, because the user's own servers listen on 127.0.0.1. */
function configuredAddresses(): string[] {
  const all = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  const aliases = all
    .map(({ address }) => address)
    .filter((each) => /^127\./.test(each) && each !== LOCALHOST);
  return [...aliases, LOCALHOST];
}

function lockOf(host: string): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).unref();
  return new Promise((resolve) => {
    server.once('error', () => resolve(undefined)).listen(LOCK_PORT, host, () => resolve(server));
  });
}
