/** Builds witnesses: a submission, and the ledger that contradicts it. */
import { type Anomaly, type History, NONE } from '../../src/index.ts';
import { describeOp, inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import type { Entry } from './entries.ts';
import type { EffectId, Ledger } from './ledgers.ts';

export type Evidence = Omit<Anomaly, 'type'>;

/** An effect that a ledger contains or lacks. */
export interface Observation {
  /** Invocation of the operation that read the ledger. */
  readonly read: number;
  readonly id: EffectId;
  /** Invocation of a submission of the id, or `NONE`. */
  readonly submit: number;
}

export interface StaleObservation {
  readonly read: number;
  /** The entry with the higher token, and the one after it. */
  readonly before: Entry;
  readonly entry: Entry;
}

export class Explainer {
  readonly #history: History;
  readonly #ledger: Ledger;

  constructor(history: History, ledger: Ledger) {
    this.#history = history;
    this.#ledger = ledger;
  }

  lost({ read, id, submit }: Observation): Evidence {
    const done = this.#history.pairOf(submit);
    const at = timesOf(this.#history, [done, read]);
    return this.#evidence(
      [submit, read],
      `${describeOp(this.#history, submit)} was acknowledged, and the last read of the effects, operation ${read}, ` +
        `lacks its id ${formatValue(id)}`,
      [
        `Operation ${submit}, which submitted ${formatValue(id)}, succeeded at ${at(done)}.`,
        `Operation ${read} read the effects from ${at(read)} on, and ${formatValue(id)} is not among them.`,
      ],
      { id, effects: 0 },
    );
  }

  duplicated({ read, id, count, submit }: Observation & { readonly count: number }): Evidence {
    const ops = submit === NONE ? [read] : [submit, read];
    return this.#evidence(
      ops,
      `id ${formatValue(id)} took effect ${count === 2 ? 'twice' : `${count} times`} ${this.#readBy(read)}`,
      [
        submit === NONE
          ? `No operation submitted ${formatValue(id)}.`
          : `Operation ${submit} submitted ${formatValue(id)}; an id must take effect once, however often it is retried.`,
        `Operation ${read} read the effects, and ${formatValue(id)} is among them ${count} times.`,
      ],
      { id, effects: count },
    );
  }

  aborted({ read, id, submit }: Observation): Evidence {
    return this.#evidence(
      [submit, read],
      `${describeOp(this.#history, submit)} failed, and still took effect: operation ${read} shows ${formatValue(id)}`,
      [
        `Operation ${submit} submitted ${formatValue(id)} and failed, so it did not take effect; no other attempt can have.`,
        `Operation ${read} read the effects, and ${formatValue(id)} is among them.`,
      ],
      { id },
    );
  }

  unexpected({ read, id, submit }: Observation): Evidence {
    const isLater = submit !== NONE;
    const at = timesOf(this.#history, [this.#history.pairOf(read), ...(isLater ? [submit] : [])]);
    return this.#evidence(
      isLater ? [read, submit] : [read],
      `${describeOp(this.#history, read)} shows an effect of ${formatValue(id)}, which had not been submitted`,
      [
        `Operation ${read} read the effects until ${at(this.#history.pairOf(read))}, and ${formatValue(id)} is among them.`,
        isLater
          ? `It was submitted for the first time at ${at(submit)}, by operation ${submit}.`
          : `No operation submitted ${formatValue(id)}.`,
      ],
      { id },
    );
  }

  stale({ read, before, entry }: StaleObservation): Evidence {
    const resource = entry.resource ?? entry.id;
    const submits = [before, entry].flatMap(({ id }) => this.#submitOf(id));
    return this.#evidence(
      [...submits, read],
      `the effect of ${formatValue(entry.id)} was accepted with token ` +
        `${entry.token}, after token ${before.token} had been accepted for ${formatValue(resource)} ${this.#readBy(read)}`,
      [
        `In the ledger that operation ${read} read, ${formatValue(before.id)} with token ${before.token} comes first.`,
        `After it comes ${formatValue(entry.id)} with token ${entry.token}: its holder had lost ${formatValue(resource)} by then.`,
      ],
      { resource, tokens: [before.token, entry.token] },
    );
  }

  #readBy(read: number): string {
    return `(read by process ${this.#history.processAt(read)}, operation ${read})`;
  }

  #submitOf(id: EffectId): number[] {
    const code = this.#ledger.ids.find(id);
    const attempt = code === NONE ? NONE : this.#ledger.attempt[code]!;
    return attempt === NONE ? [] : [attempt];
  }

  #evidence(ops: readonly number[], message: string, steps: readonly string[], detail: object): Evidence {
    const { key } = this.#ledger;
    return {
      message: `${keyPrefix(key)}${message}`,
      steps,
      ops: inOrder(ops),
      ...(key === undefined ? {} : { key }),
      detail,
    };
  }
}
