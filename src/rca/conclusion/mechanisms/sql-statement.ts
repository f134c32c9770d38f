/** Combines the facts of a SQL call with its parameters and its results. */
import type { Call as DecodedCall } from '../../../protocols/call.ts';
import { type SqlFacts, sqlFacts } from '../../../protocols/sql/sql-facts.ts';
import type { SqlDialect, Token } from '../../../protocols/sql/tokens.ts';
import { type SqlTraits, sqlTraits } from '../../../protocols/sql/traits.ts';
import { sqlText, sqlValueText } from '../../steps/call-text.ts';
import type { Statement } from './statements.ts';

export interface SqlDetails {
  readonly traits?: SqlTraits;
  /** The first rows of the reply. */
  readonly rows?: readonly (readonly string[])[];
  /** The statement is a read that calls an unknown function. */
  readonly mayAlsoWrite?: boolean;
  /** PostgreSQL answers the commit of a failed transaction with a rollback. */
  readonly isRolledBack?: boolean;
}

/** A number after one of these is not a client's value. */
const BEFORE_CONSTANT = new Set(['LIMIT', 'SELECT', 'INTERVAL']);
const COUNTED_WRITES = new Set(['INSERT', 'UPDATE', 'DELETE']);

/** `shown` is the text of the call's step. */
export function sqlStatement(call: DecodedCall, shown: string): Statement {
  const { results = [], error } = call.outcome ?? {};
  if (call.command !== 'query' || call.text === '') {
    const { kind, change } = call.facts;
    return {
      protocol: 'sql',
      kind,
      change,
      text: shown,
      resource: '',
      data: '',
      isRejected: error !== undefined,
    };
  }
  const facts = sqlFacts(call.text, call.protocol as SqlDialect);
  const traits = sqlTraits(facts);
  const kind = narratedKind(facts, traits);
  const command = facts.tokens[0]?.key ?? '';
  const values = call.parameters.map(sqlValueText);
  const literals = values.map((value) => (/^(-?[\d.]+|NULL|'')$/.test(value) ? value : `'${value}'`));
  const value = ({ parameter = -1, text }: Token): string => values[parameter] ?? text.replace(/^'|'$/g, '');
  const rows = results.flatMap((result) => result.rows ?? []).map((row) => row.map(sqlValueText));
  const [only] = results.length === 1 ? results : [];
  const isZero = only?.count === 0 && COUNTED_WRITES.has(only.tag?.split(' ')[0] ?? command);
  const isRolledBack = kind === 'commit' && only?.tag === 'ROLLBACK';
  return {
    protocol: 'sql',
    kind,
    command,
    text: sqlText(call, literals).replaceAll(' ⏎', ''),
    resource: facts.writes[0] ?? facts.reads[0] ?? facts.writeName ?? '',
    data: (values.length > 0 ? values : dataLiterals(facts.tokens)).join(', '),
    returned: rows.flat().join(' '),
    row: facts.row && { column: facts.row.column, value: value(facts.row.value) },
    change: kind === 'write' ? facts.change : undefined,
    traits,
    rows,
    mayAlsoWrite: kind === 'read' && facts.kind === 'write',
    isRejected: error !== undefined || isRolledBack,
    isRolledBack,
    isVoid: isZero && facts.writes.length === 1,
    isZero,
  };
}

/** A conclusion may say that a write stored a client's data, which not every possible effect does. */
function narratedKind({ kind, reads, writes }: SqlFacts, traits: SqlTraits): Statement['kind'] {
  if (kind !== 'write' || writes.length > 0) return kind;
  if (reads.length > 0 || traits.selectsFrom) return 'read';
  return traits.changesSchema || traits.notifies ? 'other' : 'write';
}

function dataLiterals(tokens: readonly Token[]): string[] {
  return tokens.flatMap(({ type, text }, i) => {
    const previous = tokens[i - 1]?.key ?? '';
    const isData =
      type === 'string' ? previous !== 'INTERVAL' : type === 'number' && !BEFORE_CONSTANT.has(previous);
    return isData ? text : [];
  });
}
