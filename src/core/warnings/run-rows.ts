/** The warnings about one run: what it has touched, and what its faults have left untested. */

import { type RefutedClaim, refutedClaimText } from '../failover/refuted-claim.ts';
import { type ReportedRivalry, reportedRivalryText } from '../failover/rivalry.ts';
import { type UntestedFailover, untestedFailoverText } from '../failover/summary.ts';
import { UNDECODED_STEP } from '../faults/protocol-step.ts';
import type { SlowRecovery, UntestedBound } from '../liveness/declared-bounds.ts';
import { slowRecoveryText, untestedBoundText } from '../liveness/recovery-text.ts';
import { type ChangedRecord, harmText } from '../verdict/changed-records.ts';
import { describeConnections, gapText, type OutsideDestination } from '../verdict/egress.ts';
import type { About, WarningRows } from './row.ts';

const EGRESS_VERBS = {
  allowed: 'the run allowed',
  shared: 'as "share" requests, the run allowed',
  blocked: 'the run blocked',
} as const;

/** The facts about a run, or about all seeds, that decide what the user can do about downtime. */
export interface DowntimeAdvice {
  readonly hasSchedule?: boolean;
  readonly hasOneFault?: boolean;
  readonly hasOneNemesis?: boolean;
  /** `--nemesis-targets one` was given. */
  readonly hasOneVictim?: boolean;
}

export const RUN_WARNINGS = {
  'leader-unknown': {
    accompaniesFailure: true,
    text: ({ subject }: About) =>
      `the selector "${subject}" chose a random node, because the target does not say how to find its leader; ` +
      'declare "leader", as docs/reference/clusters.md describes',
  },
  'user-files-changed': {
    accompaniesFailure: true,
    text: ({ copies }: { copies: string | null }) =>
      copies === null
        ? 'files of yours have changed, and not all of their earlier contents are saved'
        : `files of yours have changed; their earlier contents are in ${copies}`,
  },
  'changed-records': {
    accompaniesFailure: true,
    text: ({ records }: { records: readonly ChangedRecord[] }) => harmText(records),
  },
  'egress-unseen': {
    accompaniesFailure: true,
    text: (gap: About & { reason: string }) => gapText(gap),
  },
  egress: {
    accompaniesFailure: true,
    text: (data: { subject: OutsideDestination['outcome']; destinations: readonly OutsideDestination[] }) =>
      `${EGRESS_VERBS[data.subject]} ${describeConnections(data.destinations)}`,
  },
  // The subject is a note that the check of the client has stored in the scenario.
  'resource-note': { accompaniesFailure: true, text: ({ subject }: About) => subject },
  // A slow recovery in one seed may be a second bug, beside the failure of another seed.
  'slow-recovery': {
    accompaniesFailure: true,
    text: (slow: SlowRecovery) => `${slowRecoveryText(slow)} ${slow.reproduce}`,
  },
  'untested-bound': {
    accompaniesFailure: true,
    text: (bound: About & UntestedBound) => untestedBoundText(bound),
  },
  'refuted-leader': { accompaniesFailure: true, text: (data: RefutedClaim) => refutedClaimText(data) },
  'rival-leaders': { accompaniesFailure: true, text: (data: ReportedRivalry) => reportedRivalryText(data) },
  'unconfirmed-reads': {
    accompaniesFailure: true,
    text: ({ subject }: About) => `the check omits ${subject}`,
  },
  'untested-failover': {
    text: (untested: UntestedFailover) => untestedFailoverText(untested),
  },
  'undecoded-links': {
    text: ({ subject }: About) =>
      `no step fault tested the traffic ${subject}, which is encrypted or of an unknown protocol; to lose ` +
      `and delay its messages, run with --nemesis step --nemesis-option step=${UNDECODED_STEP}`,
  },
  'crash-between-requests': {
    text: ({ subject }: About) =>
      `no operation was in flight during a fault of the nemesis "${subject}", so the run tested only ` +
      'a restart between requests; raise --time-limit or --rate',
  },
  'mostly-down': {
    text: (data: DowntimeAdvice & { percent: number }) =>
      `the system was down for ${data.percent} % of the time under faults, which can hide wrong responses; ` +
      `if it has replicas, ${downtimeAdvice(data)}`,
  },
  'faults-withheld': {
    text: ({ withheldMs, timeLimitS }: { withheldMs: number; timeLimitS: number }) =>
      `faults were withheld for ${Math.round(withheldMs / 1000)} s of ${Math.round(timeLimitS)} s, because ` +
      'the system had been down, so the run had fewer faults than its --nemesis-interval suggests',
  },
  'heal-waited': {
    text: ({ waitedMs, timeLimitS }: { waitedMs: number; timeLimitS: number }) =>
      `no fault was injected for ${Math.round(waitedMs / 1000)} s of ${Math.round(timeLimitS)} s, because a heal ` +
      'waited for nodes to get ready; if they are only slow to start, raise --time-limit',
  },
  'never-synced': {
    text: ({ advice }: { advice: string }) =>
      'the nodes wrote files but never synced one under load, so a power failure can lose what they wrote; ' +
      `${advice}, or use a --workload that reads every write back, such as set`,
  },
  'files-beyond-disk-faults': {
    text: ({ files }: { files: readonly string[] }) =>
      `the disk faults did not reach ${files.join(', ')}, which the run wrote outside {data}; ` +
      'to test the storage of a server, make it keep its data in {data}',
  },
  'recovered-by-restart': {
    text: ({ subject, hasSchedule }: About & { hasSchedule: boolean }) =>
      `service ${subject} kept failing its probes with no fault active, and recovered only after a fault ` +
      'restarted it; to find out whether it recovers by itself, ' +
      (hasSchedule
        ? `remove the faults on ${subject} from the --schedule file`
        : `pass --nemesis-targets without ${subject}`),
  },
  'warm-up': {
    text: ({ warmUpMs }: { warmUpMs: number }) =>
      `the system failed requests for its first ${Math.round(warmUpMs / 1000)} s, also under a light load, ` +
      'and then kept serving, so the seed met only its warm-up; make `ready` or `setUp` wait until it serves',
  },
} as const satisfies WarningRows;

function downtimeAdvice({ hasSchedule, hasOneFault, hasOneNemesis, hasOneVictim }: DowntimeAdvice): string {
  // A run with a schedule accepts no options that choose faults.
  if (hasSchedule) return 'also schedule faults that hit only one node and outlast a failover';
  if (hasOneFault) return 'raise --time-limit, because the run had only one fault';
  const untried = [hasOneNemesis ? [] : 'a single --nemesis', hasOneVictim ? [] : '--nemesis-targets one']
    .flat()
    .join(', ');
  return `also try ${untried && `${untried} and `}a longer --nemesis-interval`;
}
