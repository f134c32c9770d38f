/** What SQL says about locks, isolation, durability and the schema. These facts can explain an anomaly. */
import { pathAt } from './query.ts';
import type { SqlFacts } from './sql-facts.ts';
import type { Token } from './tokens.ts';

export interface SqlTraits {
  /** The tables that the text creates or alters. */
  readonly definedTables: readonly { readonly name: string; readonly isUnlogged: boolean }[];
  readonly changesSchema: boolean;
  readonly notifies: boolean;
  /** The text is a SELECT from a table or a function. */
  readonly selectsFrom: boolean;
  readonly locksRows: boolean;
  /** The text adds 1 to something, so running it twice differs from running it once. */
  readonly increments: boolean;
  /** The text selects an isolation level at which all reads of a transaction see one state. */
  readonly usesSnapshot: boolean;
  readonly disablesSynchronousCommit: boolean;
}

const BEFORE_TABLE_NAME = new Set(['IF', 'NOT', 'EXISTS', 'ONLY']);
const cache = new WeakMap<SqlFacts, SqlTraits>();

export function sqlTraits(facts: SqlFacts): SqlTraits {
  if (!cache.has(facts)) cache.set(facts, uncachedTraits(facts));
  return cache.get(facts)!;
}

function uncachedTraits({ tokens }: SqlFacts): SqlTraits {
  const keys = ` ; ${tokens.map(({ key }) => key || '?').join(' ')} `;
  const has = (...phrases: string[]): boolean => phrases.some((phrase) => keys.includes(` ${phrase} `));
  const changesSchema = has('; CREATE', '; ALTER', '; DROP');
  const notifies = has('; NOTIFY', 'PG_NOTIFY (');
  return {
    definedTables: definedTables(tokens),
    changesSchema,
    notifies,
    selectsFrom: has('; SELECT') && has('FROM'),
    locksRows: has('FOR UPDATE', 'FOR NO KEY UPDATE', 'FOR SHARE', 'LOCK IN SHARE MODE'),
    increments: tokens.some(({ key }, i) => key === '+' && tokens[i + 1]?.text === '1'),
    usesSnapshot: has('REPEATABLE READ', 'SERIALIZABLE', 'CONSISTENT SNAPSHOT'),
    // The name and the value are words in a SET, and strings in a call of set_config.
    disablesSynchronousCommit: tokens.some(
      (token, i) => unquoted(token) === 'synchronous_commit' && unquoted(tokens[i + 2]) === 'off',
    ),
  };
}

function unquoted(token: Token | undefined): string | undefined {
  return token?.text.replace(/^['"]|['"]$/g, '').toLowerCase();
}

function definedTables(tokens: readonly Token[]): SqlTraits['definedTables'] {
  return tokens.flatMap(({ key }, i) => {
    if (key !== 'TABLE') return [];
    const before = tokens.slice(Math.max(i - 2, 0), i).map((each) => each.key);
    if (!before.includes('CREATE') && !before.includes('ALTER')) return [];
    let next = i + 1;
    while (BEFORE_TABLE_NAME.has(tokens[next]?.key ?? '')) next++;
    const name = pathAt(tokens, next)?.parts.join('.');
    return name === undefined ? [] : { name, isUnlogged: before.includes('UNLOGGED') };
  });
}
