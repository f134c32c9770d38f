/**
 * Degrades links in the kernel, with netem. Each interface that leads to other nodes gets a qdisc with one
 * band per peer. Filters direct traffic for a node's port to its band. All other traffic, including replies
 * to clients and other runs, takes the first band, which is never delayed. The qdisc's handle is derived from
 * the port, so that only ours is removed. `test/netem-vm.sh` tests it in a VM if this kernel lacks netem.
 */
import { lookup } from 'node:dns/promises';
import type { LinkShape } from '../../../core/cluster.ts';
import { FaultlineError } from '../../../core/errors.ts';
import { NOTHING_SHAPED, type ShapeCounts, sumOfCounts } from '../../../core/faults/shape-counts.ts';
import type { NodeId } from '../../../core/node.ts';
import type { Resource } from '../cleanup/resources.ts';
import { runCommand } from './run-command.ts';

/** The kernel's maximum. The first band is for all other traffic. */
const BANDS_MAX = 16;
/** Packets in flight. The default of 1000 would drop packets on a link that is only slow. */
const PACKETS_MAX = 10_000;

/** The route to another node. */
interface Route {
  readonly address: string;
  readonly device: string;
  /** The band, as `tc` writes it. */
  readonly band: string;
  /** Its current shape, or null if it is healthy. */
  shaped: { isSlow: boolean } | null;
}

interface Queue {
  readonly parent?: string;
  readonly packets: number;
  readonly drops: number;
}

export interface NetemOptions {
  readonly hosts: ReadonlyMap<NodeId, string>;
  /** The port that every node listens on. */
  readonly port: number;
  /** Shapes every packet to a peer, not only TCP to `port`. */
  readonly shapesAllTraffic?: boolean;
  /** Traffic to and from these ports is never shaped. */
  readonly sparedPorts?: readonly number[];
  /** Called before a qdisc is created, so that it can be removed after a crash. */
  readonly willMake: (resource: Resource) => void;
}

export class Netem {
  readonly #options: NetemOptions;
  readonly #handle: string;
  readonly #routes = new Map<NodeId, Route>();
  readonly #undos: (readonly string[])[] = [];

  constructor(options: NetemOptions) {
    this.#options = options;
    this.#handle = options.port.toString(16);
  }

  /** Creates and tests the qdiscs. Throws a `FaultlineError` if this machine does not support them. */
  async prepare(): Promise<void> {
    const { hosts } = this.#options;
    if (hosts.size >= BANDS_MAX)
      throw new FaultlineError('too-many-nodes', `netem can tell ${BANDS_MAX - 1} other nodes apart`);
    for (const [node, host] of hosts) {
      const { address } = await lookup(host, { family: 4 });
      const device = await deviceFor(address);
      const band = `${this.#handle}:${(this.#routes.size + 2).toString(16)}`;
      this.#routes.set(node, { address, device, band, shaped: null });
    }
    const routes = [...this.#routes.values()];
    for (const device of new Set(routes.map((route) => route.device))) await this.#addQdisc(device);
    for (const route of routes) await this.#filter(route);
    await this.shape([...hosts.keys()], { delayMs: 1 });
    await this.unshape();
  }

  async #addQdisc(device: string): Promise<void> {
    const undo = ['tc', 'qdisc', 'del', 'dev', device, 'root', 'handle', `${this.#handle}:`];
    this.#options.willMake({ kind: 'qdisc', device, handle: this.#handle });
    const bands = ['bands', String(BANDS_MAX), 'priomap', ...new Array(BANDS_MAX).fill('0')];
    await tc('qdisc', 'add', 'dev', device, 'root', 'handle', `${this.#handle}:`, 'prio', ...bands);
    this.#undos.push(undo);
    // Filters of one priority match in the order of their creation.
    const filter = [
      'filter',
      'add',
      'dev',
      device,
      'parent',
      `${this.#handle}:`,
      'protocol',
      'ip',
      'prio',
      '1',
    ];
    for (const port of this.#options.sparedPorts ?? [])
      for (const end of ['sport', 'dport'])
        await tc(...filter, 'u32', 'match', 'ip', end, String(port), '0xffff', 'flowid', `${this.#handle}:1`);
  }

  async #filter({ device, address, band }: Route): Promise<void> {
    const { port, shapesAllTraffic } = this.#options;
    const toPort = [
      ['ip', 'protocol', '6', '0xff'],
      ['ip', 'dport', String(port), '0xffff'],
    ];
    const toNode = [['ip', 'dst', `${address}/32`], ...(shapesAllTraffic ? [] : toPort)].flatMap((field) => [
      'match',
      ...field,
    ]);
    const place = ['dev', device, 'parent', `${this.#handle}:`, 'protocol', 'ip', 'prio', '1'];
    await tc('filter', 'add', ...place, 'u32', ...toNode, 'flowid', band);
  }

  async shape(to: readonly NodeId[], shape: LinkShape): Promise<void> {
    const isSlow = (shape.delayMs ?? shape.jitterMs ?? shape.bytesPerSecond) !== undefined;
    for (const node of to) {
      const route = this.#routes.get(node)!;
      await tc(
        'qdisc',
        'replace',
        'dev',
        route.device,
        'parent',
        route.band,
        'netem',
        ...netemArguments(shape),
      );
      route.shaped = { isSlow: isSlow || route.shaped?.isSlow === true };
    }
  }

  /** Heals all links. Queued packets are dropped; TCP retransmits them sooner than they were due. */
  async unshape(): Promise<ShapeCounts> {
    const shaped = [...this.#routes.values()].filter((route) => route.shaped !== null);
    const counts: ShapeCounts[] = [];
    for (const route of shaped) {
      const queues = JSON.parse(await tc('-s', '-j', 'qdisc', 'show', 'dev', route.device)) as Queue[];
      const { packets, drops } = queues.find(({ parent }) => parent === route.band)!;
      const delayed = route.shaped!.isSlow ? packets : 0;
      await tc('qdisc', 'del', 'dev', route.device, 'parent', route.band);
      route.shaped = null;
      counts.push({ ...NOTHING_SHAPED, delayed, lost: drops });
    }
    return sumOfCounts(counts);
  }

  async remove(): Promise<void> {
    for (const undo of this.#undos.splice(0)) await runCommand(undo).catch(() => '');
  }
}

/** Our jitter only adds delay, whereas netem's is symmetric around the mean. */
function netemArguments({ delayMs = 0, jitterMs = 0, lossRatio, bytesPerSecond }: LinkShape): string[] {
  const delay = [`${delayMs + jitterMs / 2}ms`, `${jitterMs / 2}ms`];
  return [
    ...['limit', String(PACKETS_MAX)],
    ...(delayMs + jitterMs === 0 ? [] : ['delay', ...delay]),
    ...(lossRatio === undefined ? [] : ['loss', `${lossRatio * 100}%`]),
    ...(bytesPerSecond === undefined ? [] : ['rate', `${Math.ceil(bytesPerSecond * 8)}bit`]),
  ];
}

/** The interface through which an address is reached. */
async function deviceFor(address: string): Promise<string> {
  const [route] = JSON.parse(await runCommand(['ip', '-j', 'route', 'get', address])) as { dev: string }[];
  return route!.dev;
}

function tc(...args: readonly string[]): Promise<string> {
  return runCommand(['tc', ...args]);
}
