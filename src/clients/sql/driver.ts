/** The steps of a description as SQL statements. Every placeholder is a parameter. */
import { BadInputError, messageOf } from '../../core/errors.ts';
import type { Completion } from '../../core/history/op.ts';
import { unknownName } from '../../core/nearest.ts';
import type { SqlDescription } from '../../target/client-description.ts';
import { hasExactNumber, jsonText } from '../exact-number.ts';
import type { Connection, Driver, Request, Response, Step } from '../protocol.ts';
import { fillText, parseTemplate, type Variables, valueFor } from '../template.ts';
import type { Sql, SqlResult } from './connection.ts';
import { connectMysql } from './mysql.ts';
import { connectPostgres } from './postgres.ts';
import { ISOLATION_LEVELS, isDataStatement, isPreparation } from './statement.ts';
import { isConflict, SQL_ERRORS, transact } from './transaction.ts';

/** A replica rejects a write with one of these before it attempts it. */
const READ_ONLY: readonly unknown[] = ['25006', 'ER_OPTION_PREVENTS_STATEMENT', 'ER_READ_ONLY_MODE'];

interface ServerError extends Error {
  readonly code?: string;
  readonly errno?: number;
  /** Only an error that MySQL has sent has it. */
  readonly sqlState?: string;
  /** Only an error that PostgreSQL has sent has it. */
  readonly severity?: string;
}

export function sqlDriver(dialect: 'postgres' | 'mysql', description: SqlDescription): Driver {
  return {
    async connect(address, variables) {
      const filled = (text: string | undefined) => text && fillText(text, variables);
      const level = filled(description.isolation)?.toLowerCase();
      if (level !== undefined && !ISOLATION_LEVELS.includes(level))
        throw new BadInputError('bad-description', unknownName('isolation level', level, ISOLATION_LEVELS));
      const full = { ...address, database: filled(description.database) ?? address.database, isExact: true };
      // A pooler such as PgBouncer does not keep a session's settings.
      if (dialect === 'postgres')
        return new SqlConnection(await connectPostgres(full), level && `BEGIN ISOLATION LEVEL ${level}`);
      const sql = await connectMysql(full);
      try {
        if (level !== undefined) await sql.run(`SET SESSION TRANSACTION ISOLATION LEVEL ${level}`);
      } catch (error) {
        sql.close();
        throw error;
      }
      return new SqlConnection(sql, level && 'BEGIN');
    },
  };
}

class SqlConnection implements Connection {
  readonly #sql: Sql;
  /** Set if even a single statement needs a transaction, for its isolation level. */
  readonly #begin: string | undefined;
  #isLastFailed = false;

  constructor(sql: Sql, begin: string | undefined) {
    this.#sql = sql;
    this.#begin = begin;
  }

  get isOpen(): boolean {
    return this.#sql.isOpen !== false;
  }

  request({ sql = '' }: Step, variables: Variables): Request {
    const { texts, placeholders } = parseTemplate(sql);
    const values = placeholders.map((each) => parameter(valueFor(each, variables)));
    return {
      text: texts.join('?').trim() + (values.length === 0 ? '' : ` with ${JSON.stringify(values)}`),
      // Even a SELECT can call a function that writes.
      isReadOnly: isPreparation(sql),
      send: async () => {
        const response = await this.#sql
          .run(texts, values)
          .then(successResponse, (error: ServerError) => errorResponse(error, isDataStatement(sql)));
        this.#isLastFailed = !response.isSuccess;
        return response;
      },
    };
  }

  async atomically(
    steps: readonly Step[],
    work: (isTransaction: boolean) => Promise<Completion>,
  ): Promise<Completion> {
    if (steps.length === 1 && this.#begin === undefined) return work(false);
    const canRollBack = steps.every(({ sql }) => isDataStatement(sql!));
    let done: Completion | undefined;
    // An error that means `ok`, such as a duplicate key, must also undo the statements before it.
    const attempt = async (): Promise<Completion> => {
      done = await work(canRollBack);
      return this.#isLastFailed ? { type: 'fail' } : done;
    };
    try {
      const completion = await transact(this.#sql, attempt, this.#begin);
      return done ?? completion;
    } catch (thrown) {
      const { code = '', cause = thrown } = thrown as ServerError;
      if (!canRollBack || !Object.hasOwn(SQL_ERRORS, code)) throw cause;
      return { type: 'fail', error: SQL_ERRORS[code]!, message: messageOf(cause) };
    }
  }

  close(): void {
    this.#sql.close();
  }
}

/** The libraries would write a long number as a JSON string, with its quotes. */
function parameter(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(parameter);
  return hasExactNumber(value) ? jsonText(value) : value;
}

function successResponse({ rows, changed }: SqlResult): Response {
  return {
    isSuccess: true,
    rows: rows.length || changed,
    body: rows,
    get text() {
      return rows.length > 0 ? JSON.stringify(rows) : `${changed} rows`;
    },
  };
}

/** Throws an error that the server has not sent. */
function errorResponse(error: ServerError, isAtomic: boolean): Response {
  const { code, errno, sqlState, severity, message } = error;
  if (sqlState === undefined && severity === undefined) throw error;
  const definite = isConflict(error) ? 'txn-conflict' : READ_ONLY.includes(code) ? 'not-leader' : undefined;
  return {
    isSuccess: false,
    errorCodes: [code, errno, sqlState].flatMap((each) => (each === undefined ? [] : String(each))),
    definite: isAtomic ? definite : undefined,
    body: null,
    text: `${code}: ${message}`,
  };
}
