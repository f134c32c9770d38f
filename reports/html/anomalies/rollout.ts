/** A forbidden action of an operator: the actions on the same member before it, and who held the lease. */
import type { AnomalyView } from '../explained.ts';
import { plural } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { isSame, responseOf } from '../operations.ts';
import { cell, table } from '../picture.ts';

interface Action {
  readonly revision: number;
  readonly by: string;
  readonly did: string;
  readonly member: string;
}

const ROWS_MAX = 6;

const view: AnomalyView = {
  checkers: ['rollout'],
  explain({ anomaly, history }) {
    const op = anomaly.ops.at(-1);
    const response = op === undefined ? null : responseOf(history, op);
    const trail = (Array.isArray(response) ? response : []) as readonly Action[];
    const position = trail.findIndex((action) => isSame(action, anomaly.detail));
    const culprit = trail[position];
    if (op === undefined || culprit === undefined) return null;
    const actions = trail
      .slice(0, position + 1)
      .filter(({ did, member }) => did === 'lead' || member === culprit.member);
    const rows = actions
      .slice(-ROWS_MAX)
      .map((action) => [
        cell(action.revision),
        cell(action.by),
        cell(
          action.did === 'lead' ? `${action.member} takes the lease` : `${action.did} ${action.member}`,
          action === culprit ? 'wrong' : 'plain',
        ),
      ]);
    return {
      headline: typeHeadline(anomaly.type),
      pictures: [
        table({
          title: `The last actions on ${culprit.member}`,
          columns: ['revision', 'operator', 'action'],
          rows,
        }),
      ],
      summaries: new Map([[op, `${history.fAt(op)} → ${plural(trail.length, 'action')}`]]),
    };
  },
};
export default view;
