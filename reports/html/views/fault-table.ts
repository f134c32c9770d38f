/** The table of faults: what, where, when, and the evidence. The failovers that they caused follow it. */
import {
  duration,
  type FaultRecord,
  type History,
  hitNodes,
  NS_PER_MS,
  type RunResult,
} from '../../../src/index.ts';
import { durationText, fieldsText, momentText } from '../format.ts';
import { healWaitText } from './active-faults.ts';
import { coloursOf, nodesText } from './bands.ts';

const ROWS_MAX = 500;
/** Fields of a fault's operation that have a column of their own, or only identify the fault. */
const KNOWN_FIELDS = new Set(['nodes', 'effect', 'scheduleIndex']);
const LIST_LENGTH_MAX = 4;

export function faultTableOf(result: RunResult, history: History) {
  const details = detailsOf(history, result);
  const colours = coloursOf(result);
  const rows = result.faults.slice(0, ROWS_MAX).map((fault) => ({
    nemesis: fault.nemesis,
    colour: colours.get(fault.nemesis)!,
    what: [fault.f, details.get(keyOf(fault))].filter(Boolean).join(': '),
    nodes: nodesText(hitNodes(fault)),
    from: momentText(fault.atMs),
    until: fault.untilMs === null ? null : momentText(fault.untilMs),
    lasted: fault.untilMs === null ? null : durationText(fault.untilMs - fault.atMs),
    tookEffect: fault.effectCount > 0,
    effectCount: String(fault.effectCount),
    evidence: fieldsText(fault.evidence) + healWaitText(fault),
  }));
  return { rows, hiddenCount: result.faults.length - rows.length };
}

/** A duration depends on the gaps of the load and on polls, so it is rounded more than other times. */
export function failoverTableOf({ failovers = [] }: RunResult) {
  const rows = failovers.slice(0, ROWS_MAX).map(({ from, to, group, nemesis, atMs, durationMs }) => ({
    change: `${from} → ${to}${group === undefined ? '' : ` (${group})`}`,
    fault: `${nemesis} at ${momentText(atMs)}`,
    took: duration(durationMs),
  }));
  return { rows, hiddenCount: failovers.length - rows.length };
}

function keyOf(fault: Pick<FaultRecord, 'f' | 'atMs'>): string {
  return `${fault.f} ${fault.atMs}`;
}

/** The parameters of each fault other than its nodes, such as `shape bridge`. Long lists are omitted. */
function detailsOf(history: History, { scenario, faults }: RunResult): Map<string, string> {
  const details = new Map<string, string>();
  // A selector such as `minority` means nothing if there is only one node to select.
  const omitted = new Set([...KNOWN_FIELDS, ...(scenario.nodes === 1 ? ['target'] : [])]);
  const generatorFields = new Map(faults.map((fault) => [fault.f, fault.generatorFields]));
  for (let i = 0; i < history.length; i++) {
    if (history.isClient(i) || history.typeAt(i) !== 'invoke') continue;
    const value = history.valueAt(i);
    if (typeof value !== 'object' || value === null || Array.isArray(value)) continue;
    const internal = generatorFields.get(history.fAt(i)) ?? [];
    const fields = Object.entries(value).filter(
      ([name, field]) => !omitted.has(name) && !internal.includes(name) && isShort(field),
    );
    details.set(
      keyOf({ f: history.fAt(i), atMs: history.timeNsAt(i) / NS_PER_MS }),
      fieldsText(Object.fromEntries(fields)),
    );
  }
  return details;
}

function isShort(field: unknown): boolean {
  return !Array.isArray(field) || field.length <= LIST_LENGTH_MAX;
}
