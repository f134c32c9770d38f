/** Builds witnesses for set anomalies. */
import { formatValue } from '../lib/findings.ts';
import { lacking, surplus } from '../lib/mismatch.ts';
import type { Cover, Element } from './elements.ts';
import { capital } from './explainer.ts';
import type { ObjectContext } from './object-checker.ts';
import { isUpdate, type Read, type Update } from './operations.ts';

/** A read lacks an element that it must have seen. */
export function explainAbsent(
  { explainer }: ObjectContext,
  { read, element, known }: { readonly read: Read; readonly element: Element; readonly known: Update | Read },
) {
  const value = formatValue(element.value);
  const isAdd = isUpdate(known);
  const add = element.firstAdd!;
  const at = explainer.completions(read, known);
  return explainer.evidence({
    ops: isAdd ? [known, read] : [add, known, read],
    claim: `a read ${at(read)} lacks element ${value}, which was ${isAdd ? 'added' : 'read'} ${at(known)} and not removed since`,
    mismatch: lacking(explainer.subject(read), [element.value], sizeOf(read)),
    steps: [
      isAdd
        ? `${capital(explainer.operation(known))} added ${value}, and was acknowledged.`
        : `${capital(explainer.operation(known))} showed ${value}, which operation ${add.begin} added.`,
      element.firstRemoval === undefined
        ? `No removal of ${value} had begun when operation ${read.begin} completed.`
        : `All removals of ${value} that had begun when operation ${read.begin} completed had ended before it was added.`,
      explainer.mustHaveSeen(read, known),
    ],
    detail: { element: element.value },
  });
}

/** A read contains an element whose removal it must have seen. */
export function explainResurrected(
  { explainer }: ObjectContext,
  { read, element, cover }: { readonly read: Read; readonly element: Element; readonly cover: Cover },
) {
  const value = formatValue(element.value);
  const { removal, shownBy } = cover;
  const at = explainer.completions(read, removal);
  return explainer.evidence({
    ops: [element.firstAdd, shownBy, removal, read].filter((op) => op !== undefined),
    claim: `a read ${at(read)} has element ${value}, which was removed ${at(removal)} and not added since`,
    mismatch: surplus(explainer.subject(read), [element.value], sizeOf(read)),
    steps: [
      ...(shownBy === undefined
        ? []
        : [`${capital(explainer.operation(shownBy))} showed ${value}, so that replica had its only add.`]),
      `${capital(explainer.operation(removal))} removed ${value}: when it began, its replica must have had all adds of it.`,
      explainer.mustHaveSeen(read, removal),
      `No new add of ${value} had begun when operation ${read.begin} completed, and it shows it.`,
    ],
    detail: { element: element.value, adds: cover.adds },
  });
}

export function explainUnwritten({ explainer }: ObjectContext, read: Read, { value, failedAdd }: Element) {
  const at = explainer.completions(read);
  return explainer.evidence({
    ops: failedAdd === undefined ? [read] : [failedAdd, read],
    claim: `a read ${at(read)} has element ${formatValue(value)}, which had not been added`,
    mismatch: surplus(explainer.subject(read), [value], sizeOf(read)),
    steps: [
      `${capital(explainer.operation(read))} shows ${formatValue(value)}.`,
      failedAdd === undefined
        ? 'No add of it had begun when that completed.'
        : `Operation ${failedAdd.begin} tried to add it and failed, so it did not take effect; no other add had begun.`,
    ],
    detail: { element: value },
  });
}

/** Two reads differ although everything had settled before both. */
export function explainDisagreement(
  { explainer }: ObjectContext,
  {
    element,
    showing,
    lacking: other,
  }: { readonly element: Element; readonly showing: Read; readonly lacking: Read },
) {
  const value = formatValue(element.value);
  const at = explainer.completions(showing, other);
  return explainer.evidence({
    ops: [element.firstAdd!, element.firstRemoval!, showing, other],
    claim:
      `a read ${at(showing)} has element ${value}, but a read ${at(other)} lacks it, ` +
      'long after its last update',
    mismatch: lacking(explainer.subject(other, showing), [element.value], sizeOf(other)),
    steps: [
      `All adds and removals of ${value} were acknowledged early enough to have reached all replicas before both reads.`,
      `${capital(explainer.operation(showing))} shows ${value}.`,
      `${capital(explainer.operation(other))} does not: the replicas have not converged.`,
    ],
    detail: { element: element.value },
  });
}

function sizeOf({ value }: Read): number | undefined {
  return Array.isArray(value) ? value.length : undefined;
}
