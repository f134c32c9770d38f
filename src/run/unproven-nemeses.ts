/** Tracks, while a run is in progress, which nemeses have not yet injected a fault with a proven effect. */
import { faultsOf } from '../core/faults/faults.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { History } from '../core/history/history.ts';
import type { Op } from '../core/history/op.ts';

/** Immutable, like the generators that hold it. Uses `faultsOf`, so it always agrees with the verdict. */
export class UnprovenNemeses {
  /** For each unproven nemesis, its operations since it last had no active fault. */
  readonly #ops: ReadonlyMap<Nemesis, readonly Op[]>;

  private constructor(ops: ReadonlyMap<Nemesis, readonly Op[]>) {
    this.#ops = ops;
  }

  static of(nemeses: readonly Nemesis[]): UnprovenNemeses {
    return new UnprovenNemeses(new Map(nemeses.map((nemesis) => [nemesis, []])));
  }

  has(nemesis: Nemesis): boolean {
    return this.#ops.has(nemesis);
  }

  /** The state after an invocation or completion of a nemesis operation. */
  after(op: Op): UnprovenNemeses {
    const nemesis = [...this.#ops.keys()].find(({ faults }) =>
      faults.some(({ begin, end }) => op.f === begin || op.f === end),
    );
    if (nemesis === undefined) return this;
    const ops = [...this.#ops.get(nemesis)!, op];
    const next = new Map(this.#ops).set(nemesis, ops);
    if (op.type !== 'invoke') {
      const faults = faultsOf(History.of(ops), [nemesis]);
      if (faults.some(({ effectCount }) => effectCount > 0)) next.delete(nemesis);
      else if (faults.every(({ untilMs }) => untilMs !== null)) next.set(nemesis, []);
    }
    return new UnprovenNemeses(next);
  }
}
