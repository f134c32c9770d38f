/** Scans a history event by event, updating the hold and token trackers. */

import { type History, isRecord, TYPE } from '../../src/index.ts';
import { sameValue } from '../lib/canonical.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import type { Response } from '../lib/malformed-responses.ts';
import type { Holds } from './holds.ts';
import type { Tokens } from './tokens.ts';

const EFFECTS: readonly string[] = ['effect', 'write'];

interface Scan {
  readonly history: History;
  readonly holds: Holds;
  readonly tokens: Tokens;
}

/** Returns the number of successful acquires, or an error message if the history cannot be checked. */
/** `mayRepeatToken` marks the acquires that may be reentrant although no hold is known. */
export function scan(
  { history, holds, tokens }: Scan,
  mayRepeatToken: (index: number) => boolean,
): number | string {
  const { type, pair } = history.columns();
  let acquires = 0;
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i)) continue;
    if (type[i] === TYPE.invoke) begin({ history, holds, tokens }, i);
    if (type[i] !== TYPE.ok) continue;
    const index = pair[i]!;
    if (history.fAt(index) !== 'acquire') {
      endEffect({ history, tokens }, index);
      continue;
    }
    const token = acquiredToken(history, index);
    if (typeof token === 'string') return token;
    acquires++;
    const isAgain = holds.acquired(index, token);
    if (token !== null && !isAgain && !mayRepeatToken(index)) tokens.endAcquire({ index, token });
  }
  return acquires;
}

function begin({ history, holds, tokens }: Scan, index: number): void {
  const f = history.fAt(index);
  if (f === 'acquire') tokens.beginAcquire(index);
  else if (f === 'release') holds.releasing(index, namedToken(history.valueAt(index)));
  else if (EFFECTS.includes(f)) tokens.beginEffect(index);
  if (history.outcomeOf(index) === 'info') holds.crashed(index);
}

/** An effect's token comes from its invocation; a write without a token is not an effect. */
function endEffect({ history, tokens }: Omit<Scan, 'holds'>, index: number): void {
  if (!EFFECTS.includes(history.fAt(index))) return;
  const requested = history.valueAt(index);
  const isFenced = typeof requested === 'object' && requested !== null;
  const token = isFenced ? namedToken(requested) : null;
  if (token !== null) tokens.endEffect({ index, token });
}

const LOOKED_AT_MAX = 1000;

/** Whether acquires appear to return tokens. */
export function givesTokens(history: History): boolean {
  const end = Math.min(history.length, LOOKED_AT_MAX);
  for (let i = 0; i < end; i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'ok' || history.fAt(i) !== 'acquire') continue;
    return typeof acquiredToken(history, history.pairOf(i)) === 'number';
  }
  return false;
}

/** Extracts fencing tokens from operation values. */
function numberOf(value: unknown): number | null {
  return typeof value === 'number' && Number.isFinite(value) ? value : null;
}

/** The token that an acquire returned, or null. Returns an error message for a malformed value. */
function acquiredToken(history: History, acquire: number): number | null | string {
  const value = history.valueAt(history.pairOf(acquire)) ?? null;
  if (value === null) return null;
  // A completion without a value of its own repeats the invocation's.
  if (sameValue(value, history.valueAt(acquire))) return null;
  const token = isRecord(value) ? (value.token ?? null) : value;
  if (token === null) return null;
  const inputError = `returned ${formatValue(value)}, which is neither null nor a token (a number, or {token})`;
  return numberOf(token) ?? malformed({ index: acquire, f: 'acquire' }, inputError);
}

/** The token that a release or an effect names, or null. */
function namedToken(value: unknown): number | null {
  return numberOf(isRecord(value) ? value.token : value);
}

export function isMalformed({ history, index, f }: Response): boolean {
  return f === 'acquire' && typeof acquiredToken(history, index) === 'string';
}
