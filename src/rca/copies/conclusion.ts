/** Makes the conclusion of a run from the copies of its value, unless its decoded calls say more. */
import type { History } from '../../core/history/history.ts';
import type { Cause } from '../../views/report.ts';
import type { ConclusionInput } from '../conclusion/facts.ts';
import type { Diagnosis } from '../conclusion/mechanisms/diagnosis.ts';
import { novelLogLine } from '../conclusion/novel-log-line.ts';
import { requestOf } from '../conclusion/operation-facts.ts';
import { endMsOf } from '../conclusion/scope.ts';
import { storyOf } from '../conclusion/story.ts';
import { indeterminateError } from '../conclusion/symptoms.ts';
import { clauseOf, noFaultClause } from '../conclusion/wording/clauses.ts';
import { faultCounts, faultNoun } from '../conclusion/wording/faults.ts';
import { logClause } from '../conclusion/wording/log-line.ts';
import { outcomeSentence } from '../conclusion/wording/outcome.ts';
import { listed, moment, quotation, sentence } from '../conclusion/wording/phrases.ts';
import { remainingStallClauses } from '../conclusion/wording/stalls.ts';
import { Clauses, type SiteOf, writeText } from './clauses.ts';
import type { Finding, KnownFinding } from './finding.ts';
import { findingSentences } from './sentences.ts';
import type { Suspect } from './suspects.ts';

type Defect = NonNullable<Cause['diagnosis']>;

const DEFECTS: Readonly<Record<KnownFinding['kind'], Defect>> = {
  lost: { stage: 'durable', defect: 'missing' },
  forgotten: { stage: 'durable', defect: 'missing' },
  'restarted-leader': { stage: 'durable', defect: 'missing' },
  failover: { stage: 'replicated', defect: 'missing' },
  'former-leader-write': { stage: 'replicated', defect: 'out-of-order' },
  'former-leader-read': { stage: 'observed', defect: 'missing' },
  'shared-term': { stage: 'replicated', defect: 'out-of-order' },
  comeback: { stage: 'replicated', defect: 'out-of-order' },
  stale: { stage: 'observed', defect: 'missing' },
  unreplicated: { stage: 'replicated', defect: 'missing' },
  overwritten: { stage: 'retained', defect: 'out-of-order' },
  'not-recovered': { stage: 'restored', defect: 'missing' },
  'applied-late': { stage: 'observed', defect: 'missing' },
  'not-applied': { stage: 'unknown', defect: 'unknown' },
  concurrent: { stage: 'unknown', defect: 'unknown' },
  unreadable: { stage: 'durable', defect: 'missing' },
  rejected: { stage: 'acknowledged', defect: 'missing' },
  repeated: { stage: 'applied', defect: 'repeated' },
};
/** The decoded calls of one node cannot show whether another node had a copy at these stages. */
const STAGES_OF_COPIES: readonly Diagnosis['stage'][] = [
  'durable',
  'restored',
  'observed',
  'returned',
  'resumed',
  'unknown',
];
/** A change of leader breaks many calls, and the decoded ones cannot show which of them concern the write. */
const KINDS_OF_FAILOVER: readonly Finding['kind'][] = [
  'failover',
  'restarted-leader',
  'former-leader-write',
  'former-leader-read',
  'shared-term',
  'comeback',
];
const FAULTS_LISTED_MAX = 3;

/** False if the experiments could change the conclusion only by showing a failover. */
export function mayNeedCopies(diagnosis: Diagnosis | undefined): boolean {
  return diagnosis === undefined || STAGES_OF_COPIES.includes(diagnosis.stage);
}

/** Whether a decisive finding replaces this diagnosis of the decoded calls. */
export function supersedes(finding: Finding, diagnosis: Diagnosis | undefined): boolean {
  return mayNeedCopies(diagnosis) || KINDS_OF_FAILOVER.includes(finding.kind);
}

