/** Describes the faults that were active during an anomaly. */
import { type DatedFault, type FaultRecord, isStepFault } from '../../../src/index.ts';
import { momentText, plural } from '../format.ts';
import { victimsText } from './bands.ts';
import { nearest, overlaps, type Window } from './window.ts';

const LISTED_MAX = 4;

/** Those that began nearest to the focus, and a count of the rest. Some faults last for the whole run. */
export function faultsDuring(faults: readonly FaultRecord[], window: Window): string[] {
  const spans = faults.map((fault) => ({ fault, fromMs: fault.atMs, untilMs: fault.untilMs ?? Infinity }));
  const active = spans.filter((span) => overlaps(span, window));
  const beginnings = active.map((span) => ({ ...span, untilMs: span.fromMs }));
  const listed = nearest(beginnings, window, LISTED_MAX).map(({ fault }) => faultText(fault));
  return active.length > LISTED_MAX ? [...listed, othersText(active.length - LISTED_MAX, faults)] : listed;
}

/** A witness has a record for each hit of a step fault, so the count is then one of hits. */
export function othersText(count: number, faults: readonly FaultRecord[]): string {
  return faults.some(isStepFault) ? `${plural(count, 'other hit')} of a fault` : plural(count, 'other fault');
}

export function lastFaultBefore(faults: readonly FaultRecord[], { fromMs }: Window): string | null {
  const healed = faults.filter(({ untilMs }) => untilMs !== null && untilMs < fromMs);
  const last = healed.sort((a, b) => a.untilMs! - b.untilMs!).at(-1);
  return last === undefined ? null : faultText(last);
}

/** `partition of n2 from 11.000 s, healed at 14.201 s` */
export function faultText(fault: DatedFault): string {
  const { nemesis, nodes, atMs, untilMs, effectCount } = fault;
  const of = nodes.length === 0 ? '' : ` of ${victimsText(fault)}`;
  const until = untilMs === null ? 'active at the end' : `healed at ${momentText(untilMs)}`;
  return `${nemesis}${of} from ${momentText(atMs)}, ${until}${healWaitText(fault)}${effectCount > 0 ? '' : ' (no proven effect)'}`;
}

/** Messages about recovery date a heal by its completion, so the report gives that time too. */
export function healWaitText({ waitedUntilMs }: DatedFault): string {
  return waitedUntilMs === undefined
    ? ''
    : `; the heal then waited for nodes until ${momentText(waitedUntilMs)}`;
}
