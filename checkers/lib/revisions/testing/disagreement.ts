/** Compares a checker's result on a history with the reference implementation's. */
import type { CheckResult } from '../../../../src/index.ts';

interface Checked {
  readonly result: CheckResult;
  readonly wrong: ReadonlySet<string>;
  /** The history comes from a correct store. */
  readonly correct: boolean;
}

export function disagreementOn({ result, wrong, correct }: Checked): string | undefined {
  if (correct && (wrong.size > 0 || result.valid === false))
    return `a correct store is reported invalid: ${result.summary}, ${[...wrong].join(', ')}`;
  const found = new Set(
    result.anomalies.map(({ type, detail }) => `${type} ${(detail as { op: number }).op}`),
  );
  const isSplit = [...found].some((each) => each.startsWith('split-history'));
  if (isSplit || wrong.has('split-history'))
    return isSplit === wrong.has('split-history') ? undefined : 'they do not agree that history is split';
  const differ = [...wrong, ...found].filter((each) => !wrong.has(each) || !found.has(each));
  return differ.length === 0 ? undefined : `they do not agree on ${differ.join(', ')}`;
}
