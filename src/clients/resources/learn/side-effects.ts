/**
 * Stops the check as soon as its writes have changed a record that existed, in any described resource. If a
 * category's `count` went from 4 to 6, the check deletes its records. A count that is 4 again is derived from
 * them, and the check starts again. A `status` that stays at 3 is harm.
 */
import { changesText } from '../../../core/verdict/changed-records.ts';
import type { Misfit } from '../../../target/described-client.ts';
import type { Step } from '../../protocol.ts';
import { type Comparison, harmReport, type RecordSource, withoutRenewed } from '../watch/comparison.ts';
import { isAmong } from '../watch/field-changes.ts';
import { type Access, readList } from '../watch/record-reader.ts';
import { type CompareOptions, RecordWatch } from '../watch/record-watch.ts';
import { acceptedFields, exampleWithoutParents, namesParent } from '../watch/sources.ts';
import { collectionPath, itemPaths, parseCollection } from './conventions.ts';
import { ExistingRecords } from './existing-records.ts';
import { mentionsId } from './identity.ts';
import { inheritedHeaders } from './item-writes.ts';
import { DoesNotFit, extended, type Lab, lastResponse } from './lab.ts';
import { resultAt } from './layout.ts';
import { pagingCandidates } from './pagination.ts';

/** A server may answer both page 0 and page 1 with its first page. */
const TRIED_PAGES = 3;

export class SideEffects {
  /** Those of the latest comparison. */
  notes: readonly string[] = [];
  /** By resource, the fields whose changes the deletes of the check have undone. */
  readonly derived = new Map<string, string[]>();
  readonly #access: Access;
  readonly #watch = new RecordWatch();
  readonly #renewed: readonly string[] | 'all';

  /** `renewed` names the data that does not outlive the cluster; see `Renewal`. */
  constructor(access: Access, renewed: readonly string[] | 'all') {
    this.#access = access;
    this.#renewed = renewed;
  }

