/** An in-memory application with records of the user, whose POST may create a record or replace one. */
import type { MockRequest, MockResponse } from './mock-api.ts';

type Row = Record<string, unknown>;

export const KEYED_STYLES = {
  /** What a POST does with a record of the same key. For `single` and `per-user`, any record has that key. */
  onConflict: ['insert', 'reject', 'merge', 'replace', 'return', 'single', 'per-user'],
  /** Only `text` and `hidden` accept and keep a mark, and no response shows `hidden`. */
  key: ['enum', 'date', 'integer', 'text', 'hidden', 'cut'],
  isKeyTaken: [true, false],
  id: ['id', 'ref', 'key'],
  created: ['record', 'id', 'location', 'nothing'],
  status: [200, 201],
  list: ['whole', 'none', 'pages', 'ids'],
  hasRead: [true, false],
  isWrapped: [false, true],
  /** The number of further fields that reject a mark. */
  choices: [0, 1, 2],
  userRecords: [1, 2, 7, 0],
  names: [
    ['/rates', 'currency', 'note'],
    ['/v2/shifts', 'slot', 'worker'],
  ],
} as const;

export type KeyedStyle = {
  readonly [Name in keyof typeof KEYED_STYLES]: (typeof KEYED_STYLES)[Name][number];
};

const PAGE_SIZE = 3;
const CHOICES = ['kind', 'level'];

export class KeyedApi {
  readonly path: string;
  readonly example: Row;
  /** The records of the user as they were at the start. */
  readonly originals: readonly Row[];
  /** The records of the user that a DELETE has reached. */
  readonly deleted: Row[] = [];
  acceptedPosts = 0;
  readonly #style: KeyedStyle;
  readonly #keyName: string;
  #rows: Row[] = [];
  #serial = 0;

  constructor(changes: Partial<KeyedStyle> = {}) {
    const defaults = Object.fromEntries(Object.entries(KEYED_STYLES).map(([name, [first]]) => [name, first]));
    const style = { ...defaults, ...changes } as KeyedStyle;
    const [path, keyName, textName] = style.names;
    const choices = Object.fromEntries(CHOICES.slice(0, style.choices).map((name) => [name, 'plain']));
    this.#style = style;
    this.#keyName = keyName;
    this.path = path;
    this.example = { [textName]: 'a', [keyName]: this.#key(0), ...choices };
    const count = /single|per-user/.test(style.onConflict) ? 1 : style.userRecords;
    // The record with the example's key comes last, so it may be on a later page.
    for (let i = count - 1; i >= 0; i--)
      this.#insert({
        [textName]: `private ${i}`,
        [keyName]: this.#key(i + Number(!style.isKeyTaken)),
        ...choices,
      });
    this.originals = structuredClone(this.#rows);
  }

  /** The records of the user that are gone or different, as they were at the start. */
  get harmed(): Row[] {
    const now = new Set(this.#rows.map((row) => JSON.stringify(row)));
    return this.originals.filter((row) => !now.has(JSON.stringify(row)));
  }

  idOf(row: Row): unknown {
    return this.#style.id === 'key' && this.#style.key !== 'hidden' ? row[this.#keyName] : row.serial;
  }

  respond({ method, url, body }: MockRequest): MockResponse {
    const { onConflict, hasRead } = this.#style;
    if (url.pathname === this.path && method === 'POST') return this.#create(body as Row);
    if (url.pathname === this.path && method === 'GET')
      return onConflict === 'single' ? [200, this.#wrapped(this.#shown(this.#rows[0]!))] : this.#list(url);
    const row = this.#rows.find((each) => url.pathname === `${this.path}/${this.idOf(each)}`);
    if (row === undefined || (method === 'GET' && !hasRead)) return [404, { error: 'not found' }];
    if (method === 'DELETE') {
      this.deleted.push(...this.originals.filter(({ serial }) => serial === row.serial));
      this.#rows = this.#rows.filter((each) => each !== row);
      return [204];
    }
    if (method === 'PATCH') Object.assign(row, body, { [this.#keyName]: row[this.#keyName] });
    return [200, this.#wrapped(this.#shown(row))];
  }

  #key(i: number): unknown {
    if (this.#style.key === 'date') return `2020-01-0${i + 1}`;
    return this.#style.key === 'integer' ? 40 + i : `K${'ABCDEFGH'[i]}`;
  }

  #insert(fields: Row): Row {
    this.#rows.push({ ...fields, serial: ++this.#serial });
    return this.#rows.at(-1)!;
  }

  #shown(row: Row): Row {
    const { serial, ...fields } = row;
    if (this.#style.key === 'hidden') delete fields[this.#keyName];
    return this.idOf(row) === serial ? { [this.#style.id]: serial, ...fields } : fields;
  }

  #wrapped(data: unknown): unknown {
    return this.#style.isWrapped ? { ok: true, data } : data;
  }

  #create(body: Row): MockResponse {
    const { onConflict, key, created, status } = this.#style;
    const sent = body[this.#keyName];
    const isKnown = Array.from({ length: 8 }, (_, i) => this.#key(i)).includes(sent);
    const isValid = sent !== undefined && (isKnown || /text|hidden|cut/.test(key));
    if (!isValid || CHOICES.some((name) => (body[name] ?? 'plain') !== 'plain'))
      return [422, { error: 'invalid' }];
    const fields = { ...body, [this.#keyName]: key === 'cut' ? String(sent).slice(0, 3) : sent };
    const isOnly = onConflict === 'single' || onConflict === 'per-user';
    let row = this.#rows.find((each) => isOnly || each[this.#keyName] === fields[this.#keyName]);
    if (row && (onConflict === 'reject' || (onConflict === 'insert' && this.idOf(row) !== row.serial)))
      return [409, { error: 'taken' }];
    this.acceptedPosts++;
    if (onConflict === 'replace') this.#rows = this.#rows.filter((each) => each !== row);
    if (row === undefined || onConflict === 'insert' || onConflict === 'replace') row = this.#insert(fields);
    else if (onConflict !== 'return') Object.assign(row, fields, { [this.#keyName]: row[this.#keyName] });
    if (created === 'location') return [status, undefined, { location: `${this.path}/${this.idOf(row)}` }];
    if (created === 'nothing') return [status];
    return [status, created === 'id' ? { inserted: this.idOf(row) } : this.#wrapped(this.#shown(row))];
  }

  #list(url: URL): MockResponse {
    const { list, id } = this.#style;
    if (list === 'none') return [405];
    const start = (Number(url.searchParams.get('page') || 1) - 1) * PAGE_SIZE;
    const rows = list === 'pages' ? this.#rows.slice(start, start + PAGE_SIZE) : this.#rows;
    return [
      200,
      this.#wrapped(rows.map((row) => (list === 'ids' ? { [id]: this.idOf(row) } : this.#shown(row)))),
    ];
  }
}
