/** Shows each stall of a thread where it happened, which is later than its fault was armed. */
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import { stallHitsOf } from '../../core/faults/thread-stall.ts';
import type { ProgramAction } from '../../core/program-action.ts';
import { duration } from '../conclusion/wording/phrases.ts';
import { stallCrashText, stallSiteText } from '../conclusion/wording/stalls.ts';
import type { Draft } from './draft.ts';

export function stallSteps(faults: readonly FaultRecord[], actions: readonly ProgramAction[]): Draft[] {
  return faults.flatMap(stallHitsOf).map((hit) => ({
    kind: 'fault',
    order: actions.findLastIndex(({ timeNs }) => timeNs / 1e6 <= hit.atMs) + 0.5,
    atMs: hit.atMs,
    lanes: [hit.node],
    title: 'stall',
    body: `for ${duration(hit.lastedMs)} ${stallSiteText(hit)}${stallCrashText(hit)}`,
    notes: [],
    stack: [],
    operation: undefined,
  }));
}
