/** Compares the harness's record with the ground truth from the system under test. */
import type { NewOp } from '../../src/index.ts';
import { counted } from '../lib/wording.ts';
import { CUT, type ObservedFault, type Report, type SeenRequest } from './report.ts';

/** A discrepancy between the two records. */
export interface Contradiction {
  readonly type: string;
  readonly message: string;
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
  return [{ type: 'wrong-time', message: `the times of the history run backwards: ${times}` }];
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
  return [{ type: 'unrecorded', message: 'the history has operations that the system never received' }];
}

function describeRequest({ process, f, key, askedNs }: SeenRequest): string {
  return `the ${f} of key ${key} that process ${process} sent at ${ms(askedNs)}`;
}

function missing(request: SeenRequest): Contradiction {
  return { type: 'unrecorded', message: `the history does not have ${describeRequest(request)}` };
}

/**
 * Describes an invocation that does not match the request. If only one field differs, that field is blamed.
 */
function mismatch(op: NewOp, request: SeenRequest): Contradiction | null {
  const isSame = op.f === request.f && op.key === request.key && same(op.value, request.value);
  if (!isSame) return missing(request);
  if (op.process !== request.process) {
    const message = `${describeRequest(request)} is recorded under process ${op.process}`;
    return { type: 'process-reused', message };
  }
  if (op.timeNs === request.askedNs) return null;
  return { type: 'wrong-time', message: `${describeRequest(request)} is recorded at ${ms(op.timeNs)}` };
}

/** A recorded outcome may be less informative than the ground truth, but must not contradict it. */
function ending(history: readonly NewOp[], at: number, request: SeenRequest): Contradiction | null {
  const end = history.find((op, i) => i > at && op.process === request.process && op.type !== 'invoke');
  const wrong = (what: string) => ({ type: 'wrong-outcome', message: `${describeRequest(request)} ${what}` });
  if (end === undefined) {
    if (request.answeredNs === null) return null;
    return { type: 'unrecorded', message: `the history lacks the response to ${describeRequest(request)}` };
  }
  if (end.type === 'fail') return request.isDone ? wrong('is recorded as failed, but took effect') : null;
  if (end.type !== 'ok') return null;
  if (request.answeredNs === null) return wrong('is recorded as successful, but got no response');
  if (request.f === 'read' && !same(end.value, request.answer))
    return wrong(
      `returned ${JSON.stringify(request.answer)}, but is recorded with ${JSON.stringify(end.value)}`,
    );
  if (end.timeNs >= request.answeredNs) return null;
  const times = `at ${ms(end.timeNs)}, but its response arrived at ${ms(request.answeredNs)}`;
  const message = `${describeRequest(request)} is recorded as completed ${times}`;
  return { type: 'wrong-time', message };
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
    return [{ type: 'not-healed', message: `${endless.node} was partitioned and never healed` }];
  for (const [i, { nodes, fromNs, untilNs, effect }] of recordedFaults(history).entries()) {
    const other = felt[i];
    const wrong = (what: string) => [
      { type: 'wrong-fault', message: `the fault of ${nodes.join(', ')} at ${ms(fromNs)} ${what}` },
    ];
    if (other === undefined) return wrong('is in the history but did not happen');
    if (nodes.join() !== other.node) return wrong(`hit ${other.node}`);
    if (other.fromNs > fromNs) return wrong(`began only at ${ms(other.fromNs)}`);
    if (untilNs !== null && other.untilNs! < untilNs)
      return wrong(`is recorded as lasting until ${ms(untilNs)}, and was over at ${ms(other.untilNs!)}`);
    if (effect !== other.lost)
      return wrong(`is recorded as dropping ${counted(effect, 'message')}, but dropped ${other.lost}`);
  }
  return [];
}

function verdictAgainst({ verdict }: Report, isFaulty: boolean): Contradiction[] {
  if (verdict === !isFaulty) return [];
  const what = isFaulty ? 'returned a stale value' : 'did nothing wrong';
  return [
    {
      type: 'wrong-verdict',
      message: `the system under test ${what}, but the verdict is ${verdict === true ? 'valid' : verdict === false ? 'invalid' : verdict}`,
    },
  ];
}
