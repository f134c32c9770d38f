/** Describes the outages that have no excuse, of the whole system or of one function. */

import {
  type Anomaly,
  earlyRequests,
  type Mismatch,
  type Outage,
  outageEndNs,
  seconds,
} from '../../src/index.ts';
import { inWords } from '../lib/mismatch.ts';
import { witnessOf } from '../lib/outage-wording.ts';
import { counted, msOf } from '../lib/wording.ts';

/** `after` names the event from which the system had to recover. */
export function recoveryAnomaly(outage: Outage, boundNs: number, after: string): Anomaly {
  const { part, period, sinceNs, waiting } = outage;
  const observedNs = Math.min(boundNs, period.endNs - sinceNs);
  const silence = `no successful response within ${seconds(observedNs)} of ${after} at ${seconds(sinceNs)}`;
  const times = { healMs: msOf(sinceNs), boundMs: msOf(observedNs) };
  const span = { fromNs: sinceNs, untilNs: Math.max(sinceNs + observedNs, outageEndNs(outage)) };
  const mismatch = (count: number): Mismatch =>
    inWords(
      responsesSubject(part, `after ${after} at ${seconds(sinceNs)}`),
      `a successful response within ${seconds(observedNs)}`,
      `none in that time, for ${counted(count, 'operation')}`,
    );
  if (part.kind === 'system') {
    const due = waiting.filter(({ invokedNs }) => invokedNs <= sinceNs + boundNs);
    const message = `${silence} (${counted(due.length, 'operation')} invoked)`;
    return {
      type: 'unavailable',
      message,
      mismatch: mismatch(due.length),
      ops: witnessOf(due),
      span,
      detail: { ...times, asked: due.length },
    };
  }
  const early = earlyRequests(outage, boundNs);
  return {
    type: 'partly-unavailable',
    message: `${part.name} got ${silence}, although it worked before and other operations succeed again`,
    mismatch: mismatch(early.length),
    ops: witnessOf(early),
    span,
    detail: { ...times, f: part.name, asked: early.length },
  };
}

export function stallAnomaly(outage: Outage, boundNs: number): Anomaly {
  const { part, sinceNs, failed } = outage;
  const untilNs = outageEndNs(outage);
  const span = { fromNs: sinceNs, untilNs };
  const when = `for ${seconds(untilNs - sinceNs)} from ${seconds(sinceNs)} on`;
  const silence = `no successful response ${when}, with no fault active`;
  const [ops, asked] = [witnessOf(failed), failed.length];
  const detail = { sinceMs: msOf(sinceNs), untilMs: msOf(untilNs), boundMs: msOf(boundNs), asked };
  const mismatch = inWords(
    responsesSubject(part, `from ${seconds(sinceNs)} on, with no fault active`),
    `a successful response within ${seconds(boundNs)}`,
    `none for ${seconds(untilNs - sinceNs)}, in which ${counted(asked, 'operation')} did not succeed`,
  );
  if (part.kind === 'system')
    return {
      type: 'unavailable',
      message: `${silence} (${counted(asked, 'operation')} invoked)`,
      mismatch,
      ops,
      span,
      detail,
    };
  const message = `${part.name} got ${silence}, while other operations succeeded`;
  return { type: 'partly-unavailable', message, mismatch, ops, span, detail: { ...detail, f: part.name } };
}

function responsesSubject(part: Outage['part'], when: string): string {
  return `the responses ${part.kind === 'system' ? 'of the system' : `to ${part.name}`} ${when}`;
}
