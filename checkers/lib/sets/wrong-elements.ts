/**
 * Explains elements that no set read may contain: those that cannot have been added by then, and duplicates.
 */
import { type Anomaly, type History, NONE } from '../../../src/index.ts';
import { eachClientOp } from '../client-ops.ts';
import { completionsOf, inOrder, keyPrefix, timesOf } from '../describe-op.ts';
import { formatValue } from '../findings.ts';
import { repeated, resultSize, resultSubject, surplus } from '../mismatch.ts';
import { counted, howOften } from '../wording.ts';
import { isAdd, type SetPart } from './set-part.ts';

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
    message: `${where}a read ${completionsOf(history, [read])(read)} has element ${text}, but ${why}`,
    mismatch: surplus(resultSubject(history, read), [value], resultSize(history, read)),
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

const REPEATED_ADD =
  'The workload adds some elements again on purpose. If an add only appends, as a plain INSERT does, ' +
  'the client has made this duplicate, and not the system. A client description can prevent it with ' +
  '"repeats: false".';

/** The witness of a duplicate has at most this many adds of the element. */
const ADDS_MAX = 20;

/** The adds of the element that may have taken effect before the read completed. */
function addsBefore(history: History, { part, read, code }: Observation): number[] {
  const adds: number[] = [];
  eachClientOp(history, ({ index, outcome }) => {
    if (index > history.pairOf(read) || outcome === 'fail' || !isAdd(history.fAt(index))) return;
    if (history.keyAt(index) === part.key && part.elements.find(history.valueAt(index)) === code)
      adds.push(index);
  });
  return adds;
}

export function duplicatedElement(
  history: History,
  observation: Observation & { readonly times: number },
): Explained {
  const { read, times } = observation;
  const { where, value, text, key } = common(observation);
  const adds = addsBefore(history, observation);
  const added =
    adds.length > 1
      ? `; clients added it ${howOften(adds.length)}, but a set must ignore a repeated add`
      : `, although ${adds.length === 1 ? 'clients added it only once' : 'no client had added it'}`;
  return {
    message: `${where}element ${text} appears ${howOften(times)} in a read ${completionsOf(history, [read])(read)}${added}`,
    mismatch: repeated(resultSubject(history, read), value, times),
    steps: [
      `The list that operation ${read} returned holds ${text} in ${counted(times, 'place')}; a set holds it once.`,
      ...(adds.length > 1 ? [REPEATED_ADD] : []),
    ],
    ops: inOrder([...adds.slice(0, ADDS_MAX), read]),
    ...key,
    detail: { element: value, times },
  };
}
