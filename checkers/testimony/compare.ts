/** Compares the harness's record with the ground truth from the system under test. */

import type { Mismatch, NewOp } from '../../src/index.ts';
import { inWords, outOfRange, unequal } from '../lib/mismatch.ts';
import { counted, msOf } from '../lib/wording.ts';
import { CUT, type ObservedFault, type Report, type SeenRequest } from './report.ts';

/** A discrepancy between the two records. */
export interface Contradiction {
  readonly type: string;
  readonly message: string;
  /** The ground truth is the expected side, and the harness's record the observed one. */
  readonly mismatch: Mismatch;
}

/** The first contradiction of each kind. */
export function contradictionsIn(report: Report, isFaulty: boolean): Contradiction[] {
  const { history, requests, faults } = report;
  return [
    ...backwards(history),
    ...requestsAgainst(history, requests),
    ...faultsAgainst(history, faults),
    ...verdictAgainst(report, isFaulty),
  ];
}

function ms(timeNs: number): string {
  return `${(timeNs / 1e6).toFixed(3)} ms`;
}

function backwards(history: readonly NewOp[]): Contradiction[] {
  const at = history.findIndex((op, i) => i > 0 && op.timeNs < history[i - 1]!.timeNs);
  if (at < 0) return [];
  const times = `${ms(history[at - 1]!.timeNs)}, then ${ms(history[at]!.timeNs)}`;
  const mismatch = outOfRange(
    `the recorded time of event ${at}`,
    { min: msOf(history[at - 1]!.timeNs) },
    msOf(history[at]!.timeNs),
    'ms',
  );
  return [{ type: 'wrong-time', message: `the times of the history run backwards: ${times}`, mismatch }];
}

/**
 * The harness records an operation when it sends it, so both records list the same requests in the same
 * order.
 */
function requestsAgainst(history: readonly NewOp[], requests: readonly SeenRequest[]): Contradiction[] {
  const asked = history.flatMap((op, at) => (op.process !== 'nemesis' && op.type === 'invoke' ? [at] : []));
  for (const [i, request] of requests.entries()) {
    const at = asked[i];
    const found =
      at === undefined ? missing(request) : (mismatch(history[at]!, request) ?? ending(history, at, request));
    if (found !== null) return [found];
  }
  if (asked.length === requests.length) return [];
  return [
    {
      type: 'unrecorded',
      message: 'the history has operations that the system never received',
      mismatch: unequal('the number of recorded operations', requests.length, asked.length),
    },
  ];
}

function describeRequest({ process, f, key, askedNs }: SeenRequest): string {
  return `the ${f} of key ${key} that process ${process} sent at ${ms(askedNs)}`;
}

function missing(request: SeenRequest): Contradiction {
  return {
    type: 'unrecorded',
    message: `the history does not have ${describeRequest(request)}`,
    mismatch: inWords(describeRequest(request), 'recorded', 'not recorded'),
  };
}

/**
 * Describes an invocation that does not match the request. If only one field differs, that field is blamed.
 */
function mismatch(op: NewOp, request: SeenRequest): Contradiction | null {
  const isSame = op.f === request.f && op.key === request.key && same(op.value, request.value);
  if (!isSame) return missing(request);
  if (op.process !== request.process) {
    const message = `${describeRequest(request)} is recorded under process ${op.process}`;
    return {
      type: 'process-reused',
      message,
      mismatch: unequal(`the recorded process of ${describeRequest(request)}`, request.process, op.process),
    };
  }
  if (op.timeNs === request.askedNs) return null;
  return {
    type: 'wrong-time',
    message: `${describeRequest(request)} is recorded at ${ms(op.timeNs)}`,
    mismatch: unequal(
      `the recorded time of ${describeRequest(request)}`,
      msOf(request.askedNs),
      msOf(op.timeNs),
      'ms',
    ),
  };
}

