/** The requests and responses of a client's current operation, shortened and masked for the history. */
import { EXCHANGES_PER_OP_MAX } from '../core/history/exchanges.ts';
import type { OpExchange } from '../core/history/op.ts';
import type { Exchange } from './operation.ts';
import type { Response } from './protocol.ts';
import { HIDDEN } from './resources/marks.ts';
import { isObject } from './template.ts';

/** A response up to this length is shown as it came. */
const WHOLE_CHARS_MAX = 140;
/** Masking reads this far, which is well beyond what is shown, so that no credential is cut in two. */
const MASKED_CHARS_MAX = 16_384;
/** A longer list is shown by its two ends. */
const ITEMS_MAX = 4;
const FIELDS_MAX = 200;
const DEPTH_MAX = 6;

/** What the excerpt of a long response keeps. */
interface Selection {
  readonly terms: ReadonlySet<string>;
  isField(name: string): boolean;
  /** The data is part of a field of a record, so all of its values are kept. */
  readonly isInField?: boolean;
}

export class Transcript {
  /** The exchanges of each attempt. An operation that polls retains its first attempt and its last ones. */
  #attempts: (readonly Exchange[])[] = [];
  #droppedCount = 0;

  /** The attempt fills `exchanges` later, so an operation that times out shows its request in flight. */
  add(exchanges: readonly Exchange[]): void {
    if (this.#attempts.push(exchanges) > EXCHANGES_PER_OP_MAX)
      this.#droppedCount += this.#attempts.splice(1, 1)[0]!.length;
  }

  /**
   * Ends the operation, whose result is `value`. `shown` masks and shortens a text. `isField` tells the names
   * under which a response has the fields of a record.
   */
  take(
    value: unknown,
    shown: (text: string) => string,
    filtered = (exchange: Exchange): Exchange => exchange,
    isField: (name: string) => boolean = () => false,
  ): OpExchange[] {
    const all = this.#attempts.flat();
    const kept = all.toSpliced(1, Math.max(0, all.length - EXCHANGES_PER_OP_MAX)).map(filtered);
    const left = this.#droppedCount + all.length - kept.length;
    this.#attempts = [];
    this.#droppedCount = 0;
    const brief = (text: string): string => shown(text.slice(0, MASKED_CHARS_MAX));
    return kept.map(({ request, response, error = 'no response' }, i) => ({
      request: `${i === 1 && left > 0 ? `(after ${left} more) ` : ''}${brief(request)}`,
      response: brief(response ? `${response.status ?? ''} ${bodyText(response, value, isField)}` : error),
    }));
  }
}

/** A long body is reduced to the fields that share a name or a value with the operation's result. */
function bodyText(
  { text, body, isSuccess }: Response,
  value: unknown,
  isField: Selection['isField'],
): string {
  if (text.length <= WHOLE_CHARS_MAX || !isSuccess || typeof body !== 'object') return text;
  return excerpt(body, { terms: new Set(termsIn(value, DEPTH_MAX)), isField }, DEPTH_MAX) ?? text;
}

function ends(items: readonly unknown[]): readonly unknown[] {
  return items.length <= ITEMS_MAX
    ? items
    : [...items.slice(0, ITEMS_MAX / 2), ...items.slice(-ITEMS_MAX / 2)];
}

/** The names and values in the data. Booleans and null are left out, because any field may have them. */
function termsIn(data: unknown, depth: number): string[] {
  if (typeof data === 'string' || typeof data === 'number') return [String(data)];
  if (depth === 0) return [];
  const parts = Array.isArray(data)
    ? ends(data)
    : isObject(data)
      ? Object.entries(data)
          .slice(0, FIELDS_MAX)
          .flatMap(([name, each]) => [name.split('.').at(-1), each])
      : [];
  return parts.flatMap((each) => termsIn(each, depth - 1));
}

/** JSON with an ellipsis for each omission. Undefined if the data has none of the terms. */
function excerpt(data: unknown, selection: Selection, depth: number): string | undefined {
  const { terms, isField, isInField } = selection;
  if (depth === 0) return undefined;
  if (Array.isArray(data)) {
    const items = ends(data).map((each) => excerpt(each, selection, depth - 1));
    if (items.every((each) => each === undefined)) return undefined;
    if (data.length > ITEMS_MAX) items.splice(ITEMS_MAX / 2, 0, `… ${data.length - ITEMS_MAX} more …`);
    return `[${items.map((each) => each ?? '…').join(',')}]`;
  }
  if (!isObject(data)) return isInField || terms.has(String(data)) ? JSON.stringify(data) : undefined;
  const names = Object.keys(data);
  const fields = names.slice(0, FIELDS_MAX).flatMap((name) => {
    const field = data[name];
    if (field === HIDDEN) return [];
    // A field of a record may have its text inside an object, as in `title: { rendered }`.
    const inner = isField(name) ? { ...selection, isInField: true } : selection;
    const isNamed = terms.has(name) && !isObject(field) && !Array.isArray(field);
    const text = isNamed ? JSON.stringify(field) : excerpt(field, inner, depth - 1);
    return text === undefined ? [] : [`${JSON.stringify(name)}:${text}`];
  });
  return fields.length === 0 ? undefined : `{${fields.join(',')}${fields.length < names.length ? ',…' : ''}}`;
}