  /** Reads the records of a resource. The lab must serve no other purpose, because this changes its draft. */
  async watch(lab: Lab): Promise<void> {
    const { resources, given } = lab;
    const { request, headers } = lab.steps('create').at(-1) ?? {};
    if (namesParent(resources, given.list ?? [lab.name, request, headers])) return;
    // The watch compares later lists with this one, and reads them without views.
    lab.learn({ example: exampleWithoutParents(resources, given), views: {} });
    const existing = new ExistingRecords(lab);
    await existing.read();
    if (!existing.records?.length) return;
    const { steps, path, first } = existing.list!;
    const source: RecordSource = {
      resource: lab.name,
      example: lab.draft.example,
      list: steps,
      ...(first.records === undefined && { rowsPath: path }),
      idPath: given.views?.list?.[given.id ?? 'id'] || given.id,
      reads: readCandidates(lab).filter((each) => !namesParent(resources, each)),
      wholeLength: given.listLimit ?? 0,
      mayChange: acceptedFields(given),
    };
    const last = extended(steps, -1, resultAt(path)).at(-1)!;
    const mayHavePages = first.pages <= 1 && /^GET\s/.test(last.request ?? '');
    const pagings = mayHavePages ? pagingCandidates(lastResponse(first)!, last, 'id') : [];
    const sightings: (readonly unknown[])[] = [existing.records];
    // A list that changes its records must not reach those of the later pages.
    if (pagings.length > 0 && (await this.#watch.addIfListHarms(this.#access, source, sightings))) return;
    const identity = (row: unknown): string => existing.idOf(row) ?? JSON.stringify(row);
    for (const { query, ...paging } of pagings) {
      const list = steps.with(-1, { ...last, ...paging, query: { ...last.query, ...query } });
      const { rowsPath: _, ...paged } = { ...source, list };
      const { rows = [] } = (await readList(this.#access, paged, TRIED_PAGES)) ?? {};
      sightings.push(rows);
      // A server that ignores the parameter repeats its first page, in which only a counter may differ.
      const ids = new Set(rows.map(identity));
      const hasFirstPage = existing.records.every((row) => ids.has(identity(row)));
      if (hasFirstPage && ids.size > existing.records.length)
        return this.#watch.add(this.#access, paged, sightings);
    }
    await this.#watch.add(this.#access, source, sightings);
  }

  /** Throws `DoesNotFit` if a record has changed. `writes` names what the check has just sent. */
  async check(lab: Lab, writes: string, options: CompareOptions): Promise<void> {
    if (this.#renewed !== 'all') await this.#check(lab, writes, { ...options, derived: this.derived });
  }

  /** Throws `DoesNotFit` if `watch` has itself changed a record. */
  async checkReads(lab: Lab): Promise<void> {
    if (this.#watch.hasChangedByReading(lab.name))
      await this.check(lab, `reads of ${lab.name}`, { only: lab.name });
  }

  /** Like `check`, once the check has deleted its records. The derived fields must then be as they were. */
  checkCleanUp(lab: Lab): Promise<Comparison> {
    return this.#check(lab, 'its writes and its clean-up', {});
  }

  /** Whether deletes might undo all of the harm, and cannot add to it. */
  mayBeDerived({ sideEffect }: Misfit, labs: readonly Lab[]): boolean {
    const { harmed = [] } = (sideEffect ?? {}) as Partial<Comparison>;
    const changes = harmed.flatMap(({ resource, changes = [] }) =>
      changes.map((each) => ({ ...each, resource })),
    );
    const isOwnId = (value: unknown): boolean =>
      !Array.isArray(value) &&
      labs.some((lab) => [...lab.specimens].some(({ id }) => mentionsId(lab, value, id)));
    // A record of the check may have become the parent of the user's, and its delete may cascade.
    const mayBeReference = (field: string): boolean =>
      changes.every((each) => each.field !== field || isOwnId(each.after));
    return (
      harmed.every(({ mayBeDerived }) => mayBeDerived) &&
      changes.some(({ resource, field }) => !isAmong(field, this.derived.get(resource) ?? [])) &&
      ![...new Set(changes.map(({ field }) => field))].some(mayBeReference)
    );
  }

  /** Call this after the deletes that followed the misfit. Throws `DoesNotFit` unless they have undone it. */
  async learnDerived(lab: Lab, misfit: Misfit): Promise<void> {
    const { harmed: remaining } = await this.checkCleanUp(lab);
    let isLearned = false;
    for (const { resource, changes } of (misfit.sideEffect as Comparison).harmed) {
      const left = remaining.flatMap((each) => (each.resource === resource && each.changes) || []);
      const known = this.derived.get(resource) ?? [];
      const excluded = [...known, ...left.map(({ field }) => field)];
      const added = changes!.map(({ field }) => field).filter((field) => !isAmong(field, excluded));
      if (added.length > 0) this.derived.set(resource, [...known, ...added]);
      isLearned ||= added.length > 0;
    }
    if (!isLearned) throw new DoesNotFit(misfit);
  }

  async #check(lab: Lab, writes: string, options: CompareOptions): Promise<Comparison> {
    const isSimulated = this.#renewed === 'all';
    const comparison = await this.#watch.compare(this.#access, options);
    const harmed = isSimulated ? [] : withoutRenewed(comparison.harmed, this.#renewed);
    const changes = changesText(comparison.harmed.map(({ record }) => record));
    const harmless = `the check has changed data that each start recreates: ${changes}`;
    this.notes = [...(isSimulated ? [] : comparison.notes), ...(changes === '' ? [] : [harmless])];
    if (harmed.length === 0) return comparison;
    const headline = `existing records have changed after ${writes}, so the check stopped:`;
    const { misfit } = lab.misfit('create', [], `${headline}\n${harmReport(harmed)}`);
    throw new DoesNotFit({ ...misfit, mayHaveOverwritten: true, sideEffect: { ...comparison, harmed } });
  }

  /** The report of an overwrite names one record, and the same creates may have changed others. */
  async withOtherHarm(overwrite: Misfit): Promise<Misfit> {
    if (overwrite.sideEffect !== undefined) return overwrite;
    const { harmed } = await this.#watch.compare(this.#access, { derived: this.derived });
    if (harmed.length <= 1 && harmed.every(({ resource }) => resource === overwrite.resource))
      return overwrite;
    return { ...overwrite, problem: [overwrite.problem, ...harmed.map(({ text }) => text)].join('\n') };
  }
}

function readCandidates(lab: Lab): Step[][] {
  const collection = collectionPath(lab);
  if (lab.given.read) return [lab.steps('read')];
  if (lab.given.read === false || collection === undefined) return [];
  const headers = inheritedHeaders(lab.steps('create')[0] ?? {});
  const paths = new Set(itemPaths(parseCollection(collection)));
  return [...paths].map((path) => [{ request: `GET ${path}`, ...(headers && { headers }) }]);
}
