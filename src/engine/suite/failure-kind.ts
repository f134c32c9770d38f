/**
 * The identity of a failure. Its kind is what a single run shows. Its signature adds what the shrunk run
 * needs, which is the same under another seed, and usually differs for another bug.
 */
import { createHash } from 'node:crypto';
import type { Failure } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import { safePart } from '../../store/run-name.ts';
import type { CheckerAnomaly } from '../../views/seed.ts';
import type { FailureNeeds, TrackedFailure } from '../../views/suite-history.ts';
import { isError, type UnitLine, type UnitResult } from './unit.ts';

const DIGEST_CHARS = 6;

/** One way in which a run fails. */
export interface Symptom extends Failure {
  /** Names the target, the workload and the anomaly. Several failures may share it. */
  readonly id: string;
  readonly subject: string;
  readonly reason: string;
}

export type InvalidLine = UnitLine & UnitResult;

export function isInvalid(line: UnitLine): line is InvalidLine {
  return !isError(line) && line.valid === false;
}

export function subjectOf({ target, workload, bug }: Scenario): string {
  return `${target} ${workload}${bug === null ? '' : ` with bug ${bug}`}`;
}

function symptomOf(scenario: Scenario, { checker, type }: Failure, reason: string): Symptom {
  const { target, workload, bug } = scenario;
  const id = [target, workload, ...(bug === null ? [] : [bug]), checker, type].map(safePart).join('-');
  return { id, subject: subjectOf(scenario), checker, type, reason };
}

/** The most severe one. */
export function symptomOfLine({ scenario, anomalies, reasons }: UnitResult): Symptom {
  return symptomOf(scenario, anomalies[0]!, reasons[0] ?? '');
}

export function symptomsOf(scenario: Scenario, anomalies: readonly CheckerAnomaly[]): Symptom[] {
  return anomalies.map((each) => symptomOf(scenario, each, `${each.checker}: ${each.message}`));
}

export function kindOf(symptom: Symptom): string {
  return JSON.stringify([symptom.subject, symptom.checker, symptom.type, markerOf(symptom)]);
}

/** All crashes have one anomaly type, and so do all assertions. Their text tells them apart. */
export function markerOf({ checker, reason }: Symptom): string {
  if (checker === 'assertions') return reason.replace(/ on \S+ at [\d.]+ s$/, '');
  if (checker !== 'node-exits') return '';
  // Without what changes with the seed or with an unrelated edit: node, time, position and values.
  return reason
    .replace(/^.*? at [\d.]+ s: /, '')
    .replace(/, at .*/s, '')
    .replace(/^(uncaught .* \(exit code \d+\)); .*/s, '$1')
    .replaceAll(/"[^"]*"|[\w-]*\d[\w-]*/g, '_');
}

/** Without a shrunk run, the cell stands for what the failure needs. */
export function signatureOf(symptom: Symptom, needs: FailureNeeds | null, cell: string): string {
  const words = needs === null ? ['unshrunk'] : needs.concurrency ? ['concurrency'] : needs.faults;
  const digest = createHash('sha256').update(
    JSON.stringify([kindOf(symptom), needs === null ? cell : words]),
  );
  const name = safePart(words.join('-') || 'no-faults');
  return `${symptom.id}-${name}-${digest.digest('hex').slice(0, DIGEST_CHARS)}`;
}

/** Whether the text has the form of the signature of a shrunk failure. */
export function isSignature(text: string): boolean {
  return new RegExp(`^\\w[\\w.-]*(?<!-unshrunk)-[0-9a-f]{${DIGEST_CHARS}}$`).test(text);
}

/** Whether the failure with this signature may be the cause of the symptom. */
export function mayCause(signature: string, { id }: Symptom): boolean {
  return signature.startsWith(`${id}-`);
}

export interface Identified extends Symptom {
  readonly signature: string;
  readonly needs: FailureNeeds | null;
  readonly cell: string;
  /** Its shrink is incomplete, and experiments show that no shrunk failure accounts for it. */
  readonly isUnexplained?: boolean;
}

/** The same failure among earlier ones. If either was not shrunk, it must be in the same cell. */
export function sameAmong<T extends Symptom & Pick<TrackedFailure, 'signature' | 'needs' | 'cells'>>(
  earlier: readonly T[],
  found: Identified,
): T | undefined {
  const maySame = (each: T) =>
    (each.needs === null || (found.needs === null && !found.isUnexplained)) &&
    each.cells.includes(found.cell) &&
    kindOf(each) === kindOf(found);
  return earlier.find(({ signature }) => signature === found.signature) ?? earlier.find(maySame);
}
