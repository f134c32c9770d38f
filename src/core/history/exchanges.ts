/** The requests and responses of a history's operations, within a bound on memory. No checker reads them. */

import { clippedToFit } from '../wording.ts';
import type { OpExchange } from './op.ts';

export const EXCHANGES_PER_OP_MAX = 6;
export const EXCHANGE_CHARS_MAX = 400;
/** What one history retains. A character takes one or two bytes. */
export const HISTORY_EXCHANGE_CHARS_MAX = 16_000_000;
/** The cost of an entry beside its text. */
const ENTRY_CHARS = 64;

/** Applies the limits to what a client or a file gives. Undefined if that holds no exchange. */
export function boundedExchanges(given: unknown): OpExchange[] | undefined {
  if (!Array.isArray(given)) return undefined;
  const exchanges = given
    .filter((each) => typeof each?.request === 'string' && typeof each.response === 'string')
    .slice(-EXCHANGES_PER_OP_MAX)
    .map(({ request, response, node }) => ({
      request: clippedToFit(request, EXCHANGE_CHARS_MAX),
      response: clippedToFit(response, EXCHANGE_CHARS_MAX),
      ...(typeof node === 'string' && { node: clippedToFit(node, EXCHANGE_CHARS_MAX) }),
    }));
  return exchanges.length === 0 ? undefined : exchanges;
}

/**
 * Half of the room holds the first operations, because witnesses show the first anomalies. The other half
 * holds the latest ones, which end with the final reads.
 */
export class ExchangeLog {
  /** The entries are JSON, because a slice of a response would keep the whole response in memory. */
  readonly #first = new Map<number, string>();
  readonly #latest = new Map<number, string>();
  /** An iterator of a map also yields the entries that are added later. */
  readonly #oldest = this.#latest.entries();
  #firstRoom: number;
  #latestRoom: number;

  constructor(charsMax = HISTORY_EXCHANGE_CHARS_MAX) {
    this.#firstRoom = charsMax / 2;
    this.#latestRoom = charsMax / 2;
  }

  add(index: number, exchanges: readonly OpExchange[]): void {
    const text = JSON.stringify(exchanges);
    this.#firstRoom -= text.length + ENTRY_CHARS;
    if (this.#firstRoom >= 0) {
      this.#first.set(index, text);
      return;
    }
    this.#latest.set(index, text);
    this.#latestRoom -= text.length + ENTRY_CHARS;
    while (this.#latestRoom < 0) {
      const [oldest, dropped] = this.#oldest.next().value!;
      this.#latest.delete(oldest);
      this.#latestRoom += dropped.length + ENTRY_CHARS;
    }
  }

  at(index: number): readonly OpExchange[] | undefined {
    const text = this.#first.get(index) ?? this.#latest.get(index);
    return text === undefined ? undefined : JSON.parse(text);
  }
}
