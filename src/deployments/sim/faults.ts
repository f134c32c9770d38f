/** Faults of the simulated world. Each says how much it did; noise is keyed by node and time. */
import type { ClockFaults, Effect, Faults, ProcessFaults, StartOptions, Strobe } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { Random } from '../../core/random.ts';
import type { Clock } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import { type NodeSwitch, SimDiskFaults } from './faults/disk-faults.ts';
import { SimNetFaults } from './faults/net-faults.ts';

const KILL_DELAY_NS_MAX = 1_000_000;
const KILL_CALLS_MAX = 8;

function effect(count: number, evidence: Readonly<Record<string, unknown>>): Effect {
  return { count, evidence };
}

/** `boot` starts a new incarnation of a node that is down. */
export interface Booter {
  boot(node: NodeId): void;
  /** Whether the node is a server that has exited by itself. */
  hasExited(node: NodeId): boolean;
  /** Whether the node is a server that has left its cluster. */
  isRemoved?(node: NodeId): boolean;
}

class SimProcessFaults implements ProcessFaults, NodeSwitch {
  readonly #world: SimWorld;
  readonly #booter: Booter;
  readonly #dying = new Set<NodeId>();
  readonly #random: Random;

  constructor(world: SimWorld, booter: Booter) {
    this.#world = world;
    this.#booter = booter;
    this.#random = world.noise('kill');
  }

  isDown(node: NodeId): boolean {
    return this.#dying.has(node) || this.#world.machine(node).process === null;
  }

  isDying(node: NodeId): boolean {
    return this.#dying.has(node);
  }

  /** Half of the kills strike between two events, the others within a handler, a moment later. */
  kill(nodes: readonly NodeId[]): Effect {
    const up = nodes.filter((node) => !this.isDown(node));
    const atOnce = this.#random.chance(0.5);
    for (const node of up) {
      const machine = this.#world.machine(node);
      if (atOnce) this.#world.kill(machine);
      else {
        this.#world.killSoon(machine, this.#random.int(KILL_CALLS_MAX), KILL_DELAY_NS_MAX);
        this.#dying.add(node);
      }
    }
    return effect(up.length, { killed: up });
  }

  cutPower(node: NodeId): number {
    this.#dying.delete(node);
    return this.#world.crash(this.#world.machine(node));
  }

  start(nodes: readonly NodeId[], { skipsExited }: StartOptions = {}): Effect {
    const down = nodes
      .filter((node) => !this.#booter.isRemoved?.(node))
      .filter((node) => this.isDown(node) && !(skipsExited && this.#booter.hasExited(node)));
    for (const node of nodes) this.#world.machine(node).power = 'on';
    for (const node of down) {
      this.end(node);
      this.#booter.boot(node);
    }
    return effect(0, { started: down });
  }

  wipe(nodes: readonly NodeId[]): Effect {
    const down = nodes.filter((node) => this.isDown(node));
    for (const node of down) this.end(node);
    for (const node of down) this.#world.machine(node).diskLosses++;
    for (const node of down) this.#world.actions?.add(node, { kind: 'wipe' }, []);
    const files = down.reduce((sum, node) => sum + this.#world.machine(node).storage!.wipe(), 0);
    return effect(files, { wiped: down, filesRemoved: files });
  }

  end(node: NodeId): void {
    this.#dying.delete(node);
    this.#world.kill(this.#world.machine(node));
  }

  pause(nodes: readonly NodeId[]): Effect {
    const up = nodes.filter((node) => !this.isDown(node));
    for (const node of up) this.#world.pause(this.#world.machine(node));
    return effect(up.length, { paused: up });
  }

  resume(nodes: readonly NodeId[]): Effect {
    const paused = nodes.filter((node) => this.#world.machine(node).process?.paused === true);
    const held = paused.reduce((sum, node) => sum + this.#world.machine(node).process!.held.length, 0);
    for (const node of paused) this.#world.resume(this.#world.machine(node));
    return effect(0, { resumed: paused, eventsHeld: held });
  }
}

class SimClockFaults implements ClockFaults {
  readonly #world: SimWorld;

  constructor(world: SimWorld) {
    this.#world = world;
  }

  bump(nodes: readonly NodeId[], offsetMs: number): Effect {
    return this.#each(nodes, (clock) => clock.bump(offsetMs));
  }

  drift(nodes: readonly NodeId[], ratio: number): Effect {
    return this.#each(nodes, (clock) => clock.drift(this.#world.nowNs, ratio));
  }

  strobe(nodes: readonly NodeId[], strobe: Strobe): Effect {
    return this.#each(nodes, (clock) => clock.strobe(this.#world.nowNs, strobe));
  }

  reset(): Effect {
    const { nodes, nowNs } = this.#world;
    const skews = nodes.map((node) => [node, this.#clock(node).skewMs(nowNs)] as const);
    const wrong = skews.filter(([, skewMs]) => skewMs !== 0);
    for (const node of nodes) this.#clock(node).reset();
    return effect(0, { lastSkewsMs: Object.fromEntries(wrong) });
  }

  #clock(node: NodeId): Clock {
    return this.#world.machine(node).clock;
  }

  #each(nodes: readonly NodeId[], change: (clock: Clock) => void): Effect {
    for (const node of nodes) change(this.#clock(node));
    const skews = nodes.map((node) => [node, this.#clock(node).skewMs(this.#world.nowNs)]);
    return effect(nodes.length, { skewsMs: Object.fromEntries(skews) });
  }
}

export interface SimFaults
  extends Required<
    Omit<
      Faults,
      | 'deploys'
      | 'pods'
      | 'resources'
      | 'members'
      | 'maintenance'
      | 'failpoints'
      | 'connections'
      | 'proxy'
      | 'dns'
      | 'steps'
      | 'stalls'
    >
  > {
  readonly process: SimProcessFaults;
  readonly disk: SimDiskFaults;
}

export function simFaults(world: SimWorld, booter: Booter): SimFaults {
  const process = new SimProcessFaults(world, booter);
  return {
    net: new SimNetFaults(world),
    process,
    clock: new SimClockFaults(world),
    disk: new SimDiskFaults(world, process),
  };
}
