/** Scheduler anomalies. A ledger is too long to quote, and the argument names the rows that matter. */
import type { AnomalyView } from '../explained.ts';
import { plainText, plural } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { responseOf } from '../operations.ts';

const view: AnomalyView = {
  checkers: ['jobs'],
  explain({ anomaly, history }) {
    const summaries = new Map<number, string>();
    for (const op of anomaly.ops) {
      const { id } = (history.valueAt(op) ?? {}) as { id?: unknown };
      if (id !== undefined) summaries.set(op, `${history.fAt(op)} job ${plainText(id)}`);
      const { jobs, leases } = (responseOf(history, op) ?? {}) as { jobs?: unknown[]; leases?: unknown[] };
      if (jobs !== undefined && leases !== undefined)
        summaries.set(op, `ledger → ${plural(jobs.length, 'job')}, ${plural(leases.length, 'lease')}`);
    }
    const wrongOps = anomaly.ops.filter((op) => history.fAt(op) === 'ledger');
    return { headline: typeHeadline(anomaly.type), pictures: [], summaries, wrongOps };
  },
};
export default view;
