/**
 * What a path showed before the check first wrote to it. The check does not know the structure of a response
 * at that time, so it looks for the example's fields. With the example `{ name: a }`:
 *
 *   { items: [{ id: 1, name: 'Ann' }] }   is a list with one record;
 *   { id: 1, name: 'Ann', roles: [] }     is a single object, which a POST would overwrite;
 *   { error: 'no such route' }            shows nothing, so any record may exist.
 */
import { isDeepStrictEqual } from 'node:util';
import { requestLine } from '../../http/message.ts';
import type { Step } from '../../protocol.ts';
import { isObject, placeholdersIn } from '../../template.ts';
import { fieldAt } from '../paths.ts';
import type { ResourceAttempt } from '../resource.ts';
import { idRank } from './conventions.ts';
import { listCandidates } from './identity.ts';
import { inheritedHeaders, writeIndex } from './item-writes.ts';
import { type Leaf, leavesIn, type Path, ranked } from './json-search.ts';
import { DoesNotFit, extended, type Lab, lastResponse } from './lab.ts';
import { resultAt } from './layout.ts';
import { pagingCandidates } from './pagination.ts';

type Row = Readonly<Record<string, unknown>>;

/** The records at one place of a response. */
interface Rows {
  readonly path: Path;
  readonly rows: readonly Row[];
}

interface FoundList {
  steps: readonly Step[];
  readonly first: ResourceAttempt;
  readonly path: Path;
}

const ENVELOPE_DEPTH_MAX = 3;
/** An envelope has a status and a few counts beside its list. */
const ENVELOPE_FIELDS_MAX = 10;

export class ExistingRecords {
  /** Undefined if no list was found. */
  records: readonly Row[] | undefined;
  /** The response of the create's own path, if it is one object. */
  single: ResourceAttempt | undefined;
  /** The read of the create's own path, and its body. */
  own: { readonly steps: readonly Step[]; readonly body: unknown } | undefined;
  readonly #lab: Lab;
  #list: FoundList | undefined;
  #hasAllPages = false;

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  /** The request that has shown `records`, its first response, and where that has them. */
  get list(): Readonly<FoundList> | undefined {
    return this.#list;
  }

  /** Call this before the first write. */
  async read(): Promise<void> {
    const lab = this.#lab;
    const create = lab.steps('create');
    const headers = inheritedHeaders(create[0] ?? {});
    const withHeaders = (step: Step): Step[] => [{ ...step, ...(headers && { headers }) }];
    const path = writtenPath(lab);
    const own = path === undefined ? [] : [withHeaders({ request: `GET ${path}` })];
    const guesses = lab.given.list === false ? [] : listCandidates(lab).map(([step]) => withHeaders(step!));
    const others = guesses.filter(([step]) => step!.request !== `GET ${path}`);
    for (const steps of lab.given.list ? [lab.steps('list'), ...own] : [...own, ...others]) {
      const attempt = await lab.query('list', undefined, { list: steps });
      const { isSuccess, body } = lastResponse(attempt) ?? {};
      if (!isSuccess) continue;
      if (steps === own[0]) this.own = { steps, body };
      const isSingle = attempt.records === undefined && this.#isSingleObject(body);
      if (isSingle && steps === own[0]) this.single = attempt;
      const found = isSingle ? undefined : this.#rowsOf(attempt);
      if (found === undefined) continue;
      this.records = found.rows;
      this.#list = { steps, first: attempt, path: found.path };
      return;
    }
  }

