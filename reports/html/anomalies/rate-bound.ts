/** The window that overflowed: what was granted in it, request by request, beside what the bound allows. */
import { type Anomaly, type History, NS_PER_MS } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { durationText, plural } from '../format.ts';
import { opReference, responseOf } from '../operations.ts';
import { axisOf, barCell, cell, type Picture, table } from '../picture.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'over-granted': 'Rate limit exceeded',
  'wrongly-denied': 'Request denied below the limit',
  'more-than-asked': 'More granted than requested',
};
const ROWS_MAX = 8;

interface Detail {
  readonly granted: number;
  readonly allowed: number;
  readonly fromMs: number;
  readonly toMs: number;
}

const view: AnomalyView = {
  checkers: ['rate-bound'],
  explain({ anomaly, history }) {
    const headline = HEADLINES[anomaly.type] ?? 'Rate limit violated';
    return { headline, pictures: anomaly.type === 'over-granted' ? [windowOf(anomaly, history)] : [] };
  },
};
export default view;

function windowOf({ ops, detail }: Anomaly, history: History): Picture {
  const { granted, allowed, fromMs, toMs } = detail as Detail;
  const bar = axisOf([fromMs, toMs]);
  let total = 0;
  const all = ops.map((op) => {
    const permits = grantedTo(history, op);
    total += permits;
    const [from, until] = [op, history.pairOf(op)].map((i) => history.timeNsAt(i) / NS_PER_MS);
    const tone = total > allowed ? 'wrong' : 'plain';
    return [
      cell(opReference(history, op)),
      cell(round(permits)),
      cell(round(total), tone),
      barCell(bar(from!, until!), tone),
    ];
  });
  const rows = all.slice(-ROWS_MAX);
  const before = all.length - rows.length;
  const note = `Permits in ${durationText(toMs - fromMs)}: ${round(granted)} granted, ${round(allowed)} allowed.`;
  return table({
    title: 'The window that overflowed',
    columns: ['request', 'granted', 'total', 'timeline'],
    rows,
    note: before === 0 ? note : `${note} Not listed: ${plural(before, 'earlier request')}.`,
  });
}

/** A response of `true` grants all that was requested. */
function grantedTo(history: History, op: number): number {
  const response = responseOf(history, op);
  if (response !== true) return Number(response);
  const request = history.valueAt(op) as number | { permits?: number } | null;
  return typeof request === 'number' ? request : (request?.permits ?? 1);
}

function round(amount: number): string {
  return String(Math.round(amount * 1000) / 1000);
}
