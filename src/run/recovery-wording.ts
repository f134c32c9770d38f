/** Describes a missed bound and the failures after a deadline. `recovery-bounds.ts` decides the result. */

import { isDeliberate } from '../core/errors.ts';
import { startupMs } from '../core/faults/fault-record.ts';
import type { Judgement, MissedDeadline } from '../core/liveness/deadlines.ts';
import type { DeclaredBound } from '../core/liveness/declared-bounds.ts';
import type { Liveness } from '../core/liveness/liveness.ts';
import { hasEnded, type Outage, outageDurationNs, outageEndNs, partName } from '../core/liveness/outages.ts';
import { PERIOD_BEGINNINGS } from '../core/liveness/periods.ts';
import { NS_PER_S, seconds } from '../core/time.ts';
import { TRAITS } from '../core/verdict/anomaly-traits.ts';
import type { Anomaly } from '../core/verdict/verdict.ts';

const WITNESS_OPS_MAX = 6;

/** A system that fails most requests can keep its bound, and the summary must not hide those failures. */
export function lateFailuresNote(judgements: readonly Judgement[], withinS: number): string {
  const late = judgements.flatMap(({ period: { requests, beginNs, endNs } }) =>
    requests.filter((each) => each.invokedNs > beginNs + withinS * NS_PER_S && each.completedNs <= endNs),
  );
  const { length } = late.filter(({ response }) => !isDeliberate(response) && response !== 'abandoned');
  if (length === 0) return '';
  return `, counted to a single success, but ${length} of ${late.length} requests after the deadline failed`;
}

/** Other outputs date a heal by its completion, so a period that begins earlier needs an explanation. */
function startupSteps({ period }: Outage, { faults }: Liveness): string[] {
  const fault = faults.find((each) => {
    const healedNs = (each.untilMs ?? Infinity) * 1e6;
    return startupMs(each) > 0 && healedNs > period.beginNs && healedNs <= period.endNs;
  });
  if (fault === undefined) return [];
  return [
    `The heal completed at ${seconds(fault.untilMs! * 1e6)}, after it had waited ` +
      `${seconds(startupMs(fault) * 1e6)} for nodes to start. That time counts against the bound.`,
  ];
}

export function missAnomaly(
  { outage, late }: MissedDeadline,
  period: Judgement['period'],
  { kind, withinS }: DeclaredBound,
  liveness: Liveness,
): Anomaly {
  const { sinceNs, failed, isRecovery } = outage;
  const [part, begin, end] = [partName(outage.part), seconds(period.beginNs), seconds(period.endNs)];
  const length = `${hasEnded(outage) ? '' : 'at least '}${seconds(outageDurationNs(outage))}`;
  const offset = isRecovery ? '' : `, starting ${seconds(sinceNs - period.beginNs)}`;
  const startup = kind === 'recovery' && isRecovery ? startupSteps(outage, liveness) : [];
  const [situation, premise] =
    'node' in period
      ? [
          ` while ${period.node} was down`,
          `The nemesis ${period.nemesis} took ${period.node} down at ${begin}. ` +
            `That was the only fault until ${end}.`,
        ]
      : [
          `${offset} after ${startup.length > 0 ? 'nodes began to restart' : PERIOD_BEGINNINGS[period.after]}`,
          `No fault was active from ${begin} to ${end}.`,
        ];
  const deadline = seconds(sinceNs + withinS * NS_PER_S);
  const error = liveness.commonestError(failed);
  return {
    type: kind === 'recovery' ? 'late-recovery' : 'late-failover',
    ...TRAITS.outage,
    message:
      `${part} had no successful response for ${length}${situation}, ` +
      `but the ${kind} bound is ${withinS} s`,
    steps: [
      premise,
      ...startup,
      `${isRecovery ? 'The' : `After a success, requests began to fail at ${seconds(sinceNs)}, so the`} ` +
        `bound required ${part} to work again by ${deadline}.`,
      `After that deadline, ${late.length} of its requests failed or still waited. ` +
        `The most common error was: ${error}`,
      hasEnded(outage)
        ? `Its next successful response came at ${seconds(outage.recoveredNs)}.`
        : `No request to it succeeded from ${seconds(sinceNs)} to ${end}.`,
    ],
    ops: late.slice(0, WITNESS_OPS_MAX).map(({ index }) => index),
    span: { fromNs: sinceNs, untilNs: outageEndNs(outage) },
    detail: {
      part,
      sinceMs: sinceNs / 1e6,
      untilMs: outageEndNs(outage) / 1e6,
      boundMs: withinS * 1000,
      error,
    },
  };
}
