/** A wrong report of a harness. A report holds a whole history, so only its verdict and origin are shown. */
import type { AnomalyView } from '../explained.ts';
import { plainText } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { responseOf } from '../operations.ts';

const VERDICTS: Readonly<Record<string, string>> = { true: 'valid', false: 'invalid', unknown: 'unknown' };

const view: AnomalyView = {
  checkers: ['testimony'],
  explain({ anomaly: { type, ops }, history }) {
    const summaries = new Map<number, string>();
    for (const op of ops) {
      const { seed, lies, node, number } = Object(history.valueAt(op));
      const { verdict } = Object(responseOf(history, op));
      const request =
        history.fAt(op) === 'recall'
          ? `recall report ${plainText(number)} of ${plainText(node)}`
          : `experiment on a ${lies ? 'faulty' : 'correct'} system, seed ${plainText(seed)}`;
      const result =
        verdict === undefined ? 'no report' : `verdict ${VERDICTS[verdict] ?? plainText(verdict)}`;
      summaries.set(op, `${request} → ${result}`);
    }
    // Of two reports that differ, either may be the wrong one.
    return { headline: typeHeadline(type), pictures: [], summaries, wrongOps: ops.length === 1 ? ops : [] };
  },
};
export default view;