/** A recorded outcome may be less informative than the ground truth, but must not contradict it. */
function ending(history: readonly NewOp[], at: number, request: SeenRequest): Contradiction | null {
  const end = history.find((op, i) => i > at && op.process === request.process && op.type !== 'invoke');
  const subject = `the recorded result of ${describeRequest(request)}`;
  const wrong = (what: string, mismatch: Mismatch): Contradiction => ({
    type: 'wrong-outcome',
    message: `${describeRequest(request)} ${what}`,
    mismatch,
  });
  if (end === undefined) {
    if (request.answeredNs === null) return null;
    return {
      type: 'unrecorded',
      message: `the history lacks the response to ${describeRequest(request)}`,
      mismatch: inWords(subject, 'a completion', 'none'),
    };
  }
  if (end.type === 'fail')
    return request.isDone
      ? wrong('is recorded as failed, but took effect', inWords(subject, 'ok or info', 'fail'))
      : null;
  if (end.type !== 'ok') return null;
  if (request.answeredNs === null)
    return wrong(
      'is recorded as successful, but got no response',
      inWords(subject, request.isDone ? 'info' : 'fail or info', 'ok'),
    );
  if (request.f === 'read' && !same(end.value, request.answer))
    return wrong(
      `returned ${JSON.stringify(request.answer)}, but is recorded with ${JSON.stringify(end.value)}`,
      unequal(subject, request.answer ?? null, end.value ?? null),
    );
  if (end.timeNs >= request.answeredNs) return null;
  const times = `at ${ms(end.timeNs)}, but its response arrived at ${ms(request.answeredNs)}`;
  const message = `${describeRequest(request)} is recorded as completed ${times}`;
  const completion = `the recorded completion of ${describeRequest(request)}`;
  return {
    type: 'wrong-time',
    message,
    mismatch: outOfRange(completion, { min: msOf(request.answeredNs) }, msOf(end.timeNs), 'ms'),
  };
}

function same(a: unknown, b: unknown): boolean {
  return JSON.stringify(a ?? null) === JSON.stringify(b ?? null);
}

interface RecordedFault {
  readonly nodes: readonly string[];
  readonly fromNs: number;
  readonly untilNs: number | null;
  readonly effect: number;
}

function recordedFaults(history: readonly NewOp[]): RecordedFault[] {
  const ends = history.filter(({ process, type }) => process === 'nemesis' && type !== 'invoke');
  const describe = (op: NewOp | undefined) =>
    (op?.value ?? {}) as {
      readonly nodes?: readonly string[];
      readonly effect?: { readonly count?: number };
    };
  return ends.flatMap((begin, i) => {
    if (begin.f !== CUT.begin) return [];
    const end = ends.slice(i).find(({ f }) => f === CUT.end);
    const { nodes = [] } = describe(begin);
    return [
      { nodes, fromNs: begin.timeNs, untilNs: end?.timeNs ?? null, effect: describe(end).effect?.count ?? 0 },
    ];
  });
}

function faultsAgainst(history: readonly NewOp[], felt: readonly ObservedFault[]): Contradiction[] {
  const endless = felt.find(({ untilNs }) => untilNs === null);
  if (endless !== undefined)
    return [
      {
        type: 'not-healed',
        message: `${endless.node} was partitioned and never healed`,
        mismatch: inWords(
          `the partition of ${endless.node}`,
          'healed by the end of the experiment',
          'still active',
        ),
      },
    ];
  for (const [i, { nodes, fromNs, untilNs, effect }] of recordedFaults(history).entries()) {
    const other = felt[i];
    const fault = `the fault of ${nodes.join(', ')} at ${ms(fromNs)}`;
    const wrong = (what: string, mismatch: Mismatch): Contradiction[] => [
      { type: 'wrong-fault', message: `${fault} ${what}`, mismatch },
    ];
    if (other === undefined)
      return wrong(
        'is in the history but did not happen',
        inWords(fault, 'not recorded, as it did not happen', 'recorded'),
      );
    if (nodes.join() !== other.node)
      return wrong(`hit ${other.node}`, unequal(`the recorded nodes of ${fault}`, [other.node], nodes));
    if (other.fromNs > fromNs)
      return wrong(
        `began only at ${ms(other.fromNs)}`,
        outOfRange(`the recorded start of ${fault}`, { min: msOf(other.fromNs) }, msOf(fromNs), 'ms'),
      );
    if (untilNs !== null && other.untilNs! < untilNs)
      return wrong(
        `is recorded as lasting until ${ms(untilNs)}, but was over at ${ms(other.untilNs!)}`,
        inWords(
          `the end of ${fault}`,
          `recorded no later than ${ms(other.untilNs!)}, when the fault really ended`,
          `recorded at ${ms(untilNs)}`,
        ),
      );
    if (effect !== other.lost)
      return wrong(
        `is recorded as dropping ${counted(effect, 'message')}, but dropped ${other.lost}`,
        unequal(`the recorded number of messages that ${fault} dropped`, other.lost, effect),
      );
  }
  return [];
}

function verdictAgainst({ verdict }: Report, isFaulty: boolean): Contradiction[] {
  if (verdict === !isFaulty) return [];
  const what = isFaulty ? 'returned a stale value' : 'did nothing wrong';
  const given = verdict === true ? 'valid' : verdict === false ? 'invalid' : verdict;
  return [
    {
      type: 'wrong-verdict',
      message: `the system under test ${what}, but the verdict is ${given}`,
      mismatch: unequal(
        `the verdict on a system that ${what}`,
        isFaulty ? 'invalid' : 'valid',
        given ?? null,
      ),
    },
  ];
}
