/** Shows a step fault where it took effect, instead of where it was armed. */
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import { armingFunctions, isStepFault } from '../../core/faults/protocol-step.ts';
import type { ProgramAction } from '../../core/program-action.ts';
import { stepHitText } from '../conclusion/wording/step-faults.ts';
import type { Draft } from './draft.ts';
import type { TracedHit } from './step-hits.ts';

/** The heal of a round is routine, and so is the arming of a fault whose hits that heal has recorded. */
export function withArmingsAsRoutine(steps: readonly Draft[], faults: readonly FaultRecord[]): Draft[] {
  const arming = armingFunctions(faults);
  const healing = new Set(faults.filter(isStepFault).map(({ healedBy }) => healedBy));
  const isHeal = ({ kind, title }: Draft): boolean => kind === 'fault' && healing.has(title);
  const healOrder = steps.findLast(isHeal)?.order ?? -1;
  const isArming = ({ kind, title, order }: Draft): boolean =>
    kind === 'fault' && arming.has(title) && order < healOrder;
  return steps.map((step) => (isHeal(step) || isArming(step) ? { ...step, isRoutine: true } : step));
}

export function hitSteps(
  hits: readonly TracedHit[],
  notable: ReadonlySet<TracedHit>,
  actions: readonly ProgramAction[],
): Draft[] {
  return hits.map((each): Draft => {
    const { record, hit, operation } = each;
    const sent = actions.findLastIndex(({ kind, timeNs }) => kind === 'send' && timeNs / 1e6 <= hit.atMs);
    return {
      kind: 'fault',
      // The step follows the message that it affects.
      order: sent + 0.5,
      atMs: hit.atMs,
      lanes: [hit.node],
      title: record.f,
      body: `(${stepHitText(each)})`,
      notes: [],
      stack: [],
      operation,
      ...(!notable.has(each) && { isFolded: true }),
    };
  });
}

/** The request that a fault has hit and its reply are key steps, whatever the conclusion cites. */
export function withHitCallsMarked(steps: readonly Draft[], hits: ReadonlySet<TracedHit>): Draft[] {
  const marked = [...hits].flatMap(({ hit, orders = [] }) =>
    orders.map((order) => {
      // One action may send several commands.
      const sent = steps.filter((step) => step.kind === 'message' && step.order === order);
      return sent.find(({ call }) => call?.name === hit.step) ?? sent[0];
    }),
  );
  return steps.map((step) =>
    step.emphasis === undefined && marked.includes(step) ? { ...step, emphasis: 'related' } : step,
  );
}
