/** The first sign inside the system that something was wrong. It is usually close to the bug. */
import { logEventName } from '../../core/log-event-name.ts';
import { firstViolation } from '../../core/verdict/first-violation.ts';
import type { ConclusionInput, LogFact, ViolationFact } from './facts.ts';
import type { Scope } from './scope.ts';

/** A kind of line that a run has more often is routine. */
const RARE_MAX = 3;
const ALARMING = /\b(error|fatal|panic|exception|failed|corrupt|damaged|truncated|discard|lost|expired)/i;
/** faultline logs the errors of clients and the assertions of nodes, and reports both in other ways. */
const OF_HARNESS = /client-error|antithesis_|faultline/;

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

/** The first rare line between `sinceMs` and the failure that reports a problem of a new kind. */
export function rareLogLine(
  { logs, nodes }: ConclusionInput,
  sinceMs: number,
  scope: Scope,
): LogFact | undefined {
  const kinds = new Map<string, { readonly first: LogFact; count: number }>();
  for (const line of logs) {
    if (!ALARMING.test(line.text) || OF_HARNESS.test(line.text) || !nodes.includes(line.node)) continue;
    const name = logEventName(line.text);
    const kind = kinds.get(name) ?? { first: { kind: 'log', atMs: line.timeNs / 1e6, line }, count: 0 };
    kind.count++;
    kinds.set(name, kind);
  }
  return [...kinds.values()].find(
    ({ first, count }) => count <= RARE_MAX && first.atMs > sinceMs && first.atMs < scope.untilMs,
  )?.first;
}
