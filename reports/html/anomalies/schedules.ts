/** A wrong run of a schedule. The responses are lists of Unix times, so only their size is shown. */
import type { AnomalyView } from '../explained.ts';
import { plainText, plural } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { responseOf } from '../operations.ts';

const view: AnomalyView = {
  checkers: ['schedules'],
  explain({ anomaly, history }) {
    const summaries = new Map<number, string>();
    for (const op of anomaly.ops) {
      const argument = history.valueAt(op);
      const { runs } = Object(responseOf(history, op));
      const { id, everyS } = Object(argument);
      if (Array.isArray(runs))
        summaries.set(op, `runs of ${plainText(argument)} → ${plural(runs.length, 'run')}`);
      else
        summaries.set(op, `plan ${plainText(id)} to run ${everyS === null ? 'once' : `every ${everyS} s`}`);
    }
    const wrongOps = anomaly.ops.filter((op) => history.fAt(op) === 'runs');
    return { headline: typeHeadline(anomaly.type), pictures: [], summaries, wrongOps };
  },
};
export default view;
