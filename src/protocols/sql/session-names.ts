/**
 * A savepoint, a cursor and a prepared statement have a name that lasts no longer than the session, and that
 * drivers generate, as in `SAVEPOINT trx12`. The name of a step leaves it out, as it does a value.
 */
import { isIdentifier, type Token } from './tokens.ts';

const SAVEPOINT_VERBS = 'SAVEPOINT|RELEASE( SAVEPOINT)?|ROLLBACK( WORK| TRANSACTION)? TO( SAVEPOINT)?';
/** `EXECUTE` keeps its name, which alone says what the statement runs. */
const STATEMENT_VERBS = 'PREPARE|DEALLOCATE( PREPARE)?|DROP PREPARE';
const BEFORE_NAME = new RegExp(`^(${SAVEPOINT_VERBS}|${STATEMENT_VERBS}|DECLARE|CLOSE)(?= )`);
const LEADING_WORDS_MAX = 5;
/** These keywords take the place of a name, as in `CLOSE ALL` and `PREPARE TRANSACTION`. */
const NOT_NAMES: readonly string[] = ['ALL', 'TRANSACTION'];

/** Undefined unless the statement has such a name. */
export function sessionName(statement: readonly Token[]): Token | undefined {
  const token = statement[nameIndex(statement)];
  return isIdentifier(token) && !NOT_NAMES.includes(token!.key) ? token : undefined;
}

function nameIndex(statement: readonly Token[]): number {
  const leading = statement.slice(0, LEADING_WORDS_MAX).map(({ key }) => key);
  // A direction and a count may precede the cursor.
  if (leading[0] === 'FETCH' || leading[0] === 'MOVE') return statement.length - 1;
  const before = BEFORE_NAME.exec(leading.join(' '))?.[0];
  if (before !== undefined) return before.split(' ').length;
  return statement.findIndex((_, i) => statement[i - 2]?.key === 'CURRENT' && statement[i - 1]?.key === 'OF');
}
