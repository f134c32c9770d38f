/**
 * Learns how to get all of a list. It makes the list longer than a page, with a small page size if the server
 * has one and with more records otherwise, and looks for a way to page that returns every record. Pages that
 * advance but omit records are kept too, because the omission is a bug for the run to find.
 */
import type { Response, Step } from '../../protocol.ts';
import { resultOf, Unexpected } from '../../result.ts';
import { placeholdersIn } from '../../template.ts';
import { nowMs } from '../../timers.ts';
import type { ResourceAttempt } from '../resource.ts';
import { CURSORS, OFFSETS, PAGE_SIZES } from './conventions.ts';
import { dotted, type Leaf, leavesIn, ranked } from './json-search.ts';
import { type Facts, type Lab, lastResponse, type Specimen } from './lab.ts';

/** Each length exceeds a common page size. */
const LENGTHS = [5, 12, 22, 32, 52, 102];
/** A slow server gets only this many records once the time for growing its list is over. */
const LENGTH_MIN = 32;
const GROWTH_MS_MAX = 5000;
const LARGE_SIZES = [1000, 100, 50];
const POINTERS_MAX = 4;
const PAGES_SHOWN_MAX = 4;
/** With this many records beyond the first page, later pages have some even if they skip a few. */
const EXTRA_RECORDS = 10;

export interface Paging {
  readonly steps: readonly Step[];
  readonly facts?: Facts;
}

/** What a list returned. A list that ended because more pages follow has the records of its first page. */
interface Listing {
  readonly attempt: ResourceAttempt;
  readonly ids: ReadonlySet<string>;
  readonly hasOurs: boolean;
}

export class PageSearch {
  readonly #lab: Lab;
  readonly #steps: readonly Step[];
  /** The records that a complete list must have. */
  readonly #specimens: Specimen[];
  readonly #isPaged: boolean;

  constructor(lab: Lab, steps: readonly Step[], specimens: Specimen[]) {
    this.#lab = lab;
    this.#steps = steps;
    this.#specimens = specimens;
    this.#isPaged =
      steps.some(({ next, nextLink }) => (next ?? nextLink) !== undefined) ||
      placeholdersIn(steps).some(({ name }) => name === 'page' || name === 'offset');
  }

  /** Undefined if the list does not show our records. */
  async run(skipsPages: boolean): Promise<Paging | undefined> {
    const lab = this.#lab;
    const steps = this.#steps;
    const deadlineMs = nowMs() + GROWTH_MS_MAX;
    let listing = await this.#listing(steps);
    // Without a read, the later experiments need the whole list.
    if (skipsPages && lab.draft.read && this.#isComplete(listing)) return { steps };
    for (const length of LENGTHS) {
      await this.#create(length - listing.ids.size);
      listing = await this.#listing(steps);
      const sized = length === LENGTHS[0] && (await this.#withPageSize(listing));
      if (sized) return { steps: sized };
      const paged = !this.#isComplete(listing) && (await this.#paged(steps, listing));
      if (paged) return { steps: paged };
      if (!this.#isComplete(listing)) listing = await this.#settled(steps);
      if (!this.#isComplete(listing)) return this.#incomplete(listing);
      const isUnlimited = steps.every(({ sql }) => sql !== undefined && !/\b(limit|fetch)\b/i.test(sql));
      if (isUnlimited || lab.given.listLimit !== undefined || (listing.attempt.pages ?? 0) > 1)
        return { steps };
      if (!listing.hasOurs) return undefined;
      const expectsPages = leavesIn(lastResponse(listing.attempt)?.body).some(isPagingField);
      if (length >= LENGTH_MIN && nowMs() >= deadlineMs && !expectsPages) break;
    }
    if (this.#isPaged) return { steps };
    return { steps, facts: { listLimit: listing.ids.size } };
  }

  async #create(count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      const specimen = await this.#lab.tryCreate(this.#lab.newMarks());
      if (specimen.creation.completion.type === 'ok') this.#specimens.push(specimen);
    }
  }

  async #listing(steps: readonly Step[]): Promise<Listing> {
    const lab = this.#lab;
    const attempt = await lab.query('list', undefined, { list: steps });
    const { resource } = lab;
    const records =
      attempt.records ?? firstPage(steps.at(-1)!, attempt).map((each) => resource.viewed('list', each));
    const identified = records.filter((record) => resource.idOf(record) !== undefined);
    const ids = new Set(identified.map((record) => String(resource.idOf(record))));
    return { attempt, ids, hasOurs: identified.some((record) => lab.hasOurMark(record)) };
  }

  #settled(steps: readonly Step[]): Promise<Listing> {
    return this.#lab.eventually(
      'list',
      () => this.#listing(steps),
      (listing) => this.#isComplete(listing),
    );
  }

