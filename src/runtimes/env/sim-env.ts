/**
 * The `Env` of one simulated process. Every call first checks that the process is alive: a crash may happen
 * at any call in a handler, whose remainder then has no effect.
 */

import type { NodeId } from '../../core/node.ts';
import type { Random } from '../../core/random.ts';
import type { Settings } from '../../core/setting.ts';
import { type Assertions, assertionsTo } from '../../env/assertions/reporter.ts';
import type { Disk } from '../../env/disk.ts';
import type { Env, LogEvent, Protocol, Timer } from '../../env/env.ts';
import { NoDisk } from '../../env/no-disk.ts';
import { checkDelay } from '../../env/timer-checks.ts';
import type { Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import { SimDisk } from './sim-disk.ts';

const NO_TIMER: Timer = Object.freeze({ cancel() {} });

export class SimEnv<M> implements Env<M> {
  /** The recipient of the latest `send`. */
  lastRecipient: NodeId | undefined;
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  readonly peers: readonly NodeId[];
  readonly random: Random;
  readonly settings: Settings;
  opTimeoutMs: number | undefined;
  readonly disk: Disk;
  readonly always: Assertions['always'];
  readonly sometimes: Assertions['sometimes'];
  readonly reachable: Assertions['reachable'];
  readonly unreachable: Assertions['unreachable'];
  readonly #world: SimWorld;
  readonly #process: Process;
  readonly #protocol: Protocol<M>;
  readonly #startedMs: number;

  constructor(world: SimWorld, process: Process, protocol: Protocol<M>) {
    const machine = process.machine;
    this.#world = world;
    this.#process = process;
    this.#protocol = protocol;
    this.id = machine.id;
    this.nodes = world.nodes;
    this.peers = world.nodes.filter((node) => node !== machine.id);
    this.random = machine.random;
    this.settings = world.settings;
    const assertions = assertionsTo(process.assertionSink);
    this.always = assertions.always;
    this.sometimes = assertions.sometimes;
    this.reachable = assertions.reachable;
    this.unreachable = assertions.unreachable;
    this.#startedMs = machine.clock.monotonicMs(world.nowNs);
    const later = (delayNs: number, fn: () => void) => void world.callLater(process, delayNs, fn, 'disk');
    const { actions } = world;
    this.disk =
      machine.storage === null
        ? new NoDisk((fn) => later(0, fn))
        : new SimDisk(
            machine.storage,
            {
              live: () => world.live(process),
              nowNs: () => world.nowNs,
              later,
              crash: () => void world.crash(machine),
              synced: (file) => world.emit(machine, { kind: 'synced', file }),
              record:
                actions === null
                  ? undefined
                  : (action, inode) => {
                      if (process.alive)
                        actions.add(machine.id, { ...action, ...(inode && actions.fileFields(inode)) });
                    },
            },
            { random: machine.random, conditions: world.conditions },
          );
  }

  now(): number {
    return this.#process.machine.clock.wallMs(this.#world.nowNs);
  }

  monotonic(): number {
    return this.#process.machine.clock.monotonicMs(this.#world.nowNs) - this.#startedMs;
  }

  send(to: NodeId, message: M): void {
    this.lastRecipient = to;
    if (this.#world.live(this.#process)) this.#world.send(this.#process, to, message, this.#protocol);
  }

  after(ms: number, fn: () => void): Timer {
    checkDelay(ms);
    if (!this.#world.live(this.#process)) return NO_TIMER;
    const delayNs = Math.max(0, this.#process.machine.clock.toTrueNs(ms));
    return this.#world.callLater(this.#process, delayNs, fn, Math.round(ms));
  }

  log(event: LogEvent): void {
    if (this.#process.alive) this.#world.log(this.#process, event);
  }
}
