/**
 * A test machine with only a simulated disk and a clock. It can lose power at any disk call or between
 * callbacks, and restarts with what the disk retained.
 */
import { KeyedRandom } from '../../../core/random.ts';
import { SimDisk } from '../../../runtimes/env/sim-disk.ts';
import { Storage } from '../../../sim/storage.ts';
import type { LogEvent } from '../../env.ts';
import type { DurableEnv } from '../journal.ts';

interface Due {
  readonly atNs: number;
  readonly run: () => void;
}

const SYNC = { syncBaseMs: 0.1, syncMeanMs: 0.2, tailRatio: 0.05, tailMs: 5 };

const LOSE_ALL_RATIO = 0.3;

export class Machine {
  readonly storage = new Storage();
  readonly events: LogEvent[] = [];
  readonly #seed: number;
  #incarnation = 0;
  #nowNs = 0;
  #due: Due[] = [];
  /** Called after each callback, as a node's `Env` does. */
  onTurnEnd = (): void => {};
  /** Disk calls left until the power fails. */
  callsLeft = Number.POSITIVE_INFINITY;

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** A machine with these files, all durable. */
  static of(files: ReadonlyMap<string, Uint8Array>): Machine {
    const machine = new Machine(0);
    for (const [name, content] of files) machine.storage.fileOrNew(name).write(0, content);
    for (const name of files.keys()) machine.storage.file(name)!.synced(1);
    machine.storage.namesSynced(files.size);
    return machine;
  }

  /** The current content of the disk. */
  files(): Map<string, Uint8Array> {
    return new Map(this.storage.list().map((name) => [name, this.storage.file(name)!.content()]));
  }

  /**
   * Ends the program, and cuts the power unless `isKill`; returns the next incarnation's environment. A
   * killed program's writes remain, but are no more durable than before.
   */
  restart(isKill = false): DurableEnv {
    const label = `machine/${++this.#incarnation}`;
    this.#due = [];
    this.onTurnEnd = () => {};
    this.callsLeft = Number.POSITIVE_INFINITY;
    if (!isKill) this.storage.crash(new KeyedRandom(this.#seed, `${label}/crash`).at(0), LOSE_ALL_RATIO);
    return this.boot(label);
  }

  /** A new process on the disk as it is. */
  boot(label = 'boot', id = 'n1'): DurableEnv {
    const host = {
      live: () => this.callsLeft-- > 0,
      nowNs: () => this.#nowNs,
      later: (delayNs: number, run: () => void) => this.#later(delayNs, run),
      crash: () => {
        this.callsLeft = 0;
      },
    };
    const random = new KeyedRandom(this.#seed, label).at(0);
    return {
      id,
      disk: new SimDisk(this.storage, host, { random, conditions: SYNC as never }),
      monotonic: () => this.#nowNs / 1e6,
      log: (event) => this.events.push(event),
      after: (ms, run) => {
        let isCancelled = false;
        this.#later(ms * 1e6, () => isCancelled || run());
        return {
          cancel: () => {
            isCancelled = true;
          },
        };
      },
    };
  }

  #later(delayNs: number, run: () => void): void {
    const atNs = this.#nowNs + delayNs;
    const index = this.#due.findIndex((each) => each.atNs > atNs);
    this.#due.splice(index < 0 ? this.#due.length : index, 0, { atNs, run });
  }

  get hasPower(): boolean {
    return this.callsLeft > 0;
  }

  /** Runs the next callback; false if there is none or the power is off. */
  step(): boolean {
    const next = this.hasPower ? this.#due.shift() : undefined;
    if (next === undefined) return false;
    this.#nowNs = next.atNs;
    next.run();
    this.onTurnEnd();
    return true;
  }

  /** Runs all due callbacks. */
  settle(): void {
    while (this.step());
  }
}
