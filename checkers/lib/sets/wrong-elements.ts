/**
 * Explains elements that no set read may contain: those that cannot have been added by then, and duplicates.
 */
import { type Anomaly, type History, NONE } from '../../../src/index.ts';
import { describeOp, inOrder, keyPrefix, timesOf } from '../describe-op.ts';
import { formatValue } from '../findings.ts';
import { counted } from '../wording.ts';
import type { SetPart } from './set-part.ts';

/** A read's observation of an element, identified by its code. */
export interface Observation {
  readonly part: SetPart;
  readonly read: number;
  readonly code: number;
}

type Explained = Omit<Anomaly, 'type'>;

function common({ part, code }: Observation) {
  const value = part.elements.values[code];
  const key = part.key === undefined ? {} : { key: part.key };
  return { where: keyPrefix(part.key), value, text: formatValue(value), key };
}

export function unexpectedElement(history: History, observation: Observation): Explained {
  const { part, read, code } = observation;
  const { where, value, text, key } = common(observation);
  const later = part.firstAdd[code] ?? NONE;
  const failed = part.failedAdd[code] ?? NONE;
  const add = later === NONE ? failed : later;
  const { why, steps } = whyUnexpected(history, { read, later, failed });
  return {
    message: `${where}${describeOp(history, read)} shows ${text}, but ${why}`,
    steps: [`Operation ${read} shows ${text}.`, ...steps],
    ops: inOrder(add === NONE ? [read] : [add, read]),
    ...key,
    detail: {
      element: value,
      reason: add === NONE ? 'never-added' : later === NONE ? 'failed' : 'too-early',
    },
  };
}

function whyUnexpected(
  history: History,
  { read, later, failed }: { readonly read: number; readonly later: number; readonly failed: number },
) {
  if (later !== NONE) {
    const done = history.pairOf(read);
    const at = timesOf(history, [done, later]);
    const began = `the first add of it, operation ${later}, began only at ${at(later)}`;
    return {
      why: `${began}, after the read had completed`,
      steps: [`It completed at ${at(done)}; ${began}.`],
    };
  }
  if (failed === NONE)
    return { why: 'no operation tried to add it', steps: ['No operation adds that element.'] };
  const step = `Operation ${failed} tried to add it, and failed, and no other operation can have added it.`;
  return { why: `its add, operation ${failed}, had failed`, steps: [step] };
}

export function duplicatedElement(
  history: History,
  observation: Observation & { readonly times: number },
): Explained {
  const { read, times } = observation;
  const { where, value, text, key } = common(observation);
  return {
    message: `${where}${describeOp(history, read)} shows ${text} ${times === 2 ? 'twice' : `${times} times`}`,
    steps: [
      `The list that operation ${read} returned holds ${text} in ${counted(times, 'place')}; a set holds it once.`,
    ],
    ops: [read],
    ...key,
    detail: { element: value, times },
  };
}
