/** Builds witnesses for register anomalies. */
import type { Anomaly } from '../../src/index.ts';
import { inOrder } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { unequal, WRITTEN, wrongValue } from '../lib/mismatch.ts';
import { listed } from '../lib/wording.ts';
import { capital } from './explainer.ts';
import type { ObjectContext } from './object-checker.ts';
import { isUpdate, type Read, type Update } from './operations.ts';
import type { Known, RegisterValue, Replacement } from './register-values.ts';

type Evidence = Omit<Anomaly, 'type'>;

const ORDER = 'All replicas must pick the same winner of two writes.';

/** A read returned a value whose write a later write had observed and overwritten. */
export function explainOverwritten(
  { explainer }: ObjectContext,
  { read, value, by }: { readonly read: Read; readonly value: RegisterValue; readonly by: Update },
): Evidence {
  const write = value.write!;
  const text = formatValue(value.value);
  const at = explainer.completions(read, by);
  return explainer.evidence({
    ops: [write, by, read],
    claim: `a read ${at(read)} returned ${text}, which was overwritten ${at(by)}`,
    mismatch: wrongValue(
      explainer.subject(read),
      `a result without the overwritten value ${text}`,
      read.value,
    ),
    steps: [
      `${capital(explainer.operation(write))} wrote ${text}, and had completed there when ${explainer.operation(by)} began.`,
      `So that overwrote ${text}.`,
      explainer.mustHaveSeen(read, by),
      `It still returned ${text}.`,
    ],
    detail: { value: value.value },
  });
}

/** A read that must have seen the value's write did not return it, but a later read does. */
export function explainBack(
  { explainer }: ObjectContext,
  wrong: { readonly read: Read; readonly value: RegisterValue; readonly replaced: Replacement },
): Evidence {
  const { read, value, replaced } = wrong;
  const { read: lacking, values, known } = replaced;
  const [text, instead] = [formatValue(value.value), formatValue(lacking.value)];
  const at = explainer.completions(read, lacking);
  return explainer.evidence({
    ops: [known.write, known.by, ...values.map(({ write }) => write!), lacking, read],
    claim: `a read ${at(read)} returned the old value ${text}, after a read ${at(lacking)} had returned ${instead} in its place`,
    mismatch: wrongValue(explainer.subject(read), `a result without the old value ${text}`, read.value),
    steps: [
      `${capital(explainer.operation(known.by))} ${isUpdate(known.by) ? 'wrote' : 'output'} ${text}.`,
      explainer.mustHaveSeen(lacking, known.by),
      `It returned ${instead}, which therefore wins over ${text}.`,
      explainer.mustHaveSeen(read, lacking),
      `It returned ${text} again. ${ORDER}`,
    ],
    detail: { value: value.value, replacedBy: lacking.value },
  });
}

/** Two reads that observed each other's writes returned different values. */
export function explainContradiction(
  { explainer }: ObjectContext,
  [before, read]: readonly [Read, Read],
  values: readonly RegisterValue[],
): Evidence {
  const ops = values.flatMap(({ write, settled }) => [write!, settled!.by]);
  const writes = inOrder(values.map(({ write }) => write!.begin)).map(String);
  const { both, time, difference } = explainer.disagreement(before, read);
  return explainer.evidence({
    ops: [...ops, before, read],
    claim: `${both} still disagreed at ${time}, long after the writes: ${difference}`,
    mismatch: unequal(explainer.subject(read, before), before.value, read.value),
    steps: [
      `Operations ${listed(writes)} wrote these values, early enough to have reached all replicas before both reads.`,
      `${capital(explainer.operation(before))} returned ${formatValue(before.value)}, and ` +
        `${explainer.operation(read)} returned ${formatValue(read.value)}.`,
      ORDER,
    ],
    detail: { values: [before.value, read.value] },
  });
}

export function explainEmpty({ explainer }: ObjectContext, read: Read, { write, by }: Known): Evidence {
  const did = isUpdate(by) ? 'written' : 'returned';
  const at = explainer.completions(read, by);
  return explainer.evidence({
    ops: [write, by, read],
    claim: `a read ${at(read)} returned nothing, although ${formatValue(by.value)} was ${isUpdate(by) ? 'written' : 'read'} ${at(by)}`,
    mismatch: wrongValue(
      explainer.subject(read),
      `${formatValue(write.value)}, or a value that replaces it`,
      read.value,
    ),
    steps: [
      `${capital(explainer.operation(by))} had ${did} ${formatValue(by.value)}.`,
      explainer.mustHaveSeen(read, by),
      'It returned nothing, as if the key had never been written.',
    ],
    detail: { value: by.value },
  });
}

/** A write that nothing can have overwritten is missing. */
export function explainLast(
  { explainer }: ObjectContext,
  { read, last, known }: { readonly read: Read; readonly last: Update; readonly known: Update | Read },
): Evidence {
  const at = explainer.completions(read, known);
  return explainer.evidence({
    ops: [last, known, read],
    claim:
      `a read ${at(read)} lacks the latest value ${formatValue(last.value)}, ` +
      `which was ${isUpdate(known) ? 'written' : 'read'} ${at(known)}`,
    mismatch: wrongValue(
      explainer.subject(read),
      `a result with the latest value, ${formatValue(last.value)}`,
      read.value,
    ),
    steps: [
      `${capital(explainer.operation(last))} wrote ${formatValue(last.value)} when all other writes that may have taken ` +
        'effect had ended: none of them can have overwritten it.',
      explainer.mustHaveSeen(read, known),
      `It returned ${formatValue(read.value)}.`,
    ],
    detail: { value: last.value },
  });
}

export function explainUnwrittenValue(
  { explainer }: ObjectContext,
  read: Read,
  { value, failedWrite }: RegisterValue,
): Evidence {
  const at = explainer.completions(read);
  return explainer.evidence({
    ops: failedWrite === undefined ? [read] : [failedWrite, read],
    claim: `a read ${at(read)} returned ${formatValue(value)}, which had not been written`,
    mismatch: wrongValue(explainer.subject(read), WRITTEN, read.value),
    steps: [
      `${capital(explainer.operation(read))} returned ${formatValue(value)}.`,
      failedWrite === undefined
        ? 'No write of it had begun when that completed.'
        : `Operation ${failedWrite.begin} tried to write it and failed, so it did not take effect; no other write of it had begun.`,
    ],
    detail: { value },
  });
}
