/**
 * The identity of a failure. Its kind is what a single run shows. Its signature adds what the shrunk run
 * needs, which is the same under another seed, and usually differs for another bug.
 */

import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { crashIdentity } from '../../core/crash.ts';
import type { Failure } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import { safePart } from '../../store/run-name.ts';
import type { CheckerAnomaly } from '../../views/seed.ts';
import type { FailureNeeds, TrackedFailure } from '../../views/suite-history.ts';
import { isRecordOf, legacyMarker } from './legacy-signature.ts';
import { identityOf, isError, type UnitLine, type UnitResult } from './unit.ts';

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

function symptomOf(scenario: Scenario, anomaly: Failure, reason: string): Symptom {
  const { target, workload, bug } = scenario;
  const { checker, type } = anomaly;
  const id = [target, workload, ...(bug === null ? [] : [bug]), checker, type].map(safePart).join('-');
  return { id, subject: subjectOf(scenario), ...identityOf(anomaly), reason };
}

/** The most severe one. */
export function symptomOfLine({ scenario, anomalies, reasons }: UnitResult): Symptom {
  return symptomOf(scenario, anomalies[0]!, reasons[0] ?? '');
}

export function symptomsOf(scenario: Scenario, anomalies: readonly CheckerAnomaly[]): Symptom[] {
  return anomalies.map((each) => symptomOf(scenario, each, `${each.checker}: ${each.message}`));
}

export function kindOf(symptom: Symptom): string {
  return kindWith(symptom, markerOf(symptom));
}

function kindWith({ subject, checker, type }: Symptom, marker: string): string {
  return JSON.stringify([subject, checker, type, marker]);
}

/**
 * All crashes have one anomaly type, and so do all assertions. The marker tells them apart. That of an
 * assertion has been exact since the first release, so it stays as it was.
 */
export function markerOf(symptom: Symptom): string {
  return symptom.crash === undefined ? legacyMarker(symptom) : crashIdentity(symptom.crash);
}

/** Either symptom may come from a release that stored no crash. */
export function isSameKind(a: Symptom, b: Symptom): boolean {
  if ((a.crash === undefined) === (b.crash === undefined)) return kindOf(a) === kindOf(b);
  return kindWith(a, '') === kindWith(b, '') && (a.crash === undefined ? isRecordOf(a, b) : isRecordOf(b, a));
}

/** Whether a stored list of kinds, of this release or an earlier one, has that of the symptom. */
export function hasKind(kinds: readonly string[], symptom: Symptom): boolean {
  return kinds.includes(kindOf(symptom)) || kinds.includes(kindWith(symptom, legacyMarker(symptom)));
}

/** Without a shrunk run, the cell stands for what the failure needs. */
export function signatureOf(symptom: Symptom, needs: FailureNeeds | null, cell: string): string {
  return signatureWith(symptom.id, kindOf(symptom), needs, cell);
}

/** The signature that releases up to 0.4.0 gave a shrunk failure. Several crashes may share it. */
export function legacySignatureOf(failure: Signed): string {
  const { signature, needs } = failure;
  if (needs === null || failure.crash === undefined) return signature;
  const legacy = signatureWith('', kindWith(failure, legacyMarker(failure)), needs, '');
  return signature.slice(0, -DIGEST_CHARS) + legacy.slice(-DIGEST_CHARS);
}

/** The signature of a symptom that a known failure accounts for. That failure may have a legacy one. */
export function signatureAs(known: Pick<Identified, 'signature' | 'needs'>, symptom: Symptom): string {
  return symptom.crash && known.needs ? signatureOf(symptom, known.needs, '') : known.signature;
}

function signatureWith(id: string, kind: string, needs: FailureNeeds | null, cell: string): string {
  const words = needs === null ? ['unshrunk'] : needs.concurrency ? ['concurrency'] : needs.faults;
  const digest = createHash('sha256').update(JSON.stringify([kind, needs === null ? cell : words]));
  const name = safePart(words.join('-') || 'no-faults');
  return `${id}-${name}-${digest.digest('hex').slice(0, DIGEST_CHARS)}`;
}

/** Whether the text has the form of the signature of a shrunk failure. */
export function isSignature(text: string): boolean {
  return new RegExp(`^\\w[\\w.-]*(?<!-unshrunk)-[0-9a-f]{${DIGEST_CHARS}}$`).test(text);
}

/** Whether the failure with this signature may be the cause of the symptom. */
export function mayCause(signature: string, { id }: Symptom): boolean {
  return signature.startsWith(`${id}-`);
}

/** Whether the signature is that of the symptom, with some of these nemeses or none as what it needs. */
export function isSignatureOf(signature: string, symptom: Symptom, nemeses: readonly string[]): boolean {
  const subsets: string[][] = [[]];
  for (const name of nemeses.filter((each) => signature.includes(safePart(each))).toSorted())
    subsets.push(...subsets.map((subset) => [...subset, name]));
  const needs = subsets.map((faults) => ({ faults, concurrency: false }));
  return [...needs, { faults: [], concurrency: true }].some(
    (each) => signatureOf(symptom, each, '') === signature,
  );
}

export interface Identified extends Symptom {
  readonly signature: string;
  readonly needs: FailureNeeds | null;
  readonly cell: string;
  /** Its shrink is incomplete, and experiments show that no shrunk failure accounts for it. */
  readonly isUnexplained?: boolean;
}

export type Signed = Symptom & Pick<Identified, 'signature' | 'needs'>;

/** The signatures are equal, or would be if no earlier release had made one of them. */
export function isSameFailure(earlier: Signed, found: Signed): boolean {
  if (earlier.signature === found.signature) return true;
  const hasSameNeeds = found.needs !== null && isDeepStrictEqual(earlier.needs, found.needs);
  return found.crash !== undefined && hasSameNeeds && isSameKind(earlier, found);
}

/** The same failure among earlier ones. If either was not shrunk, it must be in the same cell. */
export function sameAmong<T extends Symptom & Pick<TrackedFailure, 'signature' | 'needs' | 'cells'>>(
  earlier: readonly T[],
  found: Identified,
): T | undefined {
  const maySame = (each: T) =>
    (each.needs === null || (found.needs === null && !found.isUnexplained)) &&
    each.cells.includes(found.cell) &&
    isSameKind(each, found);
  return earlier.find((each) => isSameFailure(each, found)) ?? earlier.find(maySame);
}
