/**
 * Traps sources of nondeterminism. While the simulator runs, the global clock, timers and randomness throw,
 * so a target that uses them fails at once and not in one replay of a thousand. It is armed per slice, not
 * per event, so it costs nothing.
 */
import { FaultlineError } from '../core/errors.ts';

type Holder = Record<string, unknown>;

interface Trap {
  readonly holder: Holder;
  readonly name: string;
  readonly label: string;
  readonly real: unknown;
}

function trap(holder: object, names: readonly string[], prefix: string): Trap[] {
  return names.map((name) => ({
    holder: holder as Holder,
    name,
    label: prefix + name,
    real: (holder as Holder)[name],
  }));
}

function forbidden(label: string): () => never {
  return () => {
    throw new FaultlineError(
      'nondeterminism',
      `${label} was called inside the simulator; use the Env (now, monotonic, random, after) instead`,
    );
  };
}

/** One guard serves one world. Arming does not nest. */
export class Guard {
  readonly #traps: readonly Trap[];
  readonly #replacements: readonly (() => never)[];

  constructor() {
    this.#traps = [
      ...trap(Date, ['now'], 'Date.'),
      ...trap(Math, ['random', 'pow'], 'Math.'),
      ...trap(performance, ['now'], 'performance.'),
      ...trap(globalThis, ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask', 'fetch'], ''),
      ...trap(process, ['nextTick', 'hrtime', 'uptime'], 'process.'),
      ...trap(crypto, ['getRandomValues', 'randomUUID'], 'crypto.'),
    ];
    this.#replacements = this.#traps.map((each) => forbidden(each.label));
  }

  arm(): void {
    this.#traps.forEach((each, i) => {
      each.holder[each.name] = this.#replacements[i];
    });
  }

  disarm(): void {
    for (const each of this.#traps) each.holder[each.name] = each.real;
  }
}
