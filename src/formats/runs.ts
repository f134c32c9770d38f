/** Tells the parts of one run, such as its batches, from runs that each start with an empty system. */
import type { History } from '../core/history/history.ts';
import { isPlaceholder } from './vocabulary.ts';

/** The arguments and the results of the operations of one part of a file. */
export interface PartValues {
  readonly passed: readonly unknown[];
  readonly returned: readonly unknown[];
}

/** Whether some part returns a value that only other parts have written, which no separate run could do. */
export function shareState(parts: readonly PartValues[]): boolean {
  const written = parts.map(({ passed }) => new Set(passed.flat(3)));
  const anywhere = new Set(written.flatMap((each) => [...each]));
  return parts.some(({ returned }, i) =>
    returned.flat(3).some((value) => !isPlaceholder(value) && anywhere.has(value) && !written[i]!.has(value)),
  );
}

export function valuesOfRun(history: History): PartValues {
  const [passed, returned]: [unknown[], unknown[]] = [[], []];
  // The total of a counter equals an amount only by chance.
  const isCounter = history.fs.some((f) => /^(add|inc|dec)/.test(f));
  for (const { type, process, value } of history) {
    if (process === 'nemesis') continue;
    if (type === 'invoke') passed.push(value);
    else if (type === 'ok' && !(isCounter && typeof value === 'number')) returned.push(value);
  }
  return { passed, returned };
}
