/** Checks that fencing tokens are unique, increase in real-time order, and are enforced by the resource. */

import type { Anomaly, History, Key } from '../../src/index.ts';
import { inOrder, keyPrefix, timesOf } from '../lib/describe-op.ts';
import type { Findings } from '../lib/findings.ts';
import { inWords, outOfRange } from '../lib/mismatch.ts';
import { Largest, type Stamped } from './largest.ts';

export interface TokensInput {
  readonly history: History;
  readonly findings: Findings;
  readonly realtime: boolean;
}

export class Tokens {
  /** Number of acquires that returned a token. */
  acquired = 0;
  /** Number of effects accepted with a token. */
  accepted = 0;
  readonly #history: History;
  readonly #findings: Findings;
  readonly #acquires: Largest;
  readonly #effects: Largest;
  /** The first acquire that received each token. */
  readonly #owners = new Map<Key | undefined, Map<number, number>>();

  constructor({ history, findings, realtime }: TokensInput) {
    this.#history = history;
    this.#findings = findings;
    this.#acquires = new Largest(history, realtime);
    this.#effects = new Largest(history, realtime);
  }

  beginAcquire(index: number): void {
    this.#acquires.begin(index);
  }

  beginEffect(index: number): void {
    this.#effects.begin(index);
  }

  endAcquire(acquire: Stamped): void {
    this.acquired++;
    const before = this.#acquires.end(acquire);
    const owner = this.#ownerOf(acquire);
    if (owner !== undefined) {
      this.#findings.add('duplicate-token', () => this.#duplicate(owner, acquire));
    } else if (before !== undefined && before.token > acquire.token) {
      this.#findings.add('token-not-increasing', () => this.#inverted(before, acquire, 'got'));
    }
  }

  endEffect(effect: Stamped): void {
    this.accepted++;
    const before = this.#effects.end(effect);
    if (before === undefined || before.token <= effect.token) return;
    this.#findings.add('stale-token-accepted', () => this.#inverted(before, effect, 'was accepted with'));
  }

  /** The token's earlier owner. If there is none, records this acquire as the owner and returns undefined. */
  #ownerOf({ index, token }: Stamped): number | undefined {
    const key = this.#history.keyAt(index);
    const owners = this.#owners.get(key) ?? new Map<number, number>();
    this.#owners.set(key, owners);
    const owner = owners.get(token);
    if (owner === undefined) owners.set(token, index);
    return owner;
  }

  #duplicate(owner: number, { index, token }: Stamped): Omit<Anomaly, 'type'> {
    const message = `${this.#who(owner)} and ${this.#who(index)} both got the token ${token}`;
    const steps = [`Both got ${token}, so the resource cannot tell one holder from the other.`];
    const mismatch = inWords(
      `the fencing tokens of operations ${owner} and ${index}`,
      'two different tokens',
      `${token} for both`,
    );
    return this.#anomaly([owner, index], { message, mismatch, steps, detail: { tokens: [token, token] } });
  }

  #inverted(before: Stamped, after: Stamped, did: string): Omit<Anomaly, 'type'> {
    const end = this.#history.pairOf(before.index);
    const at = timesOf(this.#history, [end, after.index]);
    const message =
      `${this.#who(after.index)} ${did} the token ${after.token}, although ` +
      `${this.#who(before.index)} ${did} the token ${before.token} before`;
    const began = `Operation ${after.index} began after that, at ${at(after.index)}`;
    return this.#anomaly([before.index, after.index], {
      message,
      mismatch: outOfRange(
        `the fencing token of operation ${after.index}`,
        { min: before.token },
        after.token,
      ),
      steps: [
        `Operation ${before.index} had token ${before.token} and completed at ${at(end)}.`,
        `${began}, and had the smaller token ${after.token}.`,
      ],
      detail: { tokens: [before.token, after.token] },
    });
  }

  #anomaly(
    ops: readonly number[],
    parts: Pick<Anomaly, 'message' | 'mismatch' | 'steps' | 'detail'>,
  ): Omit<Anomaly, 'type'> {
    const key = this.#history.keyAt(ops[0]!);
    const message = `${keyPrefix(key)}${parts.message}`;
    return { ...parts, message, ops: inOrder(ops), ...(key === undefined ? {} : { key }) };
  }

  #who(index: number): string {
    const history = this.#history;
    return `process ${history.processAt(index)}'s ${history.fAt(index)} (operation ${index})`;
  }
}
