/** Finds the tables that a query reads and writes, also in its subqueries and common table expressions. */
import { type Access, UNKNOWN_WRITE } from '../facts.ts';
import { changeByAssignments } from './assignments.ts';
import { isIdentifier, isValue, normalized, type Token, type Vocabulary, withoutValues } from './tokens.ts';

export interface SqlStatement extends Access {
  /** The start of a write, such as `UPDATE accounts`. */
  readonly writeName?: string | undefined;
  /** The first condition of a WHERE clause, if that compares a column with a value. */
  readonly row?: { readonly column: string; readonly value: Token } | undefined;
}

/** A name such as `public.jobs`. */
export interface Path {
  readonly parts: readonly string[];
  /** The index of the token after the name. */
  readonly end: number;
}

/** The statement, or what one pair of parentheses encloses. */
interface Scope {
  /** False in the arguments of a function, where FROM names no table: `EXTRACT(day FROM t)`. */
  isQuery: boolean;
  isInTableList: boolean;
}

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));

const WRITES = words('INSERT REPLACE UPDATE DELETE MERGE TRUNCATE COPY');
const BEFORE_TARGET = words('LOW_PRIORITY HIGH_PRIORITY DELAYED QUICK IGNORE INTO FROM TABLE ONLY');
const AFTER_TABLES = words(
  'WHERE GROUP HAVING WINDOW ORDER LIMIT FOR SELECT VALUES SET UPDATE RETURNING INTO',
);
/** A parenthesis may follow these words, which the library's lists lack. */
const SYNTAX = words(
  'BY MATERIALIZED SETS ROLLUP CUBE VARYING OPERATOR COLUMNS DATE AGE TIMEZONE HASHTEXT ANY COPY',
);
/** After these, `name(…)` is a type, or an alias with its columns. */
const BEFORE_ALIAS = words(') AS :: ORDINALITY');
const WRITING_BUILT_INS = words(
  'NEXTVAL SETVAL PG_LOGICAL_EMIT_MESSAGE PG_LOGICAL_SLOT_GET_CHANGES PG_PROMOTE',
);
/** A database, a schema, a table and a column. */
const PATH_PARTS_MAX = 4;

export function queryAccess(tokens: readonly Token[], vocabulary: Vocabulary): SqlStatement {
  const has = (key: string): boolean => tokens.some((token) => token.key === key);
  const expressions = commonTableNames(tokens);
  const reads = tablesRead(tokens, vocabulary).filter((name) => !expressions.has(name));
  const row = firstEquality(tokens);
  const targets = writeTargets(tokens, vocabulary);
  const writes = [...new Set(targets.map(({ table }) => table.parts.join('.')))];
  if (targets[0] === undefined) {
    const mayWrite =
      (WRITES.has(tokens[0]!.key) && tokens[0]!.key !== 'COPY') ||
      tokens.some(({ key }, i) => key === 'INTO' && tokens[i + 1]?.key !== '@') ||
      tokens.some((token, i) => isWritingCall(tokens, i, vocabulary) && !expressions.has(normalized(token)));
    return mayWrite
      ? { ...UNKNOWN_WRITE, reads, row }
      : { kind: reads.length > 0 ? 'read' : 'other', reads, writes, row };
  }
  const { start, table } = targets[0];
  const verb = tokens[start]!.key;
  if (verb === 'COPY' && has('TO')) return { kind: 'read', reads: writes, writes: [] };
  let change = changeByAssignments(tokens.slice(start));
  if (verb === 'DELETE' || verb === 'TRUNCATE') change = has('RETURNING') ? 'takes' : 'removes';
  else if (verb === 'UPDATE' && has('SELECT') && has('RETURNING')) change = 'takes';
  else if (verb === 'REPLACE') change = 'replaces';
  change ??= has('INSERT') || verb === 'COPY' ? 'adds' : 'unknown';
  return {
    kind: 'write',
    reads,
    writes,
    change,
    row,
    writeName: withoutValues(tokens.slice(start, table.end)),
  };
}

export function pathAt(tokens: readonly Token[], start: number): Path | undefined {
  const parts: string[] = [];
  for (let i = start; isIdentifier(tokens[i]) && parts.length < PATH_PARTS_MAX; i += 2) {
    parts.push(normalized(tokens[i]!));
    if (tokens[i + 1]?.key !== '.') return { parts, end: i + 1 };
  }
  return undefined;
}

