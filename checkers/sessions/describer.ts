/** Formats operations, versions and keys for the evidence. Writes and reads are given by number. */
import type { History, Key } from '../../src/index.ts';
import { INITIAL } from '../lib/weak-isolation/observations.ts';
import type { Recorded } from '../lib/weak-isolation/recorded.ts';
import type { OrderEdge } from './version-order.ts';

export class Describer {
  readonly #history: History;
  readonly #recorded: Recorded;

  constructor(history: History, recorded: Recorded) {
    this.#history = history;
    this.#recorded = recorded;
  }

  /** `process 3`, the session of an operation. */
  who(op: number): string {
    return `process ${this.#history.processAt(this.#recorded.txns.op[op]!)}`;
  }

  at(op: number): string {
    return `operation ${this.#recorded.txns.op[op]}`;
  }

  /** `process 3 read x = 3 (operation 12)`, where `op` is that operation. */
  did({
    op,
    f,
    write,
  }: {
    readonly op: number;
    readonly f: 'wrote' | 'read';
    readonly write: number;
  }): string {
    return `${this.who(op)} ${f} ${this.version(write)} (${this.at(op)})`;
  }

  versionNumber(write: number): number {
    const { seen } = this.#recorded;
    return seen.writes[seen.writesAt[write]!]!;
  }

  /** `x = 3` */
  version(write: number): string {
    return this.#recorded.txns.versions.text(this.versionNumber(write));
  }

  /** Formats the target of a version-order edge. */
  later({ to, by }: OrderEdge): string {
    return to === INITIAL ? this.#initial(by) : this.version(to);
  }

  #initial(read: number): string {
    const { seen, txns } = this.#recorded;
    return `${txns.versions.text(seen.reads[seen.readsAt[read]!]!)}, the initial state`;
  }

  key(write: number): Key {
    const { versions } = this.#recorded.txns;
    return versions.keyName(versions.keyOf(this.versionNumber(write)));
  }
}
