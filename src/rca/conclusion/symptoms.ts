/** The first sign inside the system that something was wrong. It is usually close to the bug. */

import { isHarnessLine } from '../../core/harness-lines.ts';
import { logEventName } from '../../core/log-event-name.ts';
import type { LogLine } from '../../core/log-line.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import { firstViolation } from '../../core/verdict/first-violation.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import { type ConclusionInput, fieldsOf, type LogFact, type ViolationFact } from './facts.ts';
import type { Scope } from './scope.ts';

/** A kind of line that a run has more often is routine. */
const RARE_MAX = 3;
const ALARMING = /\b(error|fatal|panic|exception|failed|corrupt|damaged|truncated|discard|lost|expired)/i;
/** A conclusion takes elections and restarts from other evidence, and does not quote their lines. */
const ROUTINE = /\b(became|voted|recovered|ready|start(ed|ing)|listening)\b/i;

/** The lines of one kind differ only in their values. */
interface LineKind {
  readonly first: LogFact;
  count: number;
}

export function isOutage(anomaly: Anomaly): boolean {
  return anomalyTraits(anomaly).symptom === 'outage';
}

/** The error that clients got most often during an outage, if its checker has recorded that. */
export function outageError(anomaly: Anomaly): string | undefined {
  const { error } = fieldsOf(anomaly.detail);
  return isOutage(anomaly) && typeof error === 'string' ? error : undefined;
}

/** The first violated invariant or assertion, or the first crash, unless that is the anomaly itself. */
export function earlierViolation(
  { results, anomaly, faults, isMinimal }: ConclusionInput,
  scope: Scope,
): ViolationFact | undefined {
  const violation = firstViolation(results);
  if (violation === undefined || violation.message === anomaly.message) return undefined;
  const atMs = violation.atNs / 1e6;
  const firstFaultMs = faults[0]?.atMs ?? Infinity;
  const isBeforeFaults = !isMinimal && atMs < firstFaultMs && firstFaultMs <= scope.untilMs;
  return atMs <= scope.untilMs ? { kind: 'violation', atMs, violation, isBeforeFaults } : undefined;
}

/**
 * Considers the rare kinds of line that first appear between `sinceMs` and the failure, and returns the first
 * line that reports a problem. A witness of one operation explains little, so in a minimal run without such
 * a line, this returns the last rare line of the witness's node.
 */
export function rareLogLine(input: ConclusionInput, sinceMs: number, scope: Scope): LogFact | undefined {
  const isAnyKind = input.isMinimal && input.faults.length > 0 && scope.ops.length <= 1;
  const candidates = input.logs.filter(
    ({ text }) => ALARMING.test(text) || (isAnyKind && !ROUTINE.test(text)),
  );
  // Beside the error that clients got, a rare line of a node that they did not use would only mislead.
  const rare = kindsOf(candidates, outageError(input.anomaly) === undefined ? input.nodes : scope.nodes)
    .filter(({ count }) => count <= RARE_MAX)
    .map(({ first }) => first)
    .filter(({ atMs }) => atMs > sinceMs && atMs < scope.untilMs);
  return (
    rare.find(({ line }) => ALARMING.test(line.text)) ??
    rare.findLast(({ line }) => scope.nodes.includes(line.node))
  );
}

/**
 * A node that rejects every request often logs the reason each time, such as an exhausted connection pool.
 * This function returns the problem that the witness's nodes logged most often during an outage.
 */
export function outageLogLine({ anomaly, logs }: ConclusionInput, scope: Scope): LogFact | undefined {
  if (!isOutage(anomaly)) return undefined;
  const problems = logs.filter(
    ({ text, timeNs }) => timeNs / 1e6 > scope.fromMs && timeNs / 1e6 < scope.untilMs && ALARMING.test(text),
  );
  const [commonest] = kindsOf(problems, scope.nodes).sort((a, b) => b.count - a.count);
  return commonest !== undefined && commonest.count > 1 ? commonest.first : undefined;
}

/** Groups the lines that the programs of these nodes have logged. */
function kindsOf(lines: readonly LogLine[], nodes: readonly string[]): LineKind[] {
  const kinds = new Map<string, LineKind>();
  for (const line of lines) {
    if (isHarnessLine(line.text) || !nodes.includes(line.node)) continue;
    const name = logEventName(line.text);
    const kind = kinds.get(name) ?? { first: { kind: 'log', atMs: line.timeNs / 1e6, line }, count: 0 };
    kind.count++;
    kinds.set(name, kind);
  }
  return [...kinds.values()];
}