/** A write starts its statement or a common table expression, or follows the last of those. */
function writeTargets(tokens: readonly Token[], { keywords }: Vocabulary): { start: number; table: Path }[] {
  return tokens.flatMap(({ key }, start) => {
    if (!WRITES.has(key)) return [];
    const isNested = ['(', ')'].includes(tokens[start - 1]?.key ?? '') && key !== 'COPY';
    if (start > 0 && !(isNested && ['WITH', 'COPY', '('].includes(tokens[0]!.key))) return [];
    let next = start + 1;
    while (BEFORE_TARGET.has(tokens[next]?.key ?? '')) next++;
    const table = pathAt(tokens, next);
    return table === undefined || (isNested && keywords.has(tokens[next]!.key)) ? [] : { start, table };
  });
}

/** Finds each `name [(columns)] AS [[NOT] MATERIALIZED] (`. */
function commonTableNames(tokens: readonly Token[]): Set<string> {
  const names = new Set<string>();
  let opened = 0;
  tokens.forEach(({ key }, i) => {
    if (key === '(') opened = i;
    if (key !== 'AS' || !['(', 'NOT', 'MATERIALIZED'].includes(tokens[i + 1]?.key ?? '')) return;
    const at = (tokens[i - 1]?.key === ')' ? opened : i) - 1;
    if (['WITH', 'RECURSIVE', ','].includes(tokens[at - 1]?.key ?? '')) names.add(normalized(tokens[at]!));
  });
  return names;
}

function tablesRead(tokens: readonly Token[], { keywords }: Vocabulary): string[] {
  const tables = new Set<string>();
  const scopes: Scope[] = [{ isQuery: false, isInTableList: false }];
  let isTableNext = tokens[0]!.key === 'TABLE';
  for (const [i, { key }] of tokens.entries()) {
    if (key === 'ONLY' || key === 'TABLE' || tokens[i - 1]?.key === '.') continue;
    const table = isTableNext && !keywords.has(key) ? pathAt(tokens, i) : undefined;
    if (table !== undefined && tokens[table.end]?.key !== '(') tables.add(table.parts.join('.'));
    const scope = scopes.at(-1)!;
    const startsList =
      (key === 'FROM' && scope.isQuery && !['DISTINCT', 'DELETE'].includes(tokens[i - 1]!.key)) ||
      (key === 'USING' && scope.isQuery && tokens[i + 1]?.key !== '(');
    scope.isQuery ||= ['SELECT', 'UPDATE', 'DELETE', 'MERGE'].includes(key);
    scope.isInTableList = startsList || (scope.isInTableList && !AFTER_TABLES.has(key));
    if (key === '(' || key === '[') scopes.push({ isQuery: false, isInTableList: false });
    else isTableNext = startsList || key === 'JOIN' || (key === ',' && scope.isInTableList);
    if ((key === ')' || key === ']') && scopes.length > 1) scopes.pop();
  }
  return [...tables];
}

/** Any function may write unless it is built in. */
function isWritingCall(tokens: readonly Token[], i: number, vocabulary: Vocabulary): boolean {
  if (tokens[i + 1]?.key !== '(' || !isIdentifier(tokens[i])) return false;
  const [previous, { key }] = [tokens[i - 1]?.key ?? '', tokens[i]!];
  if (BEFORE_ALIAS.has(previous)) return false;
  if (WRITING_BUILT_INS.has(key) || (previous === '.' && tokens[i - 2]?.key !== 'PG_CATALOG')) return true;
  return !vocabulary.keywords.has(key) && !vocabulary.functionsAndTypes.has(key) && !SYNTAX.has(key);
}

function firstEquality(tokens: readonly Token[]): SqlStatement['row'] {
  for (const [i, { key }] of tokens.entries()) {
    const column = key === 'WHERE' ? pathAt(tokens, i + 1) : undefined;
    if (column === undefined) continue;
    const [operator, value, next] = tokens.slice(column.end, column.end + 3);
    const isWhole = next?.type !== 'symbol' || next.key === ')' || next.key === '::';
    if (operator?.key === '=' && isValue(value) && isWhole)
      return { column: column.parts.at(-1)!, value: value! };
  }
  return undefined;
}
