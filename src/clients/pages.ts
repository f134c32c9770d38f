/**
 * Collects a result from its pages, which the step requests by cursor, link, page number or offset. It throws
 * rather than return a part of a list, because the checkers would report the rest as lost.
 */
import { CUT_BODY, hasMoreAfterRange, nextUrlIn } from './completeness.ts';
import { ACCOUNTS, isListKind, type ResultKind } from './contracts.ts';
import type { Response, Step } from './protocol.ts';
import { single, Unexpected, valueAt } from './result.ts';
import { placeholdersIn, templatesIn, type Variables } from './template.ts';

const PAGES_MAX = 100_000;
/** A server that filters each page may send empty pages before the end of the list. */
const EMPTY_PAGES_MAX = 1000;
/** One repeated page does not end a list, since concurrent inserts can shift the items by a whole page. */
const REPEATS_AT_END = 2;
const PAST_END_STATUSES: readonly unknown[] = [400, 404, 416];
const LINK_HEADER = /^header:\s*link\s*$/i;

export const PAGING_ADVICE = 'describe the pages with "next", "nextLink", {page} or {offset}';

export class Pages {
  /** The URL of the page to request, if the previous page has linked to it. */
  link: string | undefined;
  /** The number of pages that had items. */
  count = 0;
  /** True unless the step has a cursor or link whose field no response has had. */
  #hasSeenPointer: boolean;
  readonly #step: Step;
  readonly #kind: ResultKind | undefined;
  readonly #outer: Variables;
  /** The path of the cursor or link. */
  readonly #pointerPath: string | undefined;
  readonly #isNumbered: boolean;
  readonly #values: unknown[] = [];
  readonly #pointers = new Set<string>();
  /** The items of each numbered page, as JSON. */
  readonly #contents: string[][] = [];
  #cursor: unknown;
  #received = 0;
  #offset = 0;
  /** The number of consecutive pages that have added nothing. */
  #idle = 0;

  /** `kind` is undefined for a step that does not give the result. */
  constructor(step: Step, kind: ResultKind | undefined, variables: Variables) {
    this.#step = step;
    this.#kind = kind;
    this.#outer = variables;
    this.#pointerPath = step.next ?? step.nextLink;
    this.#hasSeenPointer = this.#pointerPath === undefined;
    this.#cursor = step.graphql === undefined ? '' : null;
    // A description may also save a value of its own under one of these names.
    this.#isNumbered =
      isListKind(kind) &&
      placeholdersIn(templatesIn(step)).some(
        ({ name }) => (name === 'page' || name === 'offset') && variables(name) === undefined,
      );
  }

