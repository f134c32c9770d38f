/** Where step faults took effect, and whose requests they hit. */
import { faultTraits } from '../../core/faults/fault-kind.ts';
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import { armingFunctions, hitsOf, isStepFault, type StepHit } from '../../core/faults/protocol-step.ts';
import type { History } from '../../core/history/history.ts';
import { isAnyInFlight } from '../../core/verdict/cited-operations.ts';
import type { Message } from './messages.ts';

export interface TracedHit {
  readonly record: FaultRecord;
  /** The value of the operation that armed the fault. */
  readonly value: Readonly<Record<string, unknown>>;
  readonly hit: StepHit;
  /** The invocation that caused the request. Undefined if none did, or if that is uncertain. */
  readonly operation?: number | undefined;
  /** The indices of the actions that sent the request and its reply, as far as they are known. */
  readonly orders?: readonly number[];
}

/** A list of steps shows at most this many hits, besides those of the witness's own requests. */
const SHOWN_MAX = 6;

/** In time order. Without messages, no hit has an operation. */
export function tracedHits(
  history: History,
  faults: readonly FaultRecord[],
  messages: readonly Message[] = [],
): TracedHit[] {
  // The records are in the order of their invocations.
  const records = faults.filter(isStepFault);
  if (records.length === 0) return [];
  const arming = armingFunctions(records);
  const armings = Array.from({ length: history.length }, (_, i) => i).filter(
    (i) => !history.isClient(i) && history.typeAt(i) === 'invoke' && arming.has(history.fAt(i)),
  );
  const hits = records.flatMap((record, i) => {
    const value = Object(armings[i] === undefined ? {} : history.valueAt(armings[i]));
    return hitsOf(record).map((hit) => {
      const sent = messages.filter(({ timeNs }) => timeNs / 1e6 === hit.atMs);
      const requests = requestsOf(hit, value.at === 'reply', sent);
      const [request] = requests;
      const isCertain = requests.every(({ operation }) => operation === request!.operation);
      const orders = [request, request?.response].flatMap((each) => each?.order ?? []);
      return { record, value, hit, orders, operation: isCertain ? request?.operation : undefined };
    });
  });
  return hits.sort((a, b) => a.hit.atMs - b.hit.atMs);
}

/** `sent` has the messages of that instant. A node may send those of several operations at once. */
function requestsOf(hit: StepHit, isReply: boolean, sent: readonly Message[]): Message[] {
  const requests = sent
    .flatMap((message) => (isReply ? (message.request ?? []) : message.request ? [] : message))
    .filter(({ from, to }) => (hit.isFromClient ? to : from) === hit.node);
  const named = requests.filter(({ call }) => call?.name === hit.step);
  return named.length > 0 ? named : requests;
}

/** How long the hit held a message, or kept its node from running. The heal ends that early. */
export function lastedMsOf({ record, value, hit }: TracedHit): number {
  return Math.min(Number(value.durationMs ?? 0), (record.untilMs ?? Infinity) - hit.atMs);
}

/** A loss does more harm than a delay, and a lost reply leaves the sender unsure of the outcome. */
export function suspicionOf({ record, value }: TracedHit): number {
  const { variant = 'reset' } = faultTraits(record);
  const isLoss = variant !== 'hold' && variant !== 'pause';
  return isLoss ? 1 + Number(value.at === 'reply') : 0;
}

/**
 * The hits that are worth a row: those of the witness's own requests, and a few others before the failure.
 * Those during an operation of the witness come first, then those on its keys, and then the most suspicious.
 */
export function notableHits(
  hits: readonly TracedHit[],
  history: History,
  witness: readonly number[],
  untilMs: number,
): Set<TracedHit> {
  const keys = new Set(witness.flatMap((op) => history.keyAt(op) ?? []));
  const isOwn = ({ operation }: TracedHit): boolean => witness.includes(operation ?? -1);
  const weightOf = (each: TracedHit): number => {
    const { hit, operation } = each;
    const isOnKey = operation !== undefined && keys.has(history.keyAt(operation)!);
    const isDuring = isAnyInFlight(history, witness, hit.atMs, hit.atMs + lastedMsOf(each));
    return 8 * Number(isDuring) + 4 * Number(isOnKey) + suspicionOf(each);
  };
  const earlier = hits.filter(({ hit }) => hit.atMs <= untilMs);
  const others = earlier.filter((each) => !isOwn(each)).sort((a, b) => weightOf(a) - weightOf(b));
  return new Set([...earlier.filter(isOwn), ...others.slice(-SHOWN_MAX)]);
}
