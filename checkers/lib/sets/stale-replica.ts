/** Tells an element that the last read lacks from one that the history shows to be lost. */
import { type Anomaly, type FaultRecord, type History, NONE } from '../../../src/index.ts';
import { currentReadsElsewhere, unreadPrimaries } from '../replicas.ts';
import type { SetPart } from './set-part.ts';

type Witness = Omit<Anomaly, 'type'>;

/** Why an element need not be lost. */
interface Doubt {
  readonly node: string;
  readonly clause: string;
  readonly step: string;
}

export class OtherReplicas {
  readonly #history: History;
  readonly #part: SetPart;
  /** By code, a current read on another node that shows the element. */
  readonly #holders = new Map<number, number>();
  readonly #primaries: ReadonlySet<string | undefined>;

  /** The part must have a read. */
  constructor(history: History, part: SetPart, faults: readonly FaultRecord[]) {
    this.#history = history;
    this.#part = part;
    const last = part.reads.at(-1)!;
    for (const read of currentReadsElsewhere(history, part.reads, last, faults))
      for (const value of part.readAt(history, read)) this.#holders.set(part.elements.code(value), read);
    this.#primaries = unreadPrimaries(history, last);
  }

  /** Adds to the witness of an element that the last read lacks why another node may still have it. */
  withDoubt(code: number, loss: Witness): Witness {
    const add = this.#part.okAdd[code] ?? NONE;
    const primary = add === NONE ? undefined : this.#history.nodeOf(add);
    const holder = this.#holders.get(code);
    if (holder === undefined && !this.#primaries.has(primary)) return loss;
    const { node, clause, step } = holder === undefined ? unreadDoubt(primary!) : this.#heldDoubt(holder);
    return {
      ...loss,
      headline: 'An acknowledged element is missing on a replica',
      message: `${loss.message}; ${clause}`,
      ...(holder !== undefined && { mismatch: { ...loss.mismatch!, ops: [holder] } }),
      steps: [...(loss.steps ?? []), step],
      detail: { ...(loss.detail as object), otherNode: node },
    };
  }

  #heldDoubt(read: number): Doubt {
    const node = this.#history.nodeOf(read)!;
    return {
      node,
      clause: `${node} still shows it`,
      step: `Operation ${read}, the last read on ${node}, shows it, so the replicas differ.`,
    };
  }
}

function unreadDoubt(primary: string): Doubt {
  return {
    node: primary,
    clause: `${primary} served no read`,
    step: `${primary} served no read, so the history does not show whether the element is late or lost.`,
  };
}
