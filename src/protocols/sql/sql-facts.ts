/** What a text of one or more SQL statements reads and writes. An unknown statement may write. */
import { type Access, combinedAccess, type Facts, NO_ACCESS, UNKNOWN_WRITE } from '../facts.ts';
import { cachedByText } from '../text-cache.ts';
import { queryAccess, type SqlStatement } from './query.ts';
import { sessionName } from './session-names.ts';
import { type SqlDialect, sqlTokens, type Token, vocabulary, withoutValues } from './tokens.ts';

export interface SqlFacts extends Facts, SqlStatement {
  readonly statements: readonly SqlStatement[];
  readonly tokens: readonly Token[];
}

const NAME_CHARACTERS_MAX = 90;
const QUERIES = new Set('( SELECT WITH VALUES TABLE INSERT REPLACE UPDATE DELETE MERGE TRUNCATE'.split(' '));
/** These concern the session, its locks or its cursors. */
const WITHOUT_DATA = new Set(
  'SHOW RESET USE DISCARD DESCRIBE LISTEN UNLISTEN SAVEPOINT RELEASE LOCK UNLOCK DEALLOCATE MOVE CLOSE'.split(
    ' ',
  ),
);

const CACHES = {
  postgres: cachedByText((sql) => uncachedFacts(sql, 'postgres')),
  mysql: cachedByText((sql) => uncachedFacts(sql, 'mysql')),
};

export function sqlFacts(sql: string, dialect: SqlDialect): SqlFacts {
  return CACHES[dialect](sql);
}

function uncachedFacts(sql: string, dialect: SqlDialect): SqlFacts {
  const tokens = sqlTokens(sql, dialect);
  const split = splitStatements(tokens);
  const statements = split.map((each): SqlStatement => {
    const access = statementAccess(each, dialect);
    const isUnreadable = each.some(({ type }) => type === 'unreadable');
    const mayHideWrite = isUnreadable && (access.kind === 'read' || access.kind === 'other');
    const result: SqlStatement = mayHideWrite ? { ...UNKNOWN_WRITE, reads: access.reads } : access;
    if (result.kind !== 'write') return result;
    return { ...result, writeName: shortened(result.writeName ?? withoutValues(each).split('(', 1)[0]!) };
  });
  const names = new Set(split.map(sessionName));
  const unnamed = tokens.map(
    (each): Token => (names.has(each) ? { ...each, type: 'parameter', key: '' } : each),
  );
  return { ...combinedAccess(statements), name: shortened(withoutValues(unnamed)), statements, tokens };
}

function shortened(name: string): string {
  return name.slice(0, NAME_CHARACTERS_MAX).trim();
}

/** The body of a routine has semicolons of its own, so the rest of the text counts as part of it. */
function splitStatements(tokens: readonly Token[]): Token[][] {
  const statements: Token[][] = [[]];
  let isInBody = false;
  for (const token of tokens) {
    const current = statements.at(-1)!;
    const verb = current[0]?.key;
    isInBody ||= (verb === 'CREATE' && token.key === 'BEGIN') || (verb === 'BEGIN' && token.key === 'ATOMIC');
    if (token.key === ';' && !isInBody) statements.push([]);
    else current.push(token);
  }
  return statements.filter((each) => each.length > 0);
}

function statementAccess(tokens: readonly Token[], dialect: SqlDialect): SqlStatement {
  const keys = tokens.map(({ key }) => key);
  const only = (kind: Access['kind']): Access => ({ ...NO_ACCESS, kind });
  const query = (): SqlStatement => queryAccess(tokens, vocabulary(dialect));
  switch (keys[0]) {
    case 'BEGIN':
      return keys.includes('ATOMIC') ? UNKNOWN_WRITE : only('begin');
    case 'START':
      return keys[1] === 'TRANSACTION' ? only('begin') : UNKNOWN_WRITE;
    case 'COMMIT':
    case 'END':
      return keys[1] === 'PREPARED' ? UNKNOWN_WRITE : only('commit');
    case 'ROLLBACK':
    case 'ABORT':
      return keys.includes('TO') ? NO_ACCESS : only('rollback');
    case 'PREPARE':
      return keys[1] === 'TRANSACTION' ? UNKNOWN_WRITE : NO_ACCESS;
    case 'EXPLAIN':
      return keys.includes('ANALYZE') || keys.includes('ANALYSE') ? UNKNOWN_WRITE : NO_ACCESS;
    case 'FETCH':
      return only('read');
    case 'SET':
      // MariaDB's `SET STATEMENT … FOR` runs any statement.
      return keys[1] === 'STATEMENT' || keys[1] === 'PASSWORD' ? UNKNOWN_WRITE : query();
    case 'COPY':
    case 'DECLARE':
      return query();
    default:
      if (QUERIES.has(keys[0]!)) return query();
      return WITHOUT_DATA.has(keys[0]!) ? NO_ACCESS : UNKNOWN_WRITE;
  }
}
