/**
 * Notices the side effects of a test's writes on the records that existed before it. A new API key may revoke
 * the older ones, a delete may purge the records of another resource, and a store may evict its oldest.
 */
import { changeText } from '../../../core/verdict/changed-records.ts';
import { jsonText } from '../../exact-number.ts';
import { sleep } from '../../timers.ts';
import { dotted, leavesIn, partAt } from '../learn/json-search.ts';
import {
  type Comparison,
  changeKey,
  type HarmedRecord,
  type RecordSource,
  type Renewal,
  type StoreTrace,
} from './comparison.ts';
import { CONFIRMATION_MS, contentOf, type FieldChange, isAmong, isSame } from './field-changes.ts';
import { type Access, readList } from './record-reader.ts';
import { acceptedFields } from './sources.ts';
import { type Difference, type Differences, type Sightings, WatchedResource } from './watched-resource.ts';

export interface CompareOptions {
  /** The resources to compare. Default: all. */
  readonly only?: string;
  /** Of the other resources, only the lists are read. Default: all are read in detail. */
  readonly detailed?: string;
  /** By resource, further fields whose changes do not count. */
  readonly derived?: ReadonlyMap<string, readonly string[]>;
}

const SHOWN_FIELDS_MAX = 20;

export class RecordWatch {
  readonly #watched: WatchedResource[] = [];
  readonly #notes = new Set<string>();
  /** The resources whose lists were read, even if they were empty. */
  readonly #covered: string[] = [];

  /** Call this for each resource before the first write to any. */
  async add(access: Access, source: RecordSource, earlier: Sightings = []): Promise<void> {
    const { marks, given } = access.resources;
    if (given[source.resource]?.mayChange === true) return;
    const watched = new WatchedResource(source, (value) => marks.isTagged(value));
    const isRead = await watched.begin(access, earlier);
    const { length } = watched.originals;
    if (!isRead) this.#notes.add(`${source.resource}: existing records are not watched, as the list failed`);
    else if (watched.isPartial)
      this.#notes.add(
        `${source.resource}: only the first ${length} existing records are watched for changes`,
      );
    if (isRead) this.#covered.push(source.resource);
    if (length > 0) this.#watched.push(watched);
    const restless = [...watched.restless].filter((field) => !isAmong(field, source.mayChange));
    if (restless.length > 0)
      this.#notes.add(
        `${source.resource}: these fields of existing records change with each read by faultline, or by ` +
          `themselves, so they are not watched: ${access.resources.session.shown(restless.join(', '))}`,
      );
  }

  /** Like `add`, but reads only the list, and watches the resource only if that has changed a record. */
  async addIfListHarms(access: Access, source: RecordSource, earlier: Sightings): Promise<boolean> {
    const { marks, given } = access.resources;
    if (given[source.resource]?.mayChange === true) return false;
    const watched = new WatchedResource(source, (value) => marks.isTagged(value));
    await watched.begin(access, earlier, []);
    const isHarmful = watched.originals.some(({ readChanges }) => readChanges);
    if (isHarmful) this.#watched.push(watched);
    return isHarmful;
  }

  hasChangedByReading(resource: string): boolean {
    return this.#watched.some((each) => each.source.resource === resource && each.isChangedByReading);
  }

  /** Says what is watched, because a run without a report of harm might pass for proof that it did none. */
  scopeNote({ resources: { given } }: Access): string {
    const others = Object.keys(given).filter((name) => !this.#covered.includes(name));
    const watched =
      this.#covered.length === 0 ? 'no records' : `only the records of ${this.#covered.join(', ')}`;
    const unwatched = [...others, 'data that the target does not describe'].join(' or to ');
    return `${watched} are watched for side effects; a change to ${unwatched} goes unnoticed`;
  }

  async compare(access: Access, { only, detailed, derived }: CompareOptions): Promise<Comparison> {
    const harmed: HarmedRecord[] = [];
    const traces: StoreTrace[] = [];
    const unread: string[] = [];
    for (const watched of this.#watched) {
      const { resource, mayChange } = watched.source;
      if ((only ?? resource) !== resource) continue;
      const accepted = [...mayChange, ...(derived?.get(resource) ?? [])];
      const look = async (): Promise<Differences> => {
        const all = await watched.compare(access, (detailed ?? resource) === resource);
        return { ...all, differences: without(all.differences, ({ field }) => isAmong(field, accepted)) };
      };
      let seen = await look();
      if (seen.differences.length > 0 || (seen.unseen > 0 && seen.rows.length === 0)) {
        await sleep(CONFIRMATION_MS, access.signal);
        await logInAgain(access);
        seen = this.#confirmed(access, watched, seen, await look());
      }
      harmed.push(...seen.differences.map((each) => harmedRecord(access, watched, each)));
      if (seen.differences.length > 0) traces.push(traceOf(access, watched, seen.rows));
      else if (seen.unseen > 0)
        unread.push(`${resource}: ${seen.unseen} of the existing records could not be read again`);
    }
    return { harmed, traces, notes: [...this.#notes, ...unread] };
  }

  /** The second look, without the fields that have moved again although nothing was written in between. */
  #confirmed(access: Access, watched: WatchedResource, first: Differences, second: Differences): Differences {
    // A system that has become unavailable must not hide what the first look has shown.
    if (second.rows.length === 0 && second.unseen > 0) return first;
    const earlier = new Map(first.differences.map(({ original, changes }) => [original, changes]));
    const moved = second.differences.flatMap(({ original, changes = [] }) =>
      changes.filter(({ field, after }) =>
        earlier.get(original)?.some((each) => each.field === field && !isSame(each.after, after)),
      ),
    );
    watched.ignore(moved);
    const fields = new Set(moved.map(({ field }) => field));
    const names = access.resources.session.shown([...fields].join(', '));
    if (fields.size > 0)
      this.#notes.add(
        `${watched.source.resource}: these fields also change without a write, so they are not watched: ${names}`,
      );
    return { ...second, differences: without(second.differences, ({ field }) => fields.has(field)) };
  }
}

