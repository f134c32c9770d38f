/** A lock with too many holders: the interval in which each certainly held it, on one axis. */
import { type History, NS_PER_MS } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { durationText, momentText } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { opReference } from '../operations.ts';
import { axisOf, barCell, cell, type Picture, table } from '../picture.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'too-many-holders': 'Mutual exclusion violated',
  'duplicate-token': 'Duplicate fencing token',
  'token-not-increasing': 'Fencing token did not increase',
  'stale-token-accepted': 'Stale fencing token accepted',
};

/** As the checker computed it: leases, crashes and failed releases all shorten a hold. */
interface Hold {
  readonly acquire: number;
  /** The last event at which it was certainly held. */
  readonly until: number;
}

const view: AnomalyView = {
  checkers: ['mutual-exclusion'],
  explain({ anomaly, history }) {
    const { holds } = (anomaly.detail ?? {}) as { holds?: readonly Hold[] };
    return {
      headline: HEADLINES[anomaly.type] ?? typeHeadline(anomaly.type),
      pictures: holds === undefined ? [] : [overlap(holds, history)],
    };
  },
};
export default view;

function overlap(holds: readonly Hold[], history: History): Picture {
  const msOf = (event: number) => history.timeNsAt(event) / NS_PER_MS;
  const spans = holds.map(({ acquire, until }) => ({
    acquire,
    fromMs: msOf(history.pairOf(acquire)),
    untilMs: msOf(until),
  }));
  const start = Math.max(...spans.map(({ fromMs }) => fromMs));
  const end = Math.min(...spans.map(({ untilMs }) => untilMs));
  // A hold may last until the end of the run, so the axis ends soon after the overlap.
  const last = end + Math.max(end - start, 1);
  const bar = axisOf([...spans.map(({ fromMs }) => fromMs), last]);
  const rows = spans.map(({ acquire, fromMs, untilMs }) => [
    cell(opReference(history, acquire)),
    cell(`${momentText(fromMs)} to ${momentText(untilMs)}`),
    barCell(bar(fromMs, Math.min(untilMs, last))),
  ]);
  const all = [
    cell('all at once', 'wrong'),
    cell(`${momentText(start)} to ${momentText(end)}`, 'wrong'),
    barCell(bar(start, end), 'wrong'),
  ];
  return table({
    title: 'When the lock was certainly held',
    columns: ['acquired by', 'held', 'timeline'],
    rows: [...rows, all],
    ...(end > start && { note: `The holds overlap for at least ${durationText(end - start)}.` }),
  });
}
