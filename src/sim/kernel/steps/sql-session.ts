/** Names the SQL statements of one connection, and follows its transactions. */

/** A request without its values. */
export interface NamedRequest {
  readonly name: string;
  /** False if it only reads, or writes inside a transaction that has yet to commit. */
  readonly hasEffect: boolean;
}

const SQL_CHARACTERS_MAX = 1000;
const NAME_CHARACTERS_MAX = 90;
const COMMENT = /\/\*.*?\*\/|--[^\n]*/gs;
/** Strings, even if cut off, numbers and parameters. Reports are shared, so no value may remain. */
const VALUE = /'(?:[^'\\]|\\.|'')*(?:'|$)|\$(\w*)\$.*?(?:\$\1\$|$)|(?<!\w)[$-]?\d[\w.]*/gs;
/** Lists of any length are one step. */
const VALUE_LIST = /\?(?:\s*,\s*\?)+/g;
const WRITE =
  /(?<!FOR |KEY )\b(?:INSERT(?: IGNORE)? INTO|REPLACE INTO|MERGE INTO|UPDATE|DELETE FROM) [\w."`]+/i;
const BEGIN = /^(?:BEGIN|START TRANSACTION)\b/i;
const COMMIT = /(?:^|; ?)(?:COMMIT|END)\b/i;
const ROLLBACK = /^(?:ROLLBACK|ABORT)\b(?! TO)/i;

export class SqlSession {
  #isInTransaction = false;
  /** The latest write of the transaction, such as `UPDATE accounts`. */
  #write: string | undefined;

  /** The name of a `COMMIT` includes the transaction's last write, because each transaction has its own. */
  onStatement(sql: string): NamedRequest {
    const text = withoutValues(sql);
    const write = WRITE.exec(text)?.[0];
    const name = text.slice(0, NAME_CHARACTERS_MAX).trim();
    if (COMMIT.test(text)) {
      const earlier = write === undefined ? this.#write : undefined;
      this.#endTransaction();
      if (earlier !== undefined) return { name: `COMMIT after ${earlier}`, hasEffect: true };
      return { name, hasEffect: write !== undefined };
    }
    if (ROLLBACK.test(text)) this.#endTransaction();
    this.#isInTransaction ||= BEGIN.test(text);
    this.#write = write ?? this.#write;
    return { name, hasEffect: write !== undefined && !this.#isInTransaction };
  }

  #endTransaction(): void {
    this.#isInTransaction = false;
    this.#write = undefined;
  }
}

function withoutValues(sql: string): string {
  return sql
    .slice(0, SQL_CHARACTERS_MAX)
    .replace(VALUE, '?')
    .replace(COMMENT, ' ')
    .replace(VALUE_LIST, '?')
    .replace(/[^ -~]+| {2,}/g, ' ')
    .replace(/ {2,}/g, ' ')
    .trim();
}
