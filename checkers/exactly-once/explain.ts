/** Builds witnesses: a submission, and the ledger that contradicts it. */

import { type Anomaly, type History, type Mismatch, NONE } from '../../src/index.ts';
import { inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { outOfRange, surplus, unequal } from '../lib/mismatch.ts';
import { abridged, howOften } from '../lib/wording.ts';
import { type Entry, eachEntry } from './entries.ts';
import { attemptsOf, type EffectId, type Ledger } from './ledgers.ts';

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

/** The witness of a duplicate has at most this many attempts of the request. */
const ATTEMPTS_MAX = 20;
const REPEATED_SUBMISSION =
  'The workload submits some ids again on purpose, as a client does that got no response. The system can ' +
  'recognize that only if each request carries the id, as in an idempotency key. A client description ' +
  'can turn these retries off with "repeats: false".';

/** `request #7`, `request "a"`. A bare number would read as a count. */
function requestName(id: EffectId): string {
  return `request ${typeof id === 'number' ? '#' : ''}${formatValue(id)}`;
}

function effectsSubject(id: EffectId, read: number): string {
  return `the number of effects of ${requestName(id)} that operation ${read} read`;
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
    const request = requestName(id);
    const wasSeen = this.#wasSeen(id);
    const loss = wasSeen ? 'and took effect, but the final read lacks that effect' : 'but never took effect';
    return this.#evidence(
      [submit, read],
      `${request} was acknowledged at ${at(done)} ${loss}`,
      [
        `Operation ${submit}, which submitted ${request}, succeeded at ${at(done)}.`,
        `Operation ${read}, the final read of the effects, ran from ${at(read)} to ` +
          `${at(this.#history.pairOf(read))} and found none for ${request}.`,
      ],
      { id, effects: 0, ...(wasSeen && { wasSeen }) },
      unequal(effectsSubject(id, read), 1, 0),
    );
  }

  duplicated({ read, id, count }: Omit<Observation, 'submit'> & { readonly count: number }): Evidence {
    const history = this.#history;
    const request = requestName(id);
    const attempts = attemptsOf(history, this.#ledger, id).filter((op) => op < history.pairOf(read));
    const at = timesOf(history, attempts);
    const often = attempts.length === 1 ? 'only once' : howOften(attempts.length);
    const sent = attempts.length === 0 ? '' : `; it was submitted ${often}, at ${abridged(attempts.map(at))}`;
    const senders = `Operation${attempts.length === 1 ? '' : 's'} ${abridged(attempts.map(String))}`;
    return this.#evidence(
      [...attempts.slice(0, ATTEMPTS_MAX), read],
      `${request} took effect ${howOften(count)}${sent}`,
      [
        attempts.length === 0
          ? `No operation had submitted ${request}.`
          : `${senders} submitted ${request}, which must take effect once, however often it is retried.`,
        `Operation ${read} read the effects, and found ${count} for ${request}.`,
        ...(attempts.length > 1 ? [REPEATED_SUBMISSION] : []),
      ],
      { id, effects: count },
      outOfRange(effectsSubject(id, read), { max: 1 }, count),
    );
  }

  aborted({ read, id, submit }: Observation): Evidence {
    const request = requestName(id);
    const failed = this.#history.pairOf(submit);
    return this.#evidence(
      [submit, read],
      `${request} was reported as failed at ${timesOf(this.#history, [failed])(failed)} but still took effect`,
      [
        `Operation ${submit} submitted ${request} and failed, and no other attempt can have taken effect.`,
        `Operation ${read} read the effects, and ${request} is among them.`,
      ],
      { id },
      surplus(`the requests whose effects operation ${read} read`, [id]),
    );
  }

  unexpected({ read, id, submit }: Observation): Evidence {
    const request = requestName(id);
    const isLater = submit !== NONE;
    const done = this.#history.pairOf(read);
    const at = timesOf(this.#history, [done, ...(isLater ? [submit] : [])]);
    return this.#evidence(
      isLater ? [read, submit] : [read],
      `${request} had taken effect by ${at(done)}, although no client had submitted it`,
      [
        `Operation ${read} read the effects until ${at(done)}, and ${request} is among them.`,
        isLater
          ? `Operation ${submit} submitted it only at ${at(submit)}.`
          : `No operation submitted ${request}.`,
      ],
      { id },
      surplus(`the requests whose effects operation ${read} read`, [id]),
    );
  }

  stale({ read, before, entry }: StaleObservation): Evidence {
    const resource = entry.resource ?? entry.id;
    const submits = [before, entry].flatMap(({ id }) => this.#submitOf(id));
    return this.#evidence(
      [...submits, read],
      `${requestName(entry.id)} took effect with the outdated fencing token ${entry.token}, ` +
        `after token ${before.token} had been accepted for ${formatValue(resource)}`,
      [
        `In the ledger that operation ${read} read, ${formatValue(before.id)} with token ${before.token} comes first.`,
        `After it comes ${formatValue(entry.id)} with token ${entry.token}: its holder had lost ${formatValue(resource)} by then.`,
      ],
      { resource, tokens: [before.token, entry.token] },
      outOfRange(`the fencing token of ${requestName(entry.id)}`, { min: before.token! }, entry.token),
    );
  }

  /** Whether any read shows an effect of the request. */
  #wasSeen(id: EffectId): boolean {
    return this.#ledger.reads.some((read) => {
      let effects = 0;
      eachEntry(this.#history, read, (entry) => {
        if (entry.id === id) effects += entry.count;
      });
      return effects > 0;
    });
  }

  #submitOf(id: EffectId): number[] {
    const code = this.#ledger.ids.find(id);
    const attempt = code === NONE ? NONE : this.#ledger.attempt[code]!;
    return attempt === NONE ? [] : [attempt];
  }

  #evidence(
    ops: readonly number[],
    message: string,
    steps: readonly string[],
    detail: object,
    mismatch: Mismatch,
  ): Evidence {
    const { key } = this.#ledger;
    return {
      message: `${keyPrefix(key)}${message}`,
      mismatch,
      steps,
      ops: inOrder(ops),
      ...(key === undefined ? {} : { key }),
      detail,
    };
  }
}
