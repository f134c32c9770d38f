/** The records that one resource had before the first write, and how they differ now. */
import { jsonText } from '../../exact-number.ts';
import type { Step } from '../../protocol.ts';
import { isObject } from '../../template.ts';
import { idRank } from '../learn/conventions.ts';
import { fieldName } from '../learn/existing-records.ts';
import { dotted, leavesIn, type Path, partAt, ranked } from '../learn/json-search.ts';
import { isMarkOfAnyRun } from '../marks.ts';
import { fieldAt } from '../paths.ts';
import type { RecordSource } from './comparison.ts';
import { changesBetween, contentOf, type FieldChange, fieldChanges } from './field-changes.ts';
import { type Probe, ReadEffects } from './read-effects.ts';
import { type Access, type Listing, readList, readRecord } from './record-reader.ts';

export interface Original {
  readonly id: string;
  /** The record as the list showed it. */
  readonly row: unknown;
  /** The record as a read showed it, if that has more than the list. */
  detail?: unknown;
  /** What has changed before the first write. `row` and `detail` show the state after it. */
  readonly readChanges?: readonly FieldChange[] | undefined;
  /** Before the first write, the record has left the list, or a read by id has removed it. */
  readonly absence?: 'unlisted' | 'gone';
  /** The length of the shortest list that lacked the record. */
  missingAtLength?: number;
}

export interface Difference {
  readonly original: Original;
  /** Absent if the record is gone. */
  readonly changes?: readonly FieldChange[];
}

export interface Differences {
  readonly differences: readonly Difference[];
  /** The number of records whose state no response has shown. */
  readonly unseen: number;
  /** The whole list, with the records of the test. */
  readonly rows: readonly unknown[];
}

/** The rows of the lists that were read before the watch began, the earliest first. */
export type Sightings = readonly (readonly unknown[])[];

const WATCHED_MAX = 1000;
/** The number of records that are also compared in the fields that only a read shows. */
const DETAILS_MAX = 20;
/** The number of records that one comparison reads because the list lacks them. */
const LOOKUPS_MAX = 200;

export class WatchedResource {
  readonly source: RecordSource;
  originals: readonly Original[] = [];
  /** The list was too long to watch all of its records. */
  isPartial = false;
  /** The fields that have changed between two readings without a write. */
  readonly restless = new Set<string>();
  /** The fields that a read shows otherwise than the list does. */
  readonly #abridged = new Set<string>();
  /** The names of the example's fields. */
  readonly #written: readonly string[];
  readonly #isTagged: (value: unknown) => boolean;
  #idPath: string | undefined;
  #read: { readonly steps: readonly Step[]; readonly path: Path } | undefined;
  #wholeLength: number;

  constructor(source: RecordSource, isTagged: (value: unknown) => boolean) {
    this.source = source;
    this.#written = leavesIn(source.example).map(({ path }) => fieldName(path));
    this.#isTagged = isTagged;
    this.#wholeLength = source.wholeLength;
  }

