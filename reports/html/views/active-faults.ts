/**
 * Describes the faults that were active during an anomaly: a few individually, or many by kind, with the
 * latest of each.
 */
import type { FaultRecord } from '../../../src/index.ts';
import { momentText, plural } from '../format.ts';
import { nodesText } from './bands.ts';

const LISTED_MAX = 4;

interface Window {
  readonly fromMs: number;
  readonly untilMs: number;
}

export function faultsDuring(faults: readonly FaultRecord[], window: Window): string[] {
  const on = faults.filter(
    (fault) => fault.atMs <= window.untilMs && (fault.untilMs ?? Infinity) >= window.fromMs,
  );
  if (on.length <= LISTED_MAX) return on.map(faultText);
  const nemeses = [...new Set(on.map(({ nemesis }) => nemesis))];
  return nemeses.map((nemesis) => {
    const own = on.filter((fault) => fault.nemesis === nemesis);
    const last = own.at(-1)!;
    if (own.length === 1) return faultText(last);
    return `${nemesis} ${plural(own.length, 'time')}, the last of ${spanText(last)}`;
  });
}

/** `partition of n2 from 11.000 s, healed at 14.201 s` */
export function faultText(fault: FaultRecord): string {
  return `${fault.nemesis} of ${spanText(fault)}`;
}

function spanText({ nodes, atMs, untilMs }: FaultRecord): string {
  const until = untilMs === null ? 'never healed' : `healed at ${momentText(untilMs)}`;
  return `${nodesText(nodes)} from ${momentText(atMs)}, ${until}`;
}
