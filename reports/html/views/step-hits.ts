/** Dates step faults by what they hit. Their records last from the arming to the end of the whole round. */
import {
  armingFunctions,
  type FaultRecord,
  type History,
  hitsOf,
  isStepFault,
  type StepFault,
} from '../../../src/index.ts';

/**
 * Replaces each step fault with one record per hit, in time order. A step fault that was never healed stays
 * as it is, because only the heal records the hits.
 */
export function withStepsAsHits(faults: readonly FaultRecord[], history: History): readonly FaultRecord[] {
  if (!faults.some(isStepFault)) return faults;
  // The records are in the order of their invocations.
  const armed = armedFaults(history, armingFunctions(faults));
  const all = faults.flatMap((fault): FaultRecord[] => {
    if (!isStepFault(fault)) return [fault];
    const { durationMs = 0 } = armed.shift() ?? {};
    const { untilMs } = fault;
    if (untilMs === null) return [fault];
    return hitsOf(fault).map(({ node, atMs, confirmedMs = atMs }) => ({
      ...fault,
      nodes: [node],
      atMs,
      untilMs: Math.min(confirmedMs + durationMs, untilMs),
    }));
  });
  return all.sort((a, b) => a.atMs - b.atMs);
}

function armedFaults(history: History, arming: ReadonlySet<string>): Partial<StepFault>[] {
  const armed: Partial<StepFault>[] = [];
  for (let i = 0; i < history.length; i++)
    if (!history.isClient(i) && history.typeAt(i) === 'invoke' && arming.has(history.fAt(i)))
      armed.push(Object(history.valueAt(i)));
  return armed;
}
