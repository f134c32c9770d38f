/** An in-memory application with two collections, in which a write to one may change the user's records. */
import type { MockRequest, MockResponse } from './mock-api.ts';

type Row = Record<string, unknown>;

const EFFECTS = {
  flag: () => ({ isMain: false }),
  bit: () => ({ locked: 1 }),
  status: () => ({ status: 300 }),
  extension: () => ({ validUntil: '2050-01-01T00:00:00Z' }),
  hook: () => ({ hook: '/call?account=bob' }),
  grant: () => ({ roles: ['reader', 'admin'] }),
  ended: () => ({ endedAt: '2031-01-01T00:00:00Z' }),
  expiry: () => ({ validUntil: '2020-01-01T00:00:00Z' }),
  stock: (row: Row) => ({ stock: Number(row.stock) - 1 }),
  text: () => ({ label: 'changed' }),
  copy: (_: Row, written: Row) => ({ city: written.label }),
  /** Only a read shows this field. */
  detail: () => ({ body: '' }),
} as const;

export const SIDE_EFFECT_STYLES = {
  effect: ['none', 'purge', ...(Object.keys(EFFECTS) as (keyof typeof EFFECTS)[])],
  trigger: ['POST', 'PATCH', 'DELETE'],
  writer: ['/cards', '/decks'],
  victim: ['/cards', '/decks'],
  /** The number of writes that have no effect yet. */
  delay: [0, 1],
  list: ['whole', 'pages', 'newest-first', 'cut'],
  isWrapped: [false, true],
  isRestless: [false, true],
  userRecords: [1, 2, 4],
} as const;

export type SideEffectStyle = {
  readonly [Name in keyof typeof SIDE_EFFECT_STYLES]: (typeof SIDE_EFFECT_STYLES)[Name][number];
};

const PAGE_SIZE = 3;
const CUT_LENGTH = 6;

export class SideEffectApi {
  /** The id of the harmed record, and the earlier values of what has changed in it. */
  harm: { readonly id: unknown; readonly values: Row } | undefined;
  /** The number of writes since the harm. */
  laterWrites = 0;
  readonly #style: SideEffectStyle;
  readonly #tables = new Map<string, Row[]>();
  #triggers = 0;
  #serial = 0;
  #requests = 0;

  constructor(changes: Partial<SideEffectStyle> = {}) {
    const defaults = Object.entries(SIDE_EFFECT_STYLES).map(([name, [first]]) => [name, first]);
    this.#style = { ...Object.fromEntries(defaults), ...changes };
    for (const path of SIDE_EFFECT_STYLES.writer) {
      const rows = Array.from({ length: this.#style.userRecords }, (_, i) => this.#row(`private ${i}`));
      this.#tables.set(path, rows);
    }
  }

  readonly respond = ({ method, url, body }: MockRequest): MockResponse => {
    const [, path = '', id] = /^(\/\w+)(?:\/(\d+))?$/.exec(url.pathname) ?? [];
    const rows = this.#tables.get(path);
    this.#requests++;
    if (rows === undefined) return [404, { error: 'not found' }];
    if (id === undefined && method === 'GET') return this.#list(rows, url);
    if (id === undefined && method === 'POST') rows.push(this.#row((body as Row).label));
    const row = id === undefined ? rows.at(-1) : rows.find((each) => each.id === Number(id));
    if (row === undefined) return [404, { error: 'not found' }];
    if (method === 'GET') row.views = Number(row.views) + 1;
    if (method === 'PATCH') Object.assign(row, body);
    if (method === 'DELETE') rows.splice(rows.indexOf(row), 1);
    if (method !== 'GET') this.#afterWrite(method, path, row);
    return [200, this.#wrapped({ ...this.#shown(row, rows), body: row.body })];
  };

  #row(label: unknown): Row {
    const states = { isMain: true, locked: 0, endedAt: null, validUntil: '2040-01-01T00:00:00Z' };
    const settings = { status: 1, hook: '/call?account=ann', roles: ['reader'] };
    return {
      id: ++this.#serial,
      label,
      ...states,
      ...settings,
      stock: 500,
      city: 'Oslo',
      body: 'long',
      views: 0,
    };
  }

  #afterWrite(method: string, path: string, written: Row): void {
    const { effect, trigger, writer, victim, delay, userRecords, list } = this.#style;
    if (this.harm !== undefined) return void this.laterWrites++;
    if (effect === 'none' || method !== trigger || path !== writer || this.#triggers++ < delay) return;
    const rows = this.#tables.get(victim)!;
    // This record is the last that the list shows.
    const row = rows[list === 'whole' || list === 'pages' ? userRecords - 1 : 0]!;
    const changes: Row = effect === 'purge' ? { label: undefined } : EFFECTS[effect](row, written);
    const values = Object.fromEntries(Object.keys(changes).map((name) => [name, row[name]]));
    this.harm = { id: row.id, values };
    if (effect === 'purge') rows.splice(rows.indexOf(row), 1);
    else Object.assign(row, changes);
  }

  /** Some restless fields move with each request, and the others follow from the test's records. */
  #shown(row: Row, rows: readonly Row[]): Row {
    const { body: _body, views, ...stored } = row;
    if (!this.#style.isRestless) return stored;
    // The search for the pages of a cut list ends only at a page that repeats the first.
    const clock = this.#style.list === 'cut' ? 0 : this.#requests;
    return {
      ...stored,
      views,
      nonce: `n${clock}`,
      seenAt: new Date(1.9e12 + clock * 1000).toISOString(),
      position: rows.length - 1 - rows.indexOf(row),
      siblings: rows.map(({ id }) => id),
    };
  }

  #wrapped(data: unknown): unknown {
    return this.#style.isWrapped ? { ok: true, data } : data;
  }

  #list(rows: readonly Row[], url: URL): MockResponse {
    const { list } = this.#style;
    const start = (Number(url.searchParams.get('page') || 1) - 1) * PAGE_SIZE;
    const ordered = list === 'whole' || list === 'pages' ? rows : rows.toReversed();
    const range = { whole: [], cut: [0, CUT_LENGTH] }[list as string] ?? [start, start + PAGE_SIZE];
    return [200, this.#wrapped(ordered.slice(...range).map((row) => this.#shown(row, rows)))];
  }
}
