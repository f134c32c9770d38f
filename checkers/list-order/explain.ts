/** Builds witnesses for list order anomalies. */
import type { Anomaly, History, Key } from '../../src/index.ts';
import { describeOp, inOrder, keyPrefix } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { misordered, repeated, resultSubject } from '../lib/mismatch.ts';
import type { Before } from './precedence.ts';

type Evidence = Omit<Anomaly, 'type'>;

export function explainCycle(history: History, key: Key | undefined, steps: readonly Before[]): Evidence {
  const described = steps.map(
    ({ first, second, read }) =>
      `${describeOp(history, read)} shows ${formatValue(first)} before ${formatValue(second)}`,
  );
  const [one, other] = described;
  const text =
    steps.length > 2 ? `${one}, ${other}, and further pairs close a cycle` : described.join(', but ');
  const last = steps.at(-1)!;
  return {
    message: `${keyPrefix(key)}${text}`,
    mismatch: misordered(
      `${resultSubject(history, last.read)}, given the other reads`,
      formatValue(last.second),
      formatValue(last.first),
    ),
    steps: [...described.map((step) => `${step}.`), 'No order of the elements agrees with all of that.'],
    ops: inOrder(steps.map(({ read }) => read)),
    ...(key === undefined ? {} : { key }),
    detail: { elements: steps.map(({ first }) => first) },
  };
}

export function explainTwice(
  history: History,
  { index, element }: { readonly index: number; readonly element: unknown },
): Evidence {
  const key = history.keyAt(index);
  return {
    message: `${keyPrefix(key)}${describeOp(history, index)} shows element ${formatValue(element)} twice`,
    mismatch: repeated(resultSubject(history, index), element),
    steps: ['An element has one position in a list.'],
    ops: [index],
    ...(key === undefined ? {} : { key }),
    detail: { element },
  };
}
