/** The headlines of anomalies whose view, if they have one, knows nothing more specific. */
import { capitalised } from './format.ts';

/** Type names are stored in runs and cannot change; these would not be understood as they are. */
const HEADLINES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'always-violated': 'Assertion failed',
    'below-quorum': 'Member removed without a quorum',
    'causal-violation': 'Causal violation: a read returned an overwritten value',
    'clock-not-healed': 'Clock still skewed after the last heal',
    'double-effect': 'A job took effect more than once',
    'doubled-member': 'Member added twice',
    'doubled-run': 'Duplicate run of a schedule',
    G1a: 'G1a: aborted read',
    G1b: 'G1b: intermediate read',
    'half-migrated': 'Partially migrated row',
    internal: 'Internal inconsistency: a transaction contradicts itself',
    interrupted: 'An operation did not succeed under tolerated faults',
    'dropped-request': 'Requests failed while pods were replaced',
    'killed-after-grace': 'A server outlasted its grace period, and lost requests',
    'log-pattern': 'A log line matches the pattern',
    lost: 'Acknowledged data was lost',
    'lost-in-flight': 'A graceful shutdown lost a request in flight',
    'lost-update': 'Lost update: transactions overwrote the same version',
    'no-echo': 'An echo did not succeed',
    'non-monotonic-read': 'Non-monotonic read',
    'non-repeatable-read': 'Non-repeatable read',
    'not-my-last-write': 'A transaction read an overwritten write of its own',
    'not-my-own-write': 'A transaction missed its own write',
    'not-settled': 'The cluster did not converge',
    'nothing-kept': 'No cache hits',
    refused: 'Never succeeded without any fault',
    'refused-again': 'An acknowledged job was rejected on resubmission',
    'shown-twice': 'Duplicate element in a list',
    'strong-convergence': 'Replicas with the same updates differ',
    stampede: 'Cache stampede',
    'thin-air-read': 'Garbage read: a value that was never written',
    'too-high': 'Estimate too high',
    'too-low': 'Estimate too low',
    'turned-away-without-need': 'Request shed without overload',
    'two-leases': 'Overlapping leases of one job',
    'two-operators': 'An operator acted without the lease',
    'two-runners': 'A job continued after a takeover',
    unanswered: 'Timeouts without any fault',
    'unasked-job': 'Unexpected job',
    'unexpected-error': 'Unexpected error without any fault',
    unhealthy: 'A node did not recover',
    'unreachable-reached': 'Unreachable code was reached',
    'untrue-event': 'False event',
    'untrue-status': 'False status',
    'unwanted-effect': 'A cancelled or abandoned job took effect',
    'urgent-turned-away': 'High-priority requests were shed first',
    'work-in-vain': 'Wasted work under overload',
    'wrong-account': 'Wrong charge to a tenant',
    'wrong-end': 'A job ended without a cause',
    'wrong-fault': 'The tested harness misreported a fault of its own experiment',
  }),
);

/** By default the type in words: `Lost job`. */
export function typeHeadline(type: string): string {
  return HEADLINES.get(type) ?? capitalised(type.replaceAll('-', ' '));
}
