/**
 * The reference model of a replica: its entries are a function of the updates that its version vector covers.
 */
import { hasSeen, type VersionVector } from '../../shared/version-vector.ts';
import type { Change, Dot } from '../data/entry.ts';
import { type Batch, changesOf } from '../replica/batch.ts';

export interface LoggedUpdate extends Change {
  /** Its causal dependencies on other replicas. */
  readonly after: VersionVector;
}

export class UpdateLog {
  /** By origin and sequence number, from 1. */
  readonly #updates: LoggedUpdate[][];
  /** False once an update was missed: a crash or a lost disk can hide one from the monitor. */
  isComplete = true;

  constructor(nodes: number) {
    this.#updates = Array.from({ length: nodes }, () => []);
  }

  lengthOf(origin: number): number {
    return this.#updates[origin]!.length;
  }

  get({ origin, seq }: Dot): LoggedUpdate | undefined {
    return this.#updates[origin]![seq - 1];
  }

  /** Forgets the updates that a crash has undone. */
  truncate(origin: number, seq: number): void {
    this.#updates[origin]!.splice(seq);
  }

  append(batch: Batch): void {
    const updates = this.#updates[batch.origin]!;
    if (batch.from !== updates.length) this.isComplete = false;
    else for (const change of changesOf(batch)) updates.push({ ...change, after: batch.after });
  }

  /**
   * The updates whose entries a replica at `seen` has, and its count of removals that precede their entries.
   */
  stateAt(seen: VersionVector): { readonly live: Set<LoggedUpdate>; readonly earlyRemovals: number } {
    const covered = this.#updates.flatMap((updates, origin) => updates.slice(0, seen[origin]));
    const live = new Set(covered.filter(({ entry }) => entry !== null));
    const early = new Set<string>();
    for (const { replaces } of covered)
      for (const dot of replaces) {
        if (hasSeen(seen, dot.origin, dot.seq)) live.delete(this.get(dot)!);
        else early.add(`${dot.origin} ${dot.seq}`);
      }
    return { live, earlyRemovals: early.size };
  }
}
