/** Tells an update that builds on a column's value, as `SET n = n + 5` does, from one that overwrites it. */
import type { Access } from '../facts.ts';
import { isIdentifier, isValue, normalized, type Token } from './tokens.ts';

const AFTER_ASSIGNMENTS = new Set(['WHERE', 'FROM', 'RETURNING', 'ORDER', 'LIMIT']);
/** The comma is that of a call such as `array_append(list, 1)`. */
const COMBINING = new Set(['+', '-', '|', '||', ',']);
const TIMESTAMP = /^'\d{4}-\d\d-\d\d[ T]/;

/** `tokens` start with the verb of a write. Undefined if the write updates no row. */
export function changeByAssignments(tokens: readonly Token[]): Access['change'] {
  const update = tokens.findIndex(({ key }, i) => key === 'UPDATE' && tokens[i - 1]?.key !== 'FOR');
  if (update < 0) return undefined;
  // MySQL's ON DUPLICATE KEY UPDATE has no SET.
  const set = tokens.findIndex(({ key }, i) => i > update && key === 'SET');
  const effects = splitAssignments(tokens.slice(Math.max(update, set) + 1)).map(assignmentEffect);
  // A column that only counts the updates of another, as a version does, is not the data.
  const adds = effects.includes('adds') || (effects.includes('counts') && !effects.includes('stores'));
  return adds ? 'adds' : 'replaces';
}

function splitAssignments(tokens: readonly Token[]): Token[][] {
  const assignments: Token[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    if (token.key === '(' || token.key === '[') depth++;
    if (token.key === ')' || token.key === ']') depth--;
    if (depth < 0 || (depth === 0 && AFTER_ASSIGNMENTS.has(token.key))) break;
    if (depth === 0 && token.key === ',') assignments.push([]);
    else assignments.at(-1)!.push(token);
  }
  return assignments;
}

/** `stores` takes its value from the caller, whereas `other` is such as `changed = now()`. */
function assignmentEffect(tokens: readonly Token[]): 'adds' | 'counts' | 'stores' | 'other' {
  const equals = tokens.findIndex(({ key }) => key === '=');
  if (equals < 1) return 'other';
  const [column, value] = [normalized(tokens[equals - 1]!), tokens.slice(equals + 1)];
  const own = value.findIndex(
    (token, i) =>
      isIdentifier(token) &&
      normalized(token) === column &&
      !isProposedRow(value[i - 2]) &&
      (COMBINING.has(value[i + 1]?.key ?? '') || ['+', '||'].includes(value[i - 1]?.key ?? '')),
  );
  if (own >= 0) return value[own + 1]?.key === '+' && value[own + 2]?.text === '1' ? 'counts' : 'adds';
  const isGiven = (token: Token): boolean =>
    isProposedRow(token) || (isValue(token) && !TIMESTAMP.test(token.text));
  return value.some(isGiven) ? 'stores' : 'other';
}

/** An upsert refers to the row that it could not insert as `EXCLUDED.n` or `VALUES(n)`. */
function isProposedRow(token: Token | undefined): boolean {
  return token?.key === 'EXCLUDED' || token?.key === 'VALUES';
}
