/** Redis and HTTP return as text what was written as a number. The two differ, so that case gets a hint. */
import type { History } from '../../core/history/history.ts';
import type { Choice } from './checker-selection.ts';

export function quotedNumberHint({ options }: Choice, history: History): string | undefined {
  const pair = 'numbersAsText' in options ? undefined : quotedNumber(history);
  return pair && `${pair}; a number and a string are different values, unless -o numbersAsText=true`;
}

/** Names the first read of a value that was written only as a number, or only as text. */
export function quotedNumber(history: History): string | undefined {
  const written = new Set<unknown>();
  for (let i = 0; i < history.length; i++) {
    const [type, f] = [history.typeAt(i), history.fAt(i)];
    if (type === 'invoke' && f === 'write') written.add(history.valueAt(i));
    if (type !== 'ok' || f !== 'read') continue;
    const value = history.valueAt(i);
    const other = typeof value === 'string' ? Number(value) : String(value);
    if (written.has(value) || !written.has(other) || String(other) !== String(value)) continue;
    if (typeof value !== 'string' && typeof value !== 'number') continue;
    return `${JSON.stringify(other)} was written and ${JSON.stringify(value)} was read`;
  }
  return undefined;
}
