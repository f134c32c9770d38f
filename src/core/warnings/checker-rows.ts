/** The warnings of the bundled checkers. A user's checker returns plain sentences, which are `untyped`. */
import { counted, listed } from '../wording.ts';
import type { About, WarningRows } from './row.ts';

export const ADD_TEST_COMMAND =
  'add a test command, such as /opt/antithesis/test/v1/main/parallel_driver_NAME, to a service';

export const CHECKER_WARNINGS = {
  untyped: { text: ({ subject }: About) => subject },
  'untested-in-run': { text: ({ text }: About & { text: string }) => text },
  'mostly-errors': {
    text: () =>
      'most operations ended with an error although no fault was active, so little was tested; ' +
      'if the system is slow to start, pass --load-delay, and otherwise lower --rate',
  },
  'mostly-not-leader': {
    text: () =>
      'most operations went to a node that does not lead, and were rejected, so little was tested; ' +
      'declare "leader" and "followLeader: true", as docs/reference/clusters.md describes',
  },
  'unexpected-errors': {
    text: ({ subject, count, scope }: About & { count: number; scope: string }) =>
      `${count} of ${scope} ended with an unexpected error, most often: ${subject}; ` +
      'to fail on any such error, pass --also-check client-errors',
  },
  'early-errors': {
    text: ({ subject, errors }: About & { errors: string }) =>
      `with no fault active, operations that overlapped the first success (${subject}) ended with errors, ` +
      `which do not count because the system may have been warming up: ${errors}`,
  },
  'unawaited-operations': {
    text: ({ subject, cause }: About & { cause: string | undefined }) =>
      `the loss of some operations (${subject}) would go unnoticed: ${cause ?? 'the client did not wait for their results'}`,
  },
  'rate-limited': {
    text: ({ advice }: { advice: string }) =>
      `the system's rate limit turned away some operations; ${advice}`,
  },
  'records-unchecked': {
    text: ({ subject }: About) => `no record of ${subject} was checked after its creation`,
  },
  'no-final-list': {
    text: ({ subject }: About) => `no final list of ${subject} succeeded, so its lists may never catch up`,
  },
  'final-list-incomplete': {
    text: ({ subject }: About) =>
      `the final list of ${subject} was incomplete, so a record may be missing from it unnoticed`,
  },
  'list-may-be-cut': {
    text: ({ subject, limit }: About & { limit: number | undefined }) =>
      `the final list of ${subject} lacks records, but no list had more than ${limit}, so the server may cut ` +
      'it there; describe its pages, or raise "listLimit" if the server never cuts it',
  },
  'one-updated-field': {
    text: ({ subject }: About) =>
      `updates of ${subject} change only one field, so they cannot undo each other; ` +
      'add a second text field to the example',
  },
  'whole-record-updates': {
    text: ({ subject }: About) =>
      `updates of ${subject} send whole records, so the run does not test whether concurrent updates of ` +
      'different fields undo each other; if the server accepts part of a record, send {changes}',
  },
  'only-reads': { text: () => 'the history has only reads, so it cannot show a lost or stale write' },
  'stricter-check-undecided': {
    text: ({ subject, promise }: About & { promise: string }) =>
      `a short search could not decide whether ${promise}; ${subject} searches for longer`,
  },
  'excused-operations': {
    text: ({ reason, advice }: About & { reason: string; advice: string }) => `${reason}; ${advice}`,
  },
  'malformed-responses': {
    text: ({ first }: About & { first: string }) => `malformed responses were not checked: ${first}`,
  },
  'unpolled-messages': {
    text: ({ count }: { count: number }) =>
      `${count} of the committed messages were never polled, and no consumer's polls show whether they are lost`,
  },
  'unchecked-replacements': {
    text: ({ count }: { count: number }) =>
      `graceful-shutdown has not judged ${counted(count, 'replacement')} of pods, which met another fault, hit ` +
      "pods behind another Service, or left the clients' Service no ready pod; name one nemesis and its targets",
  },
  'tests-unaffected': {
    text: ({ subject }: About) =>
      `no fault made ${subject} fail; check that they use the run's nodes, and not a server of their own`,
  },
  // It also qualifies the verdict in the headline.
  'liveness-only': {
    text: ({ tcpOnlyPorts }: { tcpOnlyPorts: readonly string[] }) =>
      `only liveness was checked, so wrong responses and lost data would go unnoticed; ${ADD_TEST_COMMAND}` +
      (tcpOnlyPorts.length === 0
        ? ''
        : `; ${listed(tcpOnlyPorts)} got only a TCP probe, which passes even if every request fails; ` +
          'if a port serves HTTP, set `app_protocol: http` in its entry under `ports`'),
  },
  'loopback-ports': {
    text: ({ subject }: About) =>
      `nothing outside its container can reach ${subject}, because the service listens only on ` +
      'a loopback address; make it listen on 0.0.0.0',
  },
} as const satisfies WarningRows;
