/**
 * Notices the side effects of a test's writes on the records that existed before it. A new API key may revoke
 * the older ones, a delete may purge the records of another resource, and a store may evict its oldest.
 */
import { changeText } from '../../../core/verdict/changed-records.ts';
import { jsonText } from '../../exact-number.ts';
import { sleep } from '../../timers.ts';
import { dotted, leavesIn } from '../learn/json-search.ts';
import type { Comparison, HarmedRecord, RecordSource, Renewal, StoreTrace } from './comparison.ts';
import { contentOf, type FieldChange, isTime } from './field-changes.ts';
import { type Access, readList } from './record-reader.ts';
import { type Difference, type Differences, type Original, WatchedResource } from './watched-resource.ts';

export interface CompareOptions {
  /** The resources to compare. Default: all. */
  readonly only?: string;
  /** Of the other resources, only the lists are read. Default: all are read in detail. */
  readonly detailed?: string;
  /** The test has deleted its records, so a field that merely shows one of them no longer has a mark. */
  readonly isCleanedUp?: boolean;
}

/** Long enough for a clock that counts seconds to move, and for a replica to catch up. */
const CONFIRMATION_MS = 1100;
const SHOWN_FIELDS_MAX = 20;
const NOTED_MAX = 5;

export class RecordWatch {
  readonly #watched: WatchedResource[] = [];
  readonly #notes: string[] = [];
  /** The resources and fields that have grown by more than a flag can. */
  readonly #counters = new Set<string>();
  /** The names with which the client logs in. */
  readonly #logins: readonly unknown[];

  constructor(logins: readonly unknown[]) {
    this.#logins = logins;
  }

  /** Call this for each resource before the first write to any. */
  async add(access: Access, source: RecordSource): Promise<void> {
    const { marks, given } = access.resources;
    if (given[source.resource]?.mayChange === true) return;
    const watched = new WatchedResource(source, (value) => marks.isTagged(value));
    const isRead = await watched.begin(access);
    const { length } = watched.originals;
    if (!isRead) this.#notes.push(`${source.resource}: existing records are not watched, as the list failed`);
    else if (watched.isPartial)
      this.#notes.push(
        `${source.resource}: only the first ${length} existing records are watched for changes`,
      );
    if (length > 0) this.#watched.push(watched);
  }

  async compare(
    access: Access,
    { only, detailed, isCleanedUp = false }: CompareOptions,
  ): Promise<Comparison> {
    const harmed: HarmedRecord[] = [];
    const traces: StoreTrace[] = [];
    const notes = [...this.#notes];
    for (const watched of this.#watched) {
      const { resource } = watched.source;
      if ((only ?? resource) !== resource) continue;
      const look = (): Promise<Differences> => watched.compare(access, (detailed ?? resource) === resource);
      const harmIn = ({ differences }: Differences): Difference[] =>
        this.#harm(access, watched, differences, isCleanedUp);
      let seen = await look();
      if (harmIn(seen).length > 0 || (seen.unseen > 0 && seen.rows.length === 0)) {
        await sleep(CONFIRMATION_MS, access.signal);
        seen = confirmed(watched, seen, await look());
      }
      const harm = harmIn(seen);
      harmed.push(...harm.map((each) => harmedRecord(access, watched, each)));
      if (harm.length > 0) traces.push(traceOf(watched, seen.rows));
      else notes.push(...notesOn(access, watched, seen));
    }
    return { harmed, traces, notes };
  }

  #harm(
    access: Access,
    watched: WatchedResource,
    differences: readonly Difference[],
    isCleanedUp: boolean,
  ): Difference[] {
    const key = (field: string): string => `${watched.source.resource} ${field}`;
    // SQLite and MySQL return a boolean as a number.
    const mayBeFlag = ({ before, after }: FieldChange): boolean => `${before}${after}` === '01';
    for (const change of differences.flatMap(({ changes = [] }) => changes))
      if (change.kind === 'growth' && !mayBeFlag(change)) this.#counters.add(key(change.field));
    return differences.flatMap(({ original, changes }) => {
      if (changes === undefined) return [{ original }];
      const isHarm = (change: FieldChange): boolean => {
        if (change.kind === 'drift' || isAccepted(access, watched, change)) return false;
        if (isActivity(watched, change) && this.#isLoggedIn(watched, original)) return false;
        if (change.kind === 'growth') return !this.#counters.has(key(change.field));
        return change.kind === 'edit' || isCleanedUp;
      };
      return changes.some(isHarm) ? [{ original, changes: changes.filter(isHarm) }] : [];
    });
  }

  /** Many records may name the user as their owner. Only one has the name in a field that a client writes. */
  #isLoggedIn({ originals, rules }: WatchedResource, original: Original): boolean {
    const hasLogin = ({ row }: Original): boolean =>
      leavesIn(row).some(
        ({ path, value }) => rules.written.has(dotted(path)) && this.#logins.includes(value),
      );
    return hasLogin(original) && originals.filter(hasLogin).length === 1;
  }
}