  /** The values of the placeholders for the page to request. */
  readonly variables: Variables = (name) => {
    if (name === 'next' && this.#step.next !== undefined) return this.#cursor;
    const value = this.#outer(name);
    if (value !== undefined || !this.#isNumbered) return value;
    if (name === 'page') return (this.#step.firstPage ?? 1) + this.#received;
    return name === 'offset' ? this.#offset : undefined;
  };

  /** Whether the step describes pages, but no response has shown that it can reach a second one. */
  get isUntried(): boolean {
    return this.count <= 1 && (this.#isNumbered || !this.#hasSeenPointer);
  }

  /** Whether only the response to a page after the last has ended a list with items. */
  get endsByTrial(): boolean {
    return this.#isNumbered && this.#pointerPath === undefined && this.count > 0;
  }

  get value(): unknown {
    if (this.#values.length === 1) return this.#values[0];
    const canShift = this.#step.next === undefined && (this.#kind === 'elements' || this.#kind === 'records');
    return canShift ? withoutOverlaps(this.#values) : this.#values.flat();
  }

  /** Whether the response rejects a page after the last. Throws if the server has announced that page. */
  isPastEnd({ status }: Response, isNotFound: boolean): boolean {
    if (this.#received === 0 || !(isNotFound || PAST_END_STATUSES.includes(status))) return false;
    if (this.#pointerPath === undefined) return true;
    // A restart or a concurrent delete can cause this too, so the description need not be wrong.
    throw new Unexpected(`the server rejects the next page; ${this.#pointerAdvice()}`, { isPageGone: true });
  }

  /** Adds the result of one response. Resolves to true if another page follows. */
  async add(value: unknown, response: Response): Promise<boolean> {
    if (++this.#received > PAGES_MAX) throw partial(`the result has more than ${PAGES_MAX} pages`);
    if (this.#received > 1 && response.mayBeCut && response.text === '') throw new Error(CUT_BODY);
    const items = Array.isArray(value) ? value : value === null ? [] : [value];
    const isCounted = this.#isNumbered && this.#pointerPath === undefined;
    const isNew = items.length > 0 && !(isCounted && this.#repeatsPage(items));
    if (isNew || this.#received === 1) this.#values.push(value);
    if (isNew) this.count++;
    this.#idle = isNew ? 0 : this.#idle + 1;
    this.#offset += items.length;
    const continues = isCounted
      ? items.length > 0 && this.#idle < REPEATS_AT_END
      : await this.#advance(response);
    if (!continues && items.length > 0) await this.#rejectRemainder(response);
    return continues;
  }

  /** A page that the server repeats may have grown in the meantime. */
  #repeatsPage(items: readonly unknown[]): boolean {
    // Pages of equal balances are normal, so they count as repeated only once all accounts have been seen.
    const isEarly = this.#kind === 'balances' && this.#offset < ACCOUNTS.length;
    const content = items.map((item) => JSON.stringify(item));
    if (!isEarly && this.#contents.some((earlier) => earlier.every((item, i) => item === content[i])))
      return true;
    this.#contents.push(content);
    return false;
  }

  /** Moves to the cursor or link of the response. Resolves to false on the last page. */
  async #advance(response: Response): Promise<boolean> {
    const pointer = await this.#pointerIn(response);
    if (pointer === null) return false;
    if (this.#idle >= EMPTY_PAGES_MAX) throw partial(`the list does not end after ${this.#idle} empty pages`);
    const text = JSON.stringify(pointer);
    if (this.#pointers.has(text)) {
      if (this.#idle > 0) return false;
      throw partial(`"${this.#pointerPath}" repeats, so the pages do not advance; ${this.#pointerAdvice()}`);
    }
    this.#pointers.add(text);
    if (this.#step.next !== undefined) this.#cursor = pointer;
    else if (typeof pointer === 'string') this.link = pointer;
    else throw partial(`"${this.#pointerPath}" is not a URL; for a cursor, use "next"`);
    return true;
  }

  /** Null on the last page, which may also lack the field. */
  async #pointerIn(response: Response): Promise<unknown> {
    const path = this.#pointerPath;
    if (path === undefined) return null;
    try {
      const value = single(valueAt(path, response));
      this.#hasSeenPointer = true;
      return LINK_HEADER.test(this.#step.nextLink ?? '') ? nextUrlIn(value) : value || null;
    } catch (error) {
      if (!(error instanceof Unexpected)) throw error;
      if (this.#hasSeenPointer || !error.details.hasSimilarValue) return null;
      throw partial(`the next page cannot be found: ${error.message}`);
    }
  }

  #pointerAdvice(): string {
    if (this.#step.next === undefined) return 'check "nextLink"';
    return /^(https?:\/\/|[/?])/.test(String(this.#cursor))
      ? 'the cursor is a URL, so write "nextLink" in place of "next", and remove {next}'
      : 'check "next", and the parameter that gets {next}';
  }

  /** Throws if the response that was taken for the last one says that more follows. */
  async #rejectRemainder(response: Response): Promise<void> {
    const isList = isListKind(this.#kind);
    if (isList && (await nextUrlIn(response.headers?.link)) !== null)
      throw partial('the response links to a next page; follow it with "nextLink: header:link"');
    const wantsRange = Object.keys(this.#step.headers ?? {}).some((name) => name.toLowerCase() === 'range');
    if (wantsRange && !isList) return;
    if (hasMoreAfterRange(response) ?? (response.status === 206 && !this.#isPaged()))
      throw partial(`the response has only a range of the result${isList ? `; ${PAGING_ADVICE}` : ''}`);
  }

  #isPaged(): boolean {
    return this.#isNumbered || (this.#pointerPath !== undefined && this.#hasSeenPointer);
  }
}

function partial(message: string): Unexpected {
  return new Unexpected(message, { isPartial: true });
}

/** A concurrent insert pushes an item onto the next page, where that item is no duplicate. */
function withoutOverlaps(pages: readonly unknown[]): unknown[] {
  const firstPages = new Map<string, number>();
  return pages.flatMap((items, page) =>
    [items].flat().filter((item) => {
      const text = JSON.stringify(item);
      if (!firstPages.has(text)) firstPages.set(text, page);
      return firstPages.get(text) === page;
    }),
  );
}
