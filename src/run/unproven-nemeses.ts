/** Tracks, while a run is in progress, which nemeses have not yet injected a fault with a proven effect. */
import { provesNemesis } from '../core/faults/fault-record.ts';
import { type FaultRecord, faultsOf } from '../core/faults/faults.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { History } from '../core/history/history.ts';
import type { Op } from '../core/history/op.ts';
import { isPassing } from './adaptive/kinds.ts';

/** Immutable, like the generators that hold it. Uses `faultsOf`, so it asks no less than the verdict does. */
export class UnprovenNemeses {
  /** For each unproven nemesis, its operations since it last had no active fault. */
  readonly #ops: ReadonlyMap<Nemesis, readonly Op[]>;
  readonly #lengthMsMin: number;

  private constructor(ops: ReadonlyMap<Nemesis, readonly Op[]>, lengthMsMin: number) {
    this.#ops = ops;
    this.#lengthMsMin = lengthMsMin;
  }

  /** `lengthMsMin`: how long a passing fault must last. The time limit can cut one down to nothing. */
  static of(nemeses: readonly Nemesis[], lengthMsMin = 0): UnprovenNemeses {
    return new UnprovenNemeses(new Map(nemeses.map((nemesis) => [nemesis, []])), lengthMsMin);
  }

  /** After a failed heal, a further fault would add to the one that remains, and might affect a majority. */
  needsMakeUp(nemesis: Nemesis): boolean {
    const ops = this.#ops.get(nemesis);
    const last = ops?.at(-1);
    const hasHealFailed = last?.error !== undefined && nemesis.faults.some(({ end }) => end === last.f);
    return ops !== undefined && !hasHealFailed;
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
      if (faults.some((fault) => this.#proves(fault, nemesis))) next.delete(nemesis);
      else if (faults.every(({ untilMs }) => untilMs !== null)) next.set(nemesis, []);
    }
    return new UnprovenNemeses(next, this.#lengthMsMin);
  }

  #proves(fault: FaultRecord, nemesis: Nemesis): boolean {
    const { atMs, untilMs } = fault;
    const isBrief = isPassing(nemesis) && (untilMs ?? atMs) - atMs < this.#lengthMsMin;
    return provesNemesis(fault) && !isBrief;
  }
}