/** Which of the harmed records a new cluster has again, because each start makes them. */
export async function renewalOf(access: Access, { harmed, traces }: Comparison): Promise<Renewal> {
  const renewed: string[] = [];
  const lasting: string[] = [];
  for (const { source, marked, contents } of traces) {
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
  }
  return { renewed, lasting };
}

/** The second look, without the fields that have moved again although nothing was written in between. */
function confirmed(watched: WatchedResource, first: Differences, second: Differences): Differences {
  // A system that has become unavailable must not hide what the first look has shown.
  if (second.rows.length === 0 && second.unseen > 0) return first;
  const earlier = new Map(first.differences.map(({ original, changes }) => [original, changes]));
  const differences = second.differences.map(({ original, changes }) => {
    const hasMoved = ({ field, after }: FieldChange): boolean =>
      earlier
        .get(original)
        ?.some((each) => each.field === field && jsonText(each.after) !== jsonText(after)) ?? false;
    watched.ignore(changes?.filter(hasMoved) ?? []);
    return changes ? { original, changes: changes.filter((each) => !hasMoved(each)) } : { original };
  });
  return { ...second, differences };
}

function isAccepted({ resources }: Access, { source }: WatchedResource, { field }: FieldChange): boolean {
  const accepted = [resources.given[source.resource]?.mayChange || []].flat();
  return accepted.some((each) => `${field}.`.startsWith(`${each}.`));
}

/** What an application notes about the user who is working with it, such as a quota or a first post. */
function isActivity({ rules }: WatchedResource, { field, after, kind }: FieldChange): boolean {
  return !rules.written.has(field) && (kind === 'echo' || typeof after === 'number' || isTime(after));
}

function notesOn(access: Access, watched: WatchedResource, { differences, unseen }: Differences): string[] {
  const { resource } = watched.source;
  const moved = differences.flatMap(({ original, changes = [] }) =>
    changes
      .filter((each) => !isAccepted(access, watched, each))
      .map(({ field }) => ({ id: original.id, field })),
  );
  const shown = (texts: readonly string[]): string => {
    const distinct = [...new Set(texts)];
    const first = distinct.slice(0, NOTED_MAX).map((text) => access.resources.session.shown(text));
    return [...first, ...(distinct.length > NOTED_MAX ? ['…'] : [])].join(', ');
  };
  const ids = watched.idPath === undefined ? '' : ` (${shown(moved.map(({ id }) => id))})`;
  const derived =
    `${resource}: existing records${ids} have changed in ${shown(moved.map(({ field }) => field))}; ` +
    'that looks like a value which the server derives; if it is one, list it under "mayChange"';
  return [
    ...(unseen > 0 ? [`${resource}: ${unseen} of the existing records could not be read again`] : []),
    ...(moved.length > 0 ? [derived] : []),
  ];
}

function harmedRecord(
  { resources: { session } }: Access,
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
  return {
    record,
    resource: record.resource,
    text: [`${changeText(record)}; it had:`, ...shown.map((line) => `  ${line}`)].join('\n'),
    content: watched.contentOf(original.row),
  };
}

function traceOf(watched: WatchedResource, rows: readonly unknown[]): StoreTrace {
  const values = rows.flatMap((row) => leavesIn(row).map(({ value }) => value));
  return {
    source: { ...watched.source, idPath: watched.idPath, wholeLength: 0 },
    marked: values.filter((value) => watched.rules.isTagged(value)),
    contents: rows.map((row) => watched.contentOf(row)),
  };
}