  /**
   * Reads everything twice, which shows the fields that change by themselves or by being read. With `ids`,
   * only those records are read by id.
   */
  async begin(access: Access, earlier: Sightings, ids?: readonly string[]): Promise<boolean> {
    const listing = await readList(access, this.source);
    if (listing === undefined) return false;
    // A list may consume the records that it shows.
    const first = listing.rows.length < (earlier[0]?.length ?? 0) ? earlier[0]! : listing.rows;
    const rows = this.#ofUser(first).slice(0, WATCHED_MAX);
    if (rows.length === 0) return true;
    const [likeliest] = this.#idPaths(rows);
    this.#idPath = likeliest;
    const firstSight = (): Map<string, unknown> => {
      const sighted = this.#byId(this.#ofUser(earlier.flat()).toReversed());
      return this.#byId(rows.map((row) => sighted.get(this.#idOf(row)) ?? row));
    };
    const listed = firstSight();
    const probe: Probe = {
      list: () => readList(access, this.source).then((each) => each && this.#byId(this.#ofUser(each.rows))),
      read: (id) => this.#readOne(access, listed.get(id)),
      mayChange: this.source.mayChange,
      noise: this.restless,
      signal: access.signal,
    };
    let effects = new ReadEffects(listed, probe);
    if (earlier.length > 0) await effects.review(this.#byId(this.#ofUser(listing.rows)));
    const readable = rows.filter((row) => ids?.includes(this.#idOf(row)) ?? true);
    const details = await this.#details(access, readable, effects);
    const second = await readList(access, this.source);
    if (second === undefined) return false;
    const again = this.#ofUser(second.rows);
    // A counter is unique by chance, but does not name a record twice.
    this.#idPath = this.#idPaths(rows).find((path) => {
      const values = new Set(again.map((row) => jsonText(fieldAt(row, path) ?? null)));
      const kept = rows.filter((row) => values.has(jsonText(fieldAt(row, path)))).length;
      return again.length === 0 || 2 * kept > Math.min(rows.length, again.length);
    });
    if (this.#idPath !== likeliest) [this.#read, effects] = [undefined, new ReadEffects(firstSight(), probe)];
    const now = this.#byId(again);
    await effects.review(now);
    if (effects.changes.size > 0) this.#read = undefined;
    // Without an id, a record that has changed looks like one that is missing.
    const showsAbsence = this.#idPath !== undefined || second.rows.length < first.length;
    this.originals = [...firstSight()].flatMap(([id, row]): Original[] => {
      if (effects.gone.has(id)) return [{ id, row, detail: details.get(id), absence: 'gone' }];
      if (!now.has(id)) return showsAbsence ? [{ id, row, absence: 'unlisted' }] : [];
      const readChanges = effects.changes.get(id);
      const detail = this.#read && details.get(id);
      for (const { field } of detail ? fieldChanges(now.get(id), detail) : []) this.#abridged.add(field);
      return [{ id, row: now.get(id), detail, readChanges }];
    });
    this.isPartial = again.length > WATCHED_MAX || !second.isFinished;
    this.#wholeLength = Math.max(this.#wholeLength, first.length, second.rows.length);
    return true;
  }

  /** Whether a record has changed or may be gone, although nothing was written. */
  get isChangedByReading(): boolean {
    return this.originals.some(({ readChanges, absence }) => readChanges || absence);
  }

  ignore(changes: readonly FieldChange[]): void {
    for (const { field } of changes) this.restless.add(field);
  }

  async compare(access: Access, readsDetails: boolean): Promise<Differences> {
    const listing = await readList(access, this.source);
    if (listing === undefined) return { differences: [], unseen: this.originals.length, rows: [] };
    const now = this.#byId(listing.rows);
    this.#wholeLength = Math.max(this.#wholeLength, listing.rows.length);
    const differences: Difference[] = [];
    let [unseen, lookups] = [0, 0];
    for (const original of this.originals) {
      if (original.absence === 'gone') {
        differences.push({ original });
        continue;
      }
      const row = now.get(original.id);
      const isRead =
        row === undefined ? lookups++ < LOOKUPS_MAX : readsDetails && original.detail && this.#abridged.size;
      const detail = isRead ? await this.#readOne(access, original.row) : undefined;
      if (row !== undefined) delete original.missingAtLength;
      if (row !== undefined || detail) differences.push(this.#difference(original, row, detail));
      else if (detail === null || this.#isProvenMissing(original, listing)) differences.push({ original });
      else unseen++;
    }
    const found = differences.filter(({ changes }) => changes?.length !== 0);
    return { differences: found, unseen, rows: listing.rows };
  }

  contentOf(row: unknown): string {
    return contentOf(row, this.#idPath);
  }

  get idPath(): string | undefined {
    return this.#idPath;
  }

  /** Whether the example has the field, which therefore holds what a client wrote. */
  isWritten({ path }: FieldChange): boolean {
    return this.#written.some((name) => path.includes(name));
  }

  #hasTag(data: unknown): boolean {
    return leavesIn(data).some(({ value }) => this.#isTagged(value));
  }

  #difference(original: Original, row: unknown, detail: unknown): Difference {
    // Only the fields that the list and a read show alike can be compared across the two.
    const across = changesBetween(original.row, row === undefined && !original.detail && detail).filter(
      ({ field, before, after }) => !this.#abridged.has(field) && before !== undefined && after !== undefined,
    );
    const all = [...changesBetween(original.row, row), ...changesBetween(original.detail, detail), ...across];
    const counted = [
      ...all.filter(({ field }) => !this.restless.has(field)),
      ...(original.readChanges ?? []),
    ];
    const changes = [...new Map(counted.map((each) => [each.field, each])).values()];
    // A record of the test has taken the id, so the user needs all earlier values.
    const isReplaced =
      changes.some((each) => this.isWritten(each) && this.#hasTag(each.after)) &&
      this.#written.every((name) => changes.some(({ path }) => path.includes(name)));
    return isReplaced ? { original } : { original, changes };
  }

  /** A list may be cut at its length, unless the server has also sent a longer one. */
  #isProvenMissing(original: Original, { rows, isFinished }: Listing): boolean {
    if (!isFinished) return false;
    original.missingAtLength = Math.min(original.missingAtLength ?? Infinity, rows.length);
    return original.missingAtLength < this.#wholeLength;
  }

  /** Earlier runs leave records behind, and a parallel run is still changing its own. */
  #ofUser(rows: readonly unknown[]): unknown[] {
    const examples = leavesIn(this.source.example);
    const isOfTest = (row: unknown): boolean =>
      leavesIn(row).some(({ path, value }) =>
        examples.some(
          (each) =>
            path.includes(fieldName(each.path)) &&
            (this.#isTagged(value) || isMarkOfAnyRun(each.value, value)),
        ),
      );
    return rows.filter((row) => isObject(row) && !isOfTest(row));
  }

  /** The fields in which all rows differ, the likeliest id first. */
  #idPaths(rows: readonly unknown[]): string[] {
    const rank = (path: Path): number => {
      const byName = idRank(fieldName(path));
      return dotted(path) === this.source.idPath ? -1 : (byName === 1 ? 0 : byName + 1) + path.length / 10;
    };
    const paths = leavesIn(rows[0])
      .filter(({ value }) => value !== null && typeof value !== 'boolean')
      .map(({ path }) => path)
      .filter((path) => path.every((name) => typeof name === 'string'));
    const isUnique = (path: Path): boolean =>
      new Set(rows.map((row) => String(partAt(row, path)))).size === rows.length;
    return ranked(paths, rank).filter(isUnique).map(dotted);
  }

  #idOf(row: unknown): string {
    return this.#idPath === undefined ? jsonText(row) : String(fieldAt(row, this.#idPath));
  }

  /** If a record of the test shares a value that was taken for the id, the user's record wins. */
  #byId(rows: readonly unknown[]): Map<string, unknown> {
    const byId = new Map<string, unknown>();
    for (const row of rows)
      if (!byId.has(this.#idOf(row)) || !this.#hasTag(row)) byId.set(this.#idOf(row), row);
    return byId;
  }

  /**
   * A request counts as the read if its response has the values of the row, perhaps inside an envelope.
   * Returns the record as that response shows it.
   */
  async #findRead(access: Access, row: unknown): Promise<unknown> {
    if (this.#idPath === undefined) return undefined;
    const leaves = leavesIn(row).filter(({ value }) => value !== null);
    for (const steps of this.source.reads) {
      const body = await readRecord(access, this.source, steps, fieldAt(row, this.#idPath));
      const shared = (root: Path): number =>
        leaves.filter(({ path, value }) => `${partAt(body, [...root, ...path])}` === `${value}`).length;
      const roots = leavesIn(body).flatMap(({ path }) => [path.slice(0, 1), path.slice(0, 2)]);
      const named = roots.filter((root) => root.every((name) => typeof name === 'string'));
      const distinct = new Map([[], ...named].map((root) => [dotted(root), root]));
      const [path] = ranked([...distinct.values()], (root) => -shared(root));
      if (shared(path!) === 0) continue;
      this.#read = { steps, path: path! };
      return partAt(body, path!);
    }
    return undefined;
  }

  /** Stops at the first sign that a reading has changed a record. */
  async #details(
    access: Access,
    rows: readonly unknown[],
    effects: ReadEffects,
  ): Promise<Map<string, unknown>> {
    const details = new Map<string, unknown>();
    for (const [i, row] of rows.slice(0, DETAILS_MAX).entries()) {
      if (effects.mustStop) break;
      const first = await (i === 0 ? this.#findRead(access, row) : this.#readOne(access, row));
      const second = await this.#readOne(access, row);
      if (!first || second === undefined) continue;
      details.set(this.#idOf(row), second ?? first);
      await effects.add(this.#idOf(row), [first, second]);
    }
    return details;
  }

  /** Some servers answer the read of a missing record with an empty object or with an error in the body. */
  async #readOne(access: Access, row: unknown): Promise<unknown> {
    if (this.#read === undefined) return undefined;
    const body = await readRecord(access, this.source, this.#read.steps, fieldAt(row, this.#idPath!));
    if (!body) return body;
    const record = partAt(body, this.#read.path);
    return isObject(record) && Object.keys(row as object).some((name) => name in record) ? record : null;
  }
}
