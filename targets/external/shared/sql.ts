/** Workloads in SQL, for a client that chooses its server for each operation, as no description can. */
import type { AsyncClient, Completion, Invocation, Sql } from '../../../src/index.ts';
import { transact } from '../../../src/server-sdk.ts';

export type { Sql } from '../../../src/index.ts';
export { SQL_ERRORS as ERRORS } from '../../../src/server-sdk.ts';

type Work = (sql: Sql, op: Invocation) => Promise<unknown>;

export class SqlClient implements AsyncClient {
  readonly #sql: Sql;
  readonly #work: Work;

  constructor(sql: Sql, work: Work) {
    this.#sql = sql;
    this.#work = work;
  }

  invoke(op: Invocation): Promise<Completion> {
    return transact(this.#sql, async () => ({ type: 'ok', value: await this.#work(this.#sql, op) }));
  }

  close(): void {
    this.#sql.close();
  }
}

type Micro = readonly [f: 'append' | 'r', key: number, value: number | null];

/** A list is stored as text, so that an append is one statement without a read. */
async function append(sql: Sql, { value }: Invocation): Promise<unknown> {
  const seen: unknown[] = [];
  for (const [f, key, element] of value as readonly Micro[]) {
    if (f === 'r') {
      const { rows } = await sql.run('SELECT elements FROM lists WHERE id = ?', [key]);
      const [row] = rows;
      seen.push([f, key, row === undefined ? null : String(row.elements).split(' ').map(Number)]);
      continue;
    }
    const { changed } = await sql.run("UPDATE lists SET elements = CONCAT(elements, ' ', ?) WHERE id = ?", [
      String(element),
      key,
    ]);
    if (changed === 0) await sql.run('INSERT INTO lists VALUES (?, ?)', [key, String(element)]);
    seen.push([f, key, element]);
  }
  return seen;
}

async function set(sql: Sql, { f, key, value }: Invocation): Promise<unknown> {
  if (f === 'read') {
    const { rows } = await sql.run('SELECT element FROM sets WHERE id = ?', [key]);
    return rows.map(({ element }) => element);
  }
  const { rows } = await sql.run('SELECT element FROM sets WHERE id = ? AND element = ?', [key, value]);
  if (rows.length === 0) await sql.run('INSERT INTO sets VALUES (?, ?)', [key, value]);
  return value;
}

export const WORK = { append, set } satisfies Readonly<Record<string, Work>>;
