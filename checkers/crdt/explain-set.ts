/** Builds witnesses for set anomalies. */
import { formatValue } from '../lib/findings.ts';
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
  return explainer.evidence({
    ops: isAdd ? [known, read] : [add, known, read],
    claim: `${explainer.op(read)} lacks ${value}, which ${explainer.operation(known)} had ${isAdd ? 'added' : 'shown'}`,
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
  return explainer.evidence({
    ops: [element.firstAdd, shownBy, removal, read].filter((op) => op !== undefined),
    claim: `${explainer.op(read)} shows ${value}, which ${explainer.operation(removal)} had removed`,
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
  return explainer.evidence({
    ops: failedAdd === undefined ? [read] : [failedAdd, read],
    claim: `${explainer.op(read)} shows ${formatValue(value)}, which had not been added`,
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
    lacking,
  }: { readonly element: Element; readonly showing: Read; readonly lacking: Read },
) {
  const value = formatValue(element.value);
  return explainer.evidence({
    ops: [element.firstAdd!, element.firstRemoval!, showing, lacking],
    claim: `${explainer.op(showing)} shows ${value}, and ${explainer.operation(lacking)} does not`,
    steps: [
      `All adds and removals of ${value} were acknowledged early enough to have reached all replicas before both reads.`,
      `${capital(explainer.operation(showing))} shows ${value}.`,
      `${capital(explainer.operation(lacking))} does not: the replicas have not converged.`,
    ],
    detail: { element: element.value },
  });
}
