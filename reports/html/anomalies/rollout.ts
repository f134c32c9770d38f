/**
 * A forbidden action of an operator: the actions on the same member before it, and who held the lease. A
 * cluster that differs from its spec: the state of each member.
 */
import type { AnomalyView, Evidence, Explanation } from '../explained.ts';
import { plainText, plural } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { isSame, responseOf } from '../operations.ts';
import { cell, table } from '../picture.ts';

interface Action {
  readonly revision: number;
  readonly by: string;
  readonly did: string;
  readonly member: string;
}

interface Observation {
  readonly wanted: { readonly size: number; readonly version: string };
  readonly members: readonly (readonly [name: string, version: string, isReady: boolean])[];
  readonly volumes: readonly string[];
}

const ROWS_MAX = 6;
const MEMBERS_MAX = 12;

const view: AnomalyView = {
  checkers: ['rollout'],
  explain(evidence) {
    const { anomaly, history } = evidence;
    if (Array.isArray(Object(anomaly.detail).members)) return explainCluster(evidence);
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

function explainCluster({ anomaly: { type, ops, detail }, history }: Evidence): Explanation {
  const { wanted, members, volumes } = detail as Observation;
  const readyCount = members.filter(([, , isReady]) => isReady).length;
  const readiness = `${readyCount === 0 ? 'none' : readyCount} ready`;
  // Only a cluster that had time to settle must be ready. A failed version may have been rolled back.
  const rows = members
    .slice(0, MEMBERS_MAX)
    .map(([name, version, isReady]) => [
      cell(plainText(name)),
      cell(plainText(version), version === wanted.version ? 'plain' : 'disputed'),
      cell(isReady ? 'ready' : 'not ready', !isReady && type === 'not-settled' ? 'wrong' : 'plain'),
    ]);
  const hidden = members.length - rows.length;
  const picture = table({
    title: `The members of the cluster: ${readiness}`,
    columns: ['member', 'version', 'state'],
    rows,
    note:
      `The spec has ${plural(wanted.size, 'member')} of version ${plainText(wanted.version)}. ` +
      `The cluster has ${plural(volumes.length, 'volume')}.` +
      (hidden > 0 ? ` Not listed: ${plural(hidden, 'member')}.` : ''),
  });
  const summary = (op: number): string =>
    `${history.fAt(op)} → ${plural(members.length, 'member')}, ${readiness}`;
  const summaries = new Map(ops.map((op) => [op, summary(op)]));
  return { headline: typeHeadline(type), pictures: [picture], summaries, wrongOps: ops };
}