  /** Reads the pages after the first. A long list is slow, so only a doubt about a value calls for this. */
  async readAllPages(): Promise<void> {
    const list = this.#list;
    if (list === undefined || this.#hasAllPages) return;
    this.#hasAllPages = true;
    const last = extended(list.steps, -1, resultAt(list.path)).at(-1)!;
    if (this.records!.length === 0 || (list.first.pages ?? 0) > 1 || !/^GET\s/.test(last.request ?? ''))
      return;
    const { steps: firstPage } = list;
    for (const { query, ...paging } of pagingCandidates(lastResponse(list.first)!, last, 'id')) {
      const steps = firstPage.with(-1, { ...last, ...paging, query: { ...last.query, ...query } });
      const { records } = await this.#lab.query('list', undefined, { list: steps });
      // A server that ignores the parameter repeats its first page.
      const distinct = new Map((records as Row[] | undefined)?.map((each) => [this.#identity(each), each]));
      if (distinct.size <= this.records!.length) continue;
      this.records = [...distinct.values()].filter((each) => !this.#isOurs(each));
      list.steps = steps;
      return;
    }
  }

  /** The records that the list does not show now as it did before. */
  async changed(): Promise<Row[]> {
    if (this.#list === undefined) return [];
    // A system that has become unavailable must not keep the check from reporting an overwrite.
    const list = await this.#lab
      .query('list', undefined, { list: this.#list.steps })
      .catch((error: unknown) => {
        if (!(error instanceof DoesNotFit)) throw error;
      });
    const now = list ? this.#rowsOf(list) : undefined;
    const unchanged = new Map(now?.rows.map((each) => [this.#identity(each), each]));
    return this.records!.filter((each) => !isDeepStrictEqual(each, unchanged.get(this.#identity(each))));
  }

  /** Whether a place in the list's response is inside one of its records. */
  isInRecords(place: Path): boolean {
    return Boolean(this.records?.length) && this.#list!.path.every((name, i) => place[i] === name);
  }

  /** The id of a record. Before the check has learned its path, a conventional name stands in. */
  idOf(record: unknown): string | undefined {
    const { draft, resource } = this.#lab;
    const name = isObject(record) ? Object.keys(record).find((each) => idRank(each) === 1) : undefined;
    const id = draft.id === undefined ? name && fieldAt(record, name) : resource.idOf(record);
    return (id ?? '') === '' || isObject(id) ? undefined : String(id);
  }

  /**
   * A record that a create with these values could replace. The fields in which a record equals the values
   * contain no key if a second record equals them too: two notes with `state: open` show that `state` is not
   * the key. A field that the list does not show may have any value.
   */
  recordAtRisk(values: readonly Leaf[]): Row | undefined {
    const byMatches = new Map<string, { row: Row; matches: (boolean | undefined)[]; count: number }>();
    for (const row of this.records ?? []) {
      const matches = values.map((value) => hasValue(row, value));
      const key = matches.join();
      byMatches.set(key, { row, matches, count: 1 + (byMatches.get(key)?.count ?? 0) });
    }
    const groups = [...byMatches.values()];
    return groups.find((group) => {
      if (group.matches.every((each) => each === false)) return false;
      const equals = groups.filter(({ matches }) =>
        group.matches.every((each, i) => each === false || matches[i]),
      );
      return equals.reduce((sum, { count }) => sum + count, 0) < 2;
    })?.row;
  }

  #identity(record: Row): string {
    return this.idOf(record) ?? JSON.stringify(record);
  }

  #isOurs(record: Row): boolean {
    const { marks } = this.#lab.resources;
    return leavesIn(record).some(({ value }) => typeof value === 'string' && marks.isTagged(value));
  }

  /** The number of the example's fields that the data has. */
  #sharedFields(leaves: readonly Leaf[]): number {
    const names = new Set(leavesIn(this.#lab.given.example).map(({ path }) => fieldName(path)));
    return [...names].filter((name) => leaves.some(({ path }) => path.includes(name))).length;
  }

  #rowsOf(attempt: ResourceAttempt): Rows | undefined {
    if (attempt.records !== undefined) return { path: [], rows: attempt.records as Row[] };
    const { isSuccess, body } = lastResponse(attempt) ?? {};
    if (!isSuccess) return undefined;
    // An envelope may have other lists, such as its links, beside an empty list of records.
    const rank = ({ rows }: Rows): number =>
      rows.length === 0 ? -0.5 : -this.#sharedFields(leavesIn(rows.slice(0, 3)));
    return ranked(listsIn(body), rank)[0];
  }

  #isSingleObject(body: unknown): boolean {
    if (!isObject(body)) return false;
    const lists = listsIn(body);
    const isListed = ({ path }: Leaf): boolean =>
      lists.some((list) => list.rows.length > 0 && list.path.every((name, i) => path[i] === name));
    const outside = leavesIn(body).filter((leaf) => !isListed(leaf));
    const shared = this.#sharedFields(outside);
    const inItems = Math.max(0, ...lists.map(({ rows }) => this.#sharedFields(leavesIn(rows.slice(0, 3)))));
    const hasId = outside.some(({ path }) => path.length <= 2 && idRank(fieldName(path)) === 1);
    if (lists.length === 0) return shared > 0 || hasId;
    // An envelope such as `{ status: 'ok', data: [] }` may share one of several names with the example.
    const hasAll = shared === this.#sharedFields(leavesIn(this.#lab.given.example));
    if (shared <= inItems) return hasAll && hasId;
    return hasAll || hasId || shared > 1 || outside.length > ENVELOPE_FIELDS_MAX;
  }
}

/** The path to which the create writes. Undefined if the create names its record in that path. */
function writtenPath(lab: Lab): string | undefined {
  const steps = lab.steps('create');
  if (lab.resources.section.protocol !== 'http') return undefined;
  if (steps.length === 0) return lab.name;
  const write = steps.at(writeIndex(steps))!;
  const isOwn = placeholdersIn(write.request).some(({ name }) => /^(key|uuid|record)\b/.test(name));
  return isOwn || write.graphql !== undefined ? undefined : requestLine(write).template;
}

/** The parts of a response that may hold records. A list may be a map by id, or null if it is empty. */
function listsIn(data: unknown, path: Path = []): Rows[] {
  if (data === null) return [{ path, rows: [] }];
  if (Array.isArray(data)) return data.every(isObject) ? [{ path, rows: data }] : [];
  if (!isObject(data) || path.length === ENVELOPE_DEPTH_MAX) return [];
  const entries = Object.entries(data);
  const isMap = entries.every(
    ([name, each]) => isObject(each) && (!/^[a-z_]+$/i.test(name) || Object.values(each).includes(name)),
  );
  if (isMap) return [{ path, rows: Object.values(data) as Row[] }];
  return entries.flatMap(([name, each]) => listsIn(each, [...path, name]));
}

export function fieldName(path: Path): string {
  return String(path.findLast((name) => typeof name === 'string'));
}

/** Undefined if the record does not show the field. A server may change a value's case, type or precision. */
export function hasValue(record: unknown, { path, value }: Leaf): boolean | undefined {
  const wanted = String(value).toLowerCase();
  const shown = leavesIn(record).filter((leaf) => leaf.path.includes(fieldName(path)));
  const day = /^\d{4}-\d\d-\d\d/.exec(wanted)?.[0];
  const isEqual = (text: string): boolean =>
    text === wanted || Number(text) === Number(wanted) || (day !== undefined && text.startsWith(day));
  return shown.length === 0 ? undefined : shown.some((leaf) => isEqual(String(leaf.value).toLowerCase()));
}