/** Which of the harmed records a new cluster has again, because each start makes them. */
export async function renewalOf(access: Access, { harmed, traces }: Comparison): Promise<Renewal> {
  const renewed: string[] = [];
  const lasting: string[] = [];
  for (const trace of traces) {
    const { source, marked, contents } = trace;
    const { rows } = (await readList(access, source)) ?? {};
    if (rows === undefined) continue;
    const values = new Set(rows.flatMap((row) => leavesIn(row).map(({ value }) => value)));
    const isLasting = marked.some((value) => values.has(value));
    if (marked.length > 0) (isLasting ? lasting : renewed).push(source.resource);
    const now = rows.map((row) => contentOf(row, source.idPath));
    for (const { resource, content } of harmed) {
      const count = (all: readonly string[]): number => all.filter((each) => each === content).length;
      if (resource === source.resource && count(now) > count(contents)) renewed.push(content);
    }
    const changed = harmed.filter(({ resource, changes }) => resource === source.resource && changes);
    if (changed.length > 0 && !isLasting)
      renewed.push(...(await undoneChanges(access, trace, rows, changed)));
  }
  return { renewed, lasting };
}

/** A start may give a record new times, or new ids to all, so the earlier values need not be back. */
async function undoneChanges(
  access: Access,
  { source, ids }: StoreTrace,
  rows: readonly unknown[],
  changed: readonly HarmedRecord[],
): Promise<string[]> {
  const watched = new WatchedResource(source, () => false);
  // A read may change a record, so it must not reach one that is still intact.
  const changedIds = changed.map(({ id }) => id);
  if (!(await watched.begin(access, [rows], changedIds)) || watched.idPath !== source.idPath) return [];
  const now = new Map(watched.originals.map((each) => [each.id, each]));
  if (now.size > 0 && !ids.some((id) => now.has(id))) return [source.resource];
  const isUndone = ({ id, changes }: HarmedRecord): boolean =>
    changes!.every(({ path, field, after }) => {
      // A read can repeat its side effect only on a record that was restored.
      if (now.get(id)?.readChanges?.some((each) => each.field === field)) return true;
      const values = [now.get(id)?.row, now.get(id)?.detail].map((view) => partAt(view, path));
      const shown = values.filter((value) => value !== undefined);
      return shown.length > 0 && !shown.some((value) => isSame(value, after));
    });
  return changed.filter(isUndone).map(changeKey);
}

function without(
  differences: readonly Difference[],
  isExcused: (change: FieldChange) => boolean,
): Difference[] {
  return differences.flatMap(({ original, changes }) => {
    const rest = changes?.filter((each) => !isExcused(each));
    return rest?.length === 0 ? [] : [{ original, ...(rest && { changes: rest }) }];
  });
}

/** A client logs in again after a restart. This shows the fields that a login moves, such as its time. */
async function logInAgain({ resources: { session, section }, links }: Access): Promise<void> {
  if (section.login.length > 0) await session.logIn(section, links[0]!.node).catch(() => {});
}

function harmedRecord(
  { resources: { session, given } }: Access,
  watched: WatchedResource,
  { original, changes }: Difference,
): HarmedRecord {
  const whole = leavesIn({ ...(original.row as object), ...(original.detail as object) });
  const values = changes ?? whole.map(({ path, value }) => ({ field: dotted(path), before: value }));
  // The session masks a credential by its name only in JSON.
  const lines = values.map(({ field, before }) => session.shown(`"${field}": ${jsonText(before ?? null)}`));
  const more = lines.length - SHOWN_FIELDS_MAX;
  const record = {
    resource: watched.source.resource,
    id: watched.idPath === undefined ? 'without an id' : session.shown(original.id),
    ...(changes && { fields: [...new Set(changes.map(({ field }) => session.shown(field)))] }),
  };
  const shown = [...lines.slice(0, SHOWN_FIELDS_MAX), ...(more > 0 ? [`and ${more} more fields`] : [])];
  const { example, mayChange: _, ...others } = given[record.resource]!;
  const entry = `example: ${session.shown(jsonText(example))}${Object.keys(others).length > 0 ? ', …' : ''}`;
  const cause = (changes ? original.readChanges : original.absence) ? ' after faultline had only read' : '';
  return {
    record,
    resource: record.resource,
    id: original.id,
    changes,
    mayBeDerived: !original.readChanges && (changes?.every((each) => !watched.isWritten(each)) ?? false),
    given: { entry, mayChange: acceptedFields(given[record.resource]!) },
    text: [`${changeText(record)}${cause}; it had:`, ...shown.map((line) => `  ${line}`)].join('\n'),
    content: watched.contentOf(original.row),
  };
}

function traceOf(
  { resources: { marks } }: Access,
  watched: WatchedResource,
  rows: readonly unknown[],
): StoreTrace {
  const values = rows.flatMap((row) => leavesIn(row).map(({ value }) => value));
  return {
    source: { ...watched.source, idPath: watched.idPath, wholeLength: 0 },
    marked: values.filter((value) => marks.isTagged(value)),
    contents: rows.map((row) => watched.contentOf(row)),
    ids: watched.originals.map(({ id }) => id),
  };
}