  #isComplete({ attempt, ids }: Listing): boolean {
    return attempt.completion.type === 'ok' && this.#specimens.every(({ id }) => ids.has(String(id)));
  }

  /** Tells a list that is cut at a length from one that loses records, which is for the run to report. */
  async #incomplete(listing: Listing): Promise<Paging | undefined> {
    const lab = this.#lab;
    const steps = this.#steps;
    // The first search may have run before a lagging list had the new records.
    const paged = (await this.#withPageSize(listing)) ?? (await this.#paged(steps, listing));
    if (paged !== undefined) return { steps: paged };
    if (listing.attempt.completion.type !== 'ok' || !listing.hasOurs) return this.#advancing(listing);
    await this.#create(3);
    const settled = await this.#settled(steps);
    const { ids, attempt } = settled;
    if (ids.size > listing.ids.size) return { steps: await this.#omitting(steps, settled) };
    const advancing = await this.#advancing(settled);
    if (advancing !== undefined) return advancing;
    if (this.#isPaged || (lab.given.listLimit ?? 0) > ids.size) {
      const advice = this.#isPaged ? 'check how it requests the next page' : 'lower "listLimit"';
      throw lab.misfit('list', [attempt], `it ends after ${ids.size} records, but there are more; ${advice}`);
    }
    lab.note(
      `the list stays at ${ids.size} records, so it is cut or stale, and is checked less; ` +
        'describe its pages in "list" with "next", "nextLink", {page} or {offset}',
    );
    return { steps, facts: { listLimit: lab.given.listLimit ?? ids.size } };
  }

  /** Reports the first of our records that the list lacks, and returns the steps. */
  async #omitting(steps: readonly Step[], { attempt, ids }: Listing): Promise<readonly Step[]> {
    const lab = this.#lab;
    const missing = this.#specimens.find(({ id }) => !ids.has(String(id)));
    if (missing === undefined || attempt.completion.type !== 'ok') return steps;
    const read = lab.draft.read ? await lab.read(missing) : undefined;
    const problem = `a list lacked the record with the id ${missing.id}, whose create was acknowledged`;
    const pages = { ...attempt, exchanges: attempt.exchanges.slice(-PAGES_SHOWN_MAX) };
    if (read?.record === null) lab.anomalies.addLostCreate(missing, read);
    else lab.anomalies.addUnlessLagging('list', 'list-disagrees', problem, [missing.creation, pages]);
    return steps;
  }

  /**
   * The first way to page that reaches later records, although it omits some. A guessed parameter may mean
   * something else to the server, so it must reach at least half of our records beyond the first page.
   */
  async #advancing(firstPage: Listing): Promise<Paging | undefined> {
    if (this.#candidates(this.#steps, firstPage).length === 0) return undefined;
    await this.#create(EXTRA_RECORDS);
    const page = await this.#listing(this.#steps);
    const beyond = this.#specimens.filter(({ id }) => !page.ids.has(String(id)));
    for (const candidate of this.#candidates(this.#steps, page)) {
      const all = await this.#listing(candidate);
      if (!advances(page, all) || !all.hasOurs) continue;
      const reached = beyond.filter(({ id }) => all.ids.has(String(id)));
      if (!followsLinks(candidate) && 2 * reached.length < beyond.length) continue;
      // A server may serve only so many pages, and the list then does not grow.
      await this.#create(3);
      const longer = await this.#settled(candidate);
      if (longer.ids.size > all.ids.size) return { steps: await this.#omitting(candidate, longer) };
    }
    return undefined;
  }

  /** Learns the paging on small pages, and then asks for large ones, since one page is a better snapshot. */
  async #withPageSize(whole: Listing): Promise<Step[] | undefined> {
    if (whole.ids.size < 3) return undefined;
    const size = Math.floor(whole.ids.size / 2);
    if (this.#lab.given.list) return (await this.#worksWithPageSize(size)) ? [...this.#steps] : undefined;
    for await (const { name, small, page } of this.#smallPages(size, whole)) {
      const paged = await this.#paged(small, page, name);
      if (paged === undefined) continue;
      // The record that small pages omit need not be one of ours.
      const { ids } = await this.#listing(paged);
      if (![...whole.ids].every((id) => ids.has(id))) continue;
      for (const large of [...LARGE_SIZES, whole.ids.size]) {
        const steps = withFields(paged, { query: { [name]: large } });
        if (this.#isComplete(await this.#listing(steps))) return steps;
      }
    }
    return undefined;
  }

  /** The first page for each parameter that sets its size. Some servers need the page's number as well. */
  async *#smallPages(
    size: number,
    whole: Listing,
  ): AsyncGenerator<{ name: string; small: Step[]; page: Listing }> {
    const names = Object.keys(PAGE_SIZES);
    const allSizes = Object.fromEntries(names.map((name) => [name, size]));
    for (const number of [{}, { page: 1 }] as Record<string, number>[]) {
      // One request with all the parameters shows whether the server ignores every one of them.
      const { ids } = await this.#listing(withFields(this.#steps, { query: { ...allSizes, ...number } }));
      if (ids.size === whole.ids.size) continue;
      for (const name of names) {
        const small = withFields(this.#steps, { query: { [name]: size, ...number } });
        const page = await this.#listing(small);
        if (page.ids.size === size) yield { name, small, page };
      }
    }
  }

  /** Verifies the user's own paging on small pages, which saves filling a large one. */
  async #worksWithPageSize(size: number): Promise<boolean> {
    const name = Object.keys(this.#steps.at(-1)!.query ?? {}).find((each) => Object.hasOwn(PAGE_SIZES, each));
    if (name === undefined || !this.#isPaged) return false;
    const all = await this.#listing(withFields(this.#steps, { query: { [name]: size } }));
    return this.#isComplete(all) && (all.attempt.pages ?? 0) > 1;
  }

  async #paged(
    steps: readonly Step[],
    page: Listing,
    sizeName?: string,
  ): Promise<readonly Step[] | undefined> {
    let omittingLink: Step[] | undefined;
    for (const candidate of this.#candidates(steps, page, sizeName)) {
      const all = await this.#listing(candidate);
      if (!advances(page, all)) continue;
      if (!this.#isComplete(all)) {
        if (followsLinks(candidate)) omittingLink ??= candidate;
        continue;
      }
      if (omittingLink === undefined) return candidate;
      // The application's clients follow its links, so a parameter that works must not hide a bug in them.
      const linked = await this.#listing(omittingLink);
      if (this.#isComplete(linked)) return omittingLink;
      // A link may only have dropped the page size that the check has guessed.
      return sizeName === undefined ? this.#omitting(omittingLink, linked) : undefined;
    }
    return undefined;
  }

  #candidates(steps: readonly Step[], page: Listing, sizeName?: string): Step[][] {
    const response = lastResponse(page.attempt);
    const last = steps.at(-1)!;
    if (this.#isPaged || !response?.isSuccess || !/^GET\s/.test(last.request ?? '')) return [];
    const { id, views } = this.#lab.draft;
    const candidates = pagingCandidates(response, last, views?.list?.[id!] || id!, sizeName);
    return candidates.map((fields) => withFields(steps, fields));
  }
}

/** Without the first page, a candidate could skip page 0, if that page has only the user's records. */
function advances(firstPage: Listing, all: Listing): boolean {
  const hasFirstPage = [...firstPage.ids].every((id) => all.ids.has(id));
  return all.attempt.completion.type === 'ok' && hasFirstPage && (all.attempt.pages ?? 0) > 1;
}

function followsLinks(steps: readonly Step[]): boolean {
  return steps.at(-1)!.nextLink !== undefined;
}

function isPagingField({ path }: Leaf): boolean {
  return path.every((name) => typeof name === 'string') && /next|page|cursor/i.test(dotted(path));
}

function firstPage(step: Step, attempt: ResourceAttempt): readonly unknown[] {
  if (!attempt.unexpected?.isPartial) return [];
  try {
    return resultOf('records', step, lastResponse(attempt)!, () => undefined) as unknown[];
  } catch (error) {
    if (error instanceof Unexpected) return [];
    throw error;
  }
}

function withFields(steps: readonly Step[], fields: Step): Step[] {
  const last = steps.at(-1)!;
  const query = fields.query && { query: { ...last.query, ...fields.query } };
  return steps.with(-1, { ...last, ...fields, ...query });
}

export function pagingCandidates({ body, headers }: Response, list: Step, id: string, sizeName = ''): Step[] {
  const outside = leavesIn(body, { allowsDots: true }).filter(
    ({ path, value }) => value && path.every((n) => typeof n === 'string'),
  );
  const pointers = [
    ...outside.map(({ path, value }) => ({ path: dotted(path), value })),
    ...Object.entries(headers ?? {}).map(([name, value]) => ({ path: `header:${name}`, value })),
  ].filter(({ path }) => /next|cursor|token|after|bookmark|continu|offset/i.test(path));
  const likely = ranked(pointers, ({ path }) => Number(!/next/i.test(path))).slice(0, POINTERS_MAX);
  const links = likely.filter(({ value }) => /^(https?:\/\/|[/?])/.test(String(value)));
  const cursors = likely.filter((each) => !links.includes(each) && each.value !== true);
  const lastId = dotted([list.result ?? [], -1, id].flat());
  const { page = 'page', offset = 'offset' } = PAGE_SIZES[sizeName] ?? {};
  const byCursor = (next: string, names: readonly string[]): Step[] =>
    [...new Set(names)].map((name) => ({ query: { [name]: '{next}' }, next }));
  return [
    ...(headers?.link === undefined ? [] : [{ nextLink: 'header:link' }]),
    ...links.map(({ path }) => ({ nextLink: path })),
    ...[...new Set([page, 'page'])].flatMap((name) => [
      { query: { [name]: '{page}' } },
      { query: { [name]: '{page}' }, firstPage: 0 },
    ]),
    ...[...new Set([offset, ...OFFSETS])].map((name) => ({ query: { [name]: '{offset}' } })),
    ...cursors.flatMap(({ path }) => byCursor(path, [...CURSORS, path.split(/[.:]/).at(-1)!, 'from'])),
    ...byCursor(lastId, CURSORS),
  ];
}
