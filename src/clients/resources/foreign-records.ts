/**
 * Removes the user's own records from a response before it is stored or printed. It needs no `result` path,
 * because a misfit shows responses in which the description cannot find the records.
 */
import type { ResourceDescription } from '../../target/resource-description.ts';
import { jsonText } from '../exact-number.ts';
import type { Exchange } from '../operation.ts';
import type { Response, Step } from '../protocol.ts';
import { parseBody } from '../result.ts';
import { isObject } from '../template.ts';
import { HIDDEN, type Marks } from './marks.ts';
import { fieldAt, isContainer, pathsIn } from './paths.ts';

/**
 * What a part of a body is taken for if it lacks the run's tag. All `data` is hidden. An acknowledgement or
 * an error explains a misfit, so it loses only the objects that look like records.
 */
type Content = 'data' | 'acknowledgement' | 'error';

const DEPTH_MAX = 32;
/** A longer text in response to a write may be a page that lists records. */
const ACKNOWLEDGEMENT_CHARS_MAX = 40;

export class ForeignRecordFilter {
  readonly #marks: Marks;
  readonly #fieldNames: ReadonlySet<string>;
  readonly #idNames: ReadonlySet<string>;

  constructor(marks: Marks, descriptions: readonly ResourceDescription<Step>[]) {
    const paths = descriptions.flatMap(({ example }) =>
      pathsIn(example).filter((path) => !isContainer(fieldAt(example, path))),
    );
    const places = descriptions.flatMap(({ views = {} }) => Object.values(views).flatMap(Object.values));
    this.#marks = marks;
    this.#fieldNames = new Set([...paths, ...places.filter(Boolean)].map(lastName));
    this.#idNames = new Set(descriptions.map(({ id = 'id' }) => lastName(id)));
  }

  /** Whether a response may show a field of an example under this name. */
  isFieldName(name: string): boolean {
    return this.#fieldNames.has(name);
  }

  filteredResponse({ response, readsRecords }: Exchange): Response | undefined {
    if (response === undefined || (response.body ?? null) === null) return response;
    const { isSuccess, body, text } = response;
    const content = !isSuccess ? 'error' : readsRecords ? 'data' : 'acknowledgement';
    if (isContainer(body)) {
      const filtered = this.#filtered(body, content, DEPTH_MAX);
      return filtered === body ? response : { ...response, body: filtered, text: jsonText(filtered) };
    }
    if (!isSuccess || (!readsRecords && text.length <= ACKNOWLEDGEMENT_CHARS_MAX)) return response;
    const summary = `(${text.length} characters of ${response.headers?.['content-type'] ?? 'text'})`;
    return { ...response, body: summary, text: summary };
  }

  /** Returns `data` itself if it has nothing to hide. */
  #filtered(data: unknown, content: Content, depth: number): unknown {
    if (depth === 0) return HIDDEN;
    if (Array.isArray(data)) return this.#filteredList(data, content, depth);
    if (isObject(data)) return this.#filteredObject(data, content, depth);
    const embedded = embeddedJson(data);
    if (embedded !== undefined) return this.#filtered(embedded, content, depth - 1);
    return content !== 'data' || data === null || data === '' || this.#marks.isTagged(data) ? data : HIDDEN;
  }

  #filteredList(items: readonly unknown[], content: Content, depth: number): readonly unknown[] {
    const own = content === 'data' ? items.filter((item) => this.#hasTag(item, depth)) : items;
    // The field names of one item show the user what the list holds.
    const kept = own.length > 0 ? own : items.slice(0, 1);
    const shown = kept.map((item) => this.#filtered(item, content, depth - 1));
    if (kept.length < items.length) return [...shown, `${items.length - kept.length} more without a mark`];
    return shown.every((item, i) => item === items[i]) ? items : shown;
  }

  #filteredObject(data: Readonly<Record<string, unknown>>, content: Content, depth: number): unknown {
    const names = Object.keys(data);
    const tagged = names.filter((name) => this.#hasTag(data[name], depth));
    const hasField = names.some((name) => this.#fieldNames.has(name));
    const hasId = names.some((name) => this.#idNames.has(name));
    const isOwn = tagged.some((name) => this.#fieldNames.has(name));
    const isEnvelope = !hasField && !hasId && tagged.every((name) => isContainer(data[name]));
    // An error of validation has the names of fields too, but no id.
    const isRecord = hasField && (hasId || content !== 'error');
    const entries = names.map((name) => {
      const value = data[name];
      const isPlain = !isContainer(value) && embeddedJson(value) === undefined;
      if (isPlain && tagged.length > 0 && (isOwn || isEnvelope || this.#idNames.has(name)))
        return [name, value] as const;
      // Even a record of the run may embed others, such as its author.
      return [name, this.#filtered(value, isRecord ? 'data' : content, depth - 1)] as const;
    });
    return entries.every(([name, value]) => value === data[name]) ? data : Object.fromEntries(entries);
  }

  #hasTag(data: unknown, depth: number): boolean {
    if (!isContainer(data)) return this.#marks.isTagged(data);
    return depth > 0 && Object.values(data).some((each) => this.#hasTag(each, depth - 1));
  }
}

/** A text can hold a whole list, as a column of SQL can. */
function embeddedJson(value: unknown): unknown {
  const parsed = typeof value === 'string' && /^\s*[[{]/.test(value) ? parseBody(value) : undefined;
  return isContainer(parsed) ? parsed : undefined;
}

function lastName(path: string): string {
  return path.split('.').findLast((name) => !/^\d+$/.test(name)) ?? path;
}
