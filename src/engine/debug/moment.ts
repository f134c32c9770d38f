/** The point of a run at which `faultline debug` stops, and how a replay recognizes it. */
import { BadInputError } from '../../core/errors.ts';
import type { History } from '../../core/history/history.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { NodeId } from '../../core/node.ts';
import type { Turn } from '../../core/turn.ts';
import { firstViolation } from '../../core/verdict/first-violation.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import type { RunOutcome, RunRequest } from '../../run.ts';
import { anomaliesOf } from '../../views/seed.ts';

/** Without either, the first violation. */
export interface MomentQuery {
  readonly op?: number | undefined;
  readonly atNs?: number | undefined;
}

export type Moment = { readonly description: string; readonly timeNs: number } & (
  | { readonly kind: 'time' }
  /** An entry of the history. For a client's invocation, `endIndex` is its completion. */
  | { readonly kind: 'op'; readonly index: number; readonly endIndex?: number }
  /** What a node does at that instant; `turn` if the turn itself is known. */
  | { readonly kind: 'violation'; readonly node: NodeId | undefined; readonly turn: number | undefined }
);

export function momentOf({ op, atNs }: MomentQuery, { history, results, durationMs }: RunOutcome): Moment {
  if (op !== undefined) {
    if (op < history.length) return momentOfOp(history, op);
    const range = history.length === 0 ? 'is empty' : `ends with op ${history.length - 1}`;
    throw new BadInputError('bad-option', `there is no op ${op}: the history ${range}`);
  }
  if (atNs !== undefined) {
    if (atNs <= durationMs * 1e6) return { kind: 'time', timeNs: atNs, description: secondsOf(atNs) };
    throw new BadInputError('bad-option', `--at is after the end of the run, ${secondsOf(durationMs * 1e6)}`);
  }
  const [worst] = anomaliesOf(results.filter(({ valid }) => valid === false));
  const anomaly = firstViolation(results) ?? worst;
  const moment = anomaly && momentOfAnomaly(anomaly, history);
  if (moment !== undefined) return moment;
  const why = anomaly === undefined ? 'has no violation' : `is ${anomaly.type}, but at no single moment`;
  throw new BadInputError('bad-option', `the replay ${why}; choose where to stop with --op or --at`);
}

function momentOfOp(history: History, index: number): Moment {
  const { process, type, f, key, value } = history.op(index);
  const who = process === 'nemesis' ? 'the nemesis' : `process ${process}`;
  const what = [type, f, key, value === null ? undefined : JSON.stringify(value)?.slice(0, 60)];
  const timeNs = history.timeNsAt(index);
  const words = what.filter((each) => each !== undefined).join(' ');
  const description = `op ${index} at ${secondsOf(timeNs)} (${who}: ${words})`;
  const isRequest = type === 'invoke' && history.isClient(index);
  const endIndex = history.pairOf(index) < 0 ? history.length : history.pairOf(index);
  return { kind: 'op', index, timeNs, description, ...(isRequest && { endIndex }) };
}

function momentOfAnomaly({ type, ops, atNs, detail }: Anomaly, history: History): Moment | undefined {
  if (ops.length > 0) {
    // A witness is complete with its last response.
    const last = ops.reduce((a, b) => (history.pairOf(b) > history.pairOf(a) ? b : a));
    const moment = momentOfOp(history, last);
    return { ...moment, description: `${moment.description}, which completes the witness of ${type}` };
  }
  const { node, turn, atMs } = Object(detail) as { node?: NodeId; turn?: number; atMs?: number };
  const timeNs = atNs ?? (atMs === undefined ? undefined : atMs * 1e6);
  if (timeNs === undefined) return undefined;
  return { kind: 'violation', timeNs, node, turn, description: `${type} at ${secondsOf(timeNs)}` };
}

export function secondsOf(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(6)} s`;
}

export interface MomentListener {
  /** Called once, before anything happens at the moment. */
  onMoment(inspection: Inspection): void;
  /** From the moment on: before each turn that belongs to it, and with null before any other code. */
  onTurn(turn: Turn | null): void;
}

/** No turn has this number. */
const CAUSED_BY_OP = -1;

/** The hooks with which one replay reports the moment. `finish` does so if nothing happened after it. */
export function hooksFor(
  moment: Moment,
  listener: MomentListener,
): Pick<RunRequest, 'onCluster' | 'observers' | 'recorder'> & { finish(): void } {
  let inspection: Inspection;
  let isReached = false;
  const reach = (): void => {
    if (isReached) return;
    isReached = true;
    listener.onMoment(inspection);
  };
  const endIndex = moment.kind === 'op' ? moment.endIndex : undefined;
  const caused = new Set<number>();
  const belongs = ({ number, cause, on, timeNs }: Turn): boolean => {
    if (moment.kind === 'violation')
      return timeNs === moment.timeNs && (moment.turn ?? number) === number && (moment.node ?? on) === on;
    if (moment.kind === 'time') return timeNs >= moment.timeNs;
    if (endIndex === undefined) return isReached;
    if (caused.has(cause)) caused.add(number);
    return caused.has(number);
  };
  return {
    finish: reach,
    onCluster(cluster) {
      inspection = cluster.inspection!;
    },
    observers: {
      onTurn(turn) {
        const isOwn = turn !== null && belongs(turn);
        if (isOwn || (turn !== null && turn.timeNs > moment.timeNs)) reach();
        if (isReached) listener.onTurn(isOwn ? turn : null);
      },
    },
    recorder: {
      dir: '',
      log() {},
      op({ index, type, timeNs }) {
        const isOwn = moment.kind === 'op' && index === moment.index;
        if (isOwn || timeNs > moment.timeNs || (moment.kind === 'time' && timeNs === moment.timeNs)) reach();
        if (endIndex === undefined || !isReached) return;
        // Clients may share a machine, so only the chain of causes tells their requests apart.
        if (isOwn) caused.add(CAUSED_BY_OP);
        if (type === 'invoke') inspection.setCause(isOwn ? CAUSED_BY_OP : 0);
        if (index === endIndex) caused.clear();
      },
    },
  };
}