/** Decoded calls quote statements and source lines, so they lead unless the data had several copies. */
export function isDecisive(
  finding: Finding | undefined,
  diagnosis: Diagnosis | undefined,
): finding is KnownFinding {
  if (finding === undefined || finding.kind === 'unknown') return false;
  const { kind, trail, leaders } = finding;
  if (diagnosis === undefined || diagnosis.stage === 'unknown' || KINDS_OF_FAILOVER.includes(kind))
    return true;
  // The calls show only how the reads have failed.
  if (kind === 'unreadable') return true;
  if (kind === 'stale' || kind === 'unreplicated' || !mayNeedCopies(diagnosis)) return false;
  const storing = trail.nodes.filter((node) => trail.filesOf(node).length > 0);
  // The calls show only that a replica has not returned the write, and not that it had stored the write.
  if (kind === 'applied-late' || kind === 'not-applied')
    return (
      diagnosis.stage === 'observed' &&
      storing.includes(finding.node) &&
      trail.receiptsOf(finding.node, finding.at).some(({ from }) => storing.includes(from))
    );
  // A read cannot have gone wrong by missing a write that its nodes had lost.
  if (diagnosis.stage === 'returned') return kind === 'lost' || kind === 'forgotten';
  return diagnosis.stage === 'observed' || leaders.terms.length > 0 || storing.length > 1;
}

export function conclusionOfCopies(
  input: ConclusionInput,
  finding: KnownFinding,
  siteOf: SiteOf,
): Required<Pick<Cause, 'conclusion' | 'diagnosis'>> {
  const story = storyOf(input);
  // The finding already says whether the read has reached another node.
  const response = story.response && { ...story.response, isLocal: false };
  const violation = story.facts.find(({ kind }) => kind === 'violation');
  const context = [
    ...unknownOutcome(input.history, finding.suspect),
    ...neededFaults(input),
    ...remainingStallClauses(input),
    ...(violation ? [clauseOf(violation, undefined, input)] : loggedClue(input, finding)),
  ];
  return {
    conclusion: [
      ...findingSentences(finding, input.faults, siteOf),
      ...context.map((clause) => sentence(clause, input.nodes)),
      outcomeSentence({ ...story, response }, input, undefined),
    ],
    diagnosis: DEFECTS[finding.kind],
  };
}

/** The decoded calls show which copy a read used, and the repeated read shows whether that copy only lags. */
export function repeatedReadSentences(
  finding: Finding | undefined,
  diagnosis: Diagnosis | undefined,
): string[] {
  if (diagnosis?.stage !== 'observed' || !finding?.path?.later?.isHealed) return [];
  return new Clauses(finding, [], () => undefined).laterRead().map((clause) => sentence(clause, []));
}

/**
 * The error of a write that was never acknowledged may say what the system did with it, such as a rollback.
 * The copies of a repeated write may come from any of its attempts, so the clause is about the last one.
 */
function unknownOutcome(history: History, suspect: Suspect): string[] {
  if (history.outcomeOf(suspect.op) !== 'info') return [];
  const request = requestOf(history, suspect.op);
  const attempts = Array.from({ length: history.length }, (_, op) => op)
    .filter((op) => history.typeAt(op) === 'invoke')
    .filter((op) => op === suspect.op || (suspect.isId && requestOf(history, op) === request));
  const last = attempts.at(-1)!;
  const error = indeterminateError(history, last);
  if (error === undefined) return [];
  const subject = `${attempts.length > 1 ? 'the last attempt of ' : ''}${writeText(history, suspect)}`;
  const when = moment(endMsOf(history, last));
  return [`${subject} ended with an unknown outcome at ${when}; its error was ${quotation(error)}`];
}

/** If a node had the write and did not use it, only what it has logged since a fault may say why. */
function loggedClue(input: ConclusionInput, finding: KnownFinding): string[] {
  const isUnexplained = finding.kind === 'not-applied' || finding.kind === 'not-recovered';
  if (!isUnexplained || finding.path?.later?.hasWrite) return [];
  const readMs = finding.trail.differences.msAt(finding.at);
  const fault = input.faults.findLast(({ atMs, nodes }) => atMs < readMs && nodes.includes(finding.node));
  const line = fault && novelLogLine(input, { sinceMs: fault.atMs, nodes: [finding.node] });
  return line === undefined ? [] : [logClause(line)];
}

function neededFaults(input: ConclusionInput): string[] {
  const { faults, isMinimal } = input;
  if (faults.length === 0) return [noFaultClause(input)];
  if (!isMinimal) return [];
  const names = faults.map((fault) => `the ${faultNoun(fault)} at ${moment(fault.atMs)}`);
  return [`the failure needs ${faults.length > FAULTS_LISTED_MAX ? faultCounts(faults) : listed(names)}`];
}
