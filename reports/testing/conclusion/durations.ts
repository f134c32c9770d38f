/** Reads the durations of a conclusion. */

export const DURATION = String.raw`[\d.]+ (?:ms|s|min|h)\b`;
const MS_PER_UNIT: Readonly<Record<string, number>> = { ms: 1, s: 1e3, min: 6e4, h: 36e5 };

/** Whether `2.5 s` is this duration, to the precision that such a text has. */
export function isDuration(text: string, ms: number): boolean {
  const [amount, unit] = text.split(' ') as [string, string];
  return Math.abs(Number(amount) - ms / MS_PER_UNIT[unit]!) <= (unit === 'ms' ? 0.501 : 0.0501);
}
