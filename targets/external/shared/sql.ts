/** Workloads in the SQL that PostgreSQL and MariaDB share. */
import {
  type AsyncClient,
  type Completion,
  type Invocation,
  type Sql,
  transact,
} from '../../../src/index.ts';

export { SQL_ERRORS as ERRORS, type Sql } from '../../../src/index.ts';

export const ACCOUNTS = Array.from({ length: 8 }, (_, account) => account);
const BALANCE = 10;

/** Idempotent, because setup is retried. */
export const TABLES: readonly string[] = [
  'CREATE TABLE IF NOT EXISTS lists (id INT PRIMARY KEY, elements TEXT NOT NULL)',
  'CREATE TABLE IF NOT EXISTS accounts (id INT PRIMARY KEY, balance INT NOT NULL)',
  'CREATE TABLE IF NOT EXISTS sets (id INT NOT NULL, element INT NOT NULL, PRIMARY KEY (id, element))',
];

export async function createTables(sql: Sql): Promise<void> {
  for (const table of TABLES) await sql.run(table);
  const { rows } = await sql.run('SELECT id FROM accounts');
  for (const account of ACCOUNTS.filter((each) => !rows.some(({ id }) => id === each)))
    await sql.run('INSERT INTO accounts VALUES (?, ?)', [account, BALANCE]);
}

/** The workload aborts the transaction, for example on an overdraft. */
class Aborted extends Error {}

type Work = (sql: Sql, op: Invocation) => Promise<unknown>;

export class SqlClient implements AsyncClient {
  readonly #sql: Sql;
  readonly #work: Work;

  constructor(sql: Sql, work: Work) {
    this.#sql = sql;
    this.#work = work;
  }

  invoke(op: Invocation): Promise<Completion> {
    return transact(this.#sql, async () => {
      try {
        return { type: 'ok', value: await this.#work(this.#sql, op) };
      } catch (error) {
        if (error instanceof Aborted) return { type: 'fail', error: 'precondition-failed' };
        throw error;
      }
    });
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

interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/** A transfer is a read-modify-write of two balances, which exposes lost updates. */
async function bank(sql: Sql, { f, value }: Invocation): Promise<unknown> {
  if (f === 'read') {
    const { rows } = await sql.run('SELECT id, balance FROM accounts');
    return Object.fromEntries(rows.map(({ id, balance }) => [id, balance]));
  }
  const { from, to, amount } = value as Transfer;
  const balanceOf = async (account: number) => {
    const { rows } = await sql.run('SELECT balance FROM accounts WHERE id = ?', [account]);
    return Number(rows[0]!.balance);
  };
  const rest = (await balanceOf(from)) - amount;
  if (rest < 0) throw new Aborted();
  const sum = (await balanceOf(to)) + amount;
  await sql.run('UPDATE accounts SET balance = ? WHERE id = ?', [rest, from]);
  await sql.run('UPDATE accounts SET balance = ? WHERE id = ?', [sum, to]);
  return value;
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

export const WORK = { append, bank, set } satisfies Readonly<Record<string, Work>>;
