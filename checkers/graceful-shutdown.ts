/**
 * A server that is asked to stop must respond to the requests that it has already read. A request that
 * reaches it later may be rejected or reset: only a load balancer can prevent that.
 *
 * The history shows which requests were sent before the signal, but not which had arrived. So the kernel
 * counts, at the signal, the connections with data that the server has not read. If more requests are lost
 * than that, the server had read at least one of them.
 *
 * A real deployment delays the signal until the clients have sent their requests. If they stay busy, the
 * fault's evidence says so, and no request counts as sent.
 *
 * On Kubernetes the clients' Service is such a load balancer, so there no request may fail.
 */

import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type FaultRecord,
  faultTraits,
  type History,
  NONE,
  type NodeId,
  warning,
  withWarnings,
} from '../src/index.ts';
import { type ClientOp, eachClientOp } from './lib/client-ops.ts';
import { describeOp } from './lib/describe-op.ts';
import { isAnswered, type Replacement, replacementsIn } from './lib/dropped-requests.ts';
import { overlapsFault, spanOf } from './lib/fault-overlap.ts';
import { Findings, validResult } from './lib/findings.ts';
import { outOfRange, unequal } from './lib/mismatch.ts';
import { optional, POSITIVE, parseOptions } from './lib/options.ts';
import { counted } from './lib/wording.ts';

const NAME = 'graceful-shutdown';

const ANOMALY_TRAITS: AnomalyTable = {
  'lost-in-flight': { symptom: 'error', severity: 'loss' },
  'dropped-request': { symptom: 'error', severity: 'inconsistency' },
  'killed-after-grace': { symptom: 'error', severity: 'inconsistency' },
};

const SEND_MS = 1;
const GRACE_MS = 3000;
const SHOWN_OPS = 3;
/** Why no request was examined. */
const UNTESTED = {
  noStop: 'no server was stopped gracefully by itself; add --nemesis restart, or rollout on Kubernetes',
  busy: 'the clients were too busy to show what they had sent before a signal; use a lower --rate',
  idle:
    'no node was working on a request, as far as is known, when it was asked to stop alone and with no other ' +
    'fault nearby; add --nemesis-targets one, and use a higher --rate or requests that take longer than the signal',
  noReplacement:
    "no pod was replaced behind the clients' Service while another was ready; name a Service with a cluster " +
    'IP as clientService, and add --nemesis rollout --nemesis-targets DEPLOYMENT',
  disturbed: 'another fault was near each replacement of pods; use fewer nemeses',
} as const;

/** Options of `graceful-shutdown`. */
export interface GracefulShutdownOptions {
  /** The longest time that a request waits in its client's queue, or on the network. Default: 1. */
  readonly sendMs?: number;
  /** How long after its heal another fault still explains a lost request. Default: 3000. */
  readonly graceMs?: number;
}

/** The graceful stop of a single node. If several stop together, each may explain the others' errors. */
interface Stop {
  readonly fault: FaultRecord;
  readonly node: NodeId;
  readonly unread: number;
  /** The latest times at which it got the signal, and had ended. */
  readonly signalMs: number;
  readonly endMs: number;
  /** The requests that were in flight at the signal, and that no other fault touched. */
  readonly inFlight: ClientOp[];
}

/** Fails a graceful restart that loses a request which the node had already read. */
export function gracefulShutdown(options: GracefulShutdownOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(gracefulShutdown, options),
    check: (history, context) => check(history, context, options),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'a server that is stopped gracefully responds to the requests that it has already read',
  anomalies: {
    'lost-in-flight': 'A node had read a request before it was asked to stop, and never responded to it.',
    'dropped-request': "A request failed while Kubernetes replaced pods behind the clients' Service.",
    'killed-after-grace': 'A node outlasted its grace period, and the kill that followed cut requests off.',
  },
  measuresDurations: () => true,
  create(options) {
    const parsed = parseOptions(NAME, options, {
      sendMs: optional(POSITIVE, SEND_MS),
      graceMs: optional(POSITIVE, GRACE_MS),
    });
    return gracefulShutdown(parsed);
  },
};
export default plugin;

function check(history: History, { faults }: CheckContext, options: GracefulShutdownOptions): CheckResult {
  if (faults.some(({ evidence }) => 'oldPods' in evidence))
    return checkReplacements(history, faults, options.graceMs ?? GRACE_MS);
  const stops = faults.flatMap(stopOf);
  const afterSends = stops.filter(({ fault }) => fault.evidence.clientsBusy !== true);
  collectInFlight(history, { stops: afterSends, faults }, options);
  const findings = new Findings(ANOMALY_TRAITS);
  const stats = { stops: stops.length, inFlight: 0, undecided: 0 };
  let readCount = 0;
  for (const stop of stops) {
    const lost = stop.inFlight.filter((op) => isLost(history, op, stop));
    stats.inFlight += stop.inFlight.length;
    readCount += Math.max(0, stop.inFlight.length - stop.unread);
    if (lost.length > stop.unread) findings.add('lost-in-flight', () => explain(history, stop, lost));
    else stats.undecided += lost.length;
    const cutOff = cutOffByKill(history, stop, faults, options);
    if (cutOff.length > 0) findings.add('killed-after-grace', () => explainKill(history, stop, cutOff));
  }
  const scope = `${counted(stats.stops, 'graceful stop')} with ${counted(stats.inFlight, 'request')} in flight`;
  const examined: Examined = {
    count: readCount,
    unit: 'requests',
    ifNone: stops.length === 0 ? UNTESTED.noStop : afterSends.length === 0 ? UNTESTED.busy : UNTESTED.idle,
    isSituational: true,
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const summary = `${scope}; no node lost a request that it is known to have read`;
  return validResult({ checker: NAME, summary, stats, examined });
}

function checkReplacements(history: History, faults: readonly FaultRecord[], graceMs: number): CheckResult {
  const replacements = replacementsIn(history, faults, graceMs);
  const findings = new Findings();
  const stats = { replacements: replacements.length, requests: 0, dropped: 0 };
  for (const replacement of replacements) {
    stats.requests += replacement.requests;
    stats.dropped += replacement.dropped.length;
    if (replacement.dropped.length > 0)
      findings.add('dropped-request', () => explainDrops(history, replacement));
  }
  const judged = replacements.filter(({ requests }) => requests > 0).length;
  const scope = `${counted(stats.requests, 'request')} during ${counted(judged, 'replacement')} of pods`;
  const examined: Examined = {
    count: stats.requests,
    unit: 'requests',
    ifNone: replacements.length === 0 ? UNTESTED.noReplacement : UNTESTED.disturbed,
    isSituational: true,
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const unjudged =
    faults.filter((each) => each.effectCount > 0 && 'oldPods' in each.evidence).length - judged;
  const result = validResult({ checker: NAME, summary: `${scope}; none was dropped`, stats, examined });
  const isPartial = judged > 0 && unjudged > 0;
  return withWarnings(result, isPartial ? [warning('unchecked-replacements', { count: unjudged })] : []);
}

function explainDrops(history: History, { fault, requests, dropped }: Replacement) {
  const shown = dropped.slice(0, SHOWN_OPS);
  const { kind } = faultTraits(fault);
  const what = kind === 'rollout' ? 'rollout' : kind === 'pod-evict' ? 'eviction' : 'deletion';
  return {
    message:
      `${dropped.length} of ${counted(requests, 'request')} to the Service ${fault.evidence.service} failed ` +
      `during the ${what} that began at ${seconds(fault.atMs)}, with no other fault active`,
    mismatch: unequal(`the number of requests that failed during the ${what}`, 0, dropped.length),
    steps: [
      ...shown.map((op) => describeLoss(history, op)),
      'The usual causes are an old pod that stops listening while it still receives requests (a preStop delay ' +
        'helps), one that exits with requests in progress, and a new pod that is ready too early.',
    ],
    ops: shown.map(({ index }) => index),
    detail: { atMs: fault.atMs, lost: dropped.length },
  };
}

function stopOf(fault: FaultRecord): Stop[] {
  const [node, ...others] = fault.nodes;
  const unread = node && evidenceOf(fault, 'unreadRequests', node);
  if (typeof unread !== 'number' || others.length > 0) return [];
  const signalMs = fault.atMs + Number(fault.evidence.signalDelayMs ?? 0);
  const endMs = signalMs + Number(evidenceOf(fault, 'shutdownMs', node!));
  return [{ fault, node: node!, unread, signalMs, endMs, inFlight: [] }];
}

function evidenceOf({ evidence }: FaultRecord, name: string, node: NodeId): unknown {
  return (evidence[name] as Readonly<Record<NodeId, unknown>> | undefined)?.[node];
}

function collectInFlight(
  history: History,
  { stops, faults }: { readonly stops: readonly Stop[]; readonly faults: readonly FaultRecord[] },
  { sendMs = SEND_MS, graceMs = GRACE_MS }: GracefulShutdownOptions,
): void {
  const clientNodes = new Set<NodeId | undefined>();
  eachClientOp(history, ({ completion }) => {
    if (completion !== NONE) clientNodes.add(history.nodeOf(completion));
  });
  // The steps of a rolling restart follow each other closely. Restarting a dependency has later effects.
  const lingerMsOf = ({ evidence, nodes }: FaultRecord): number =>
    'stopped' in evidence && nodes.every((node) => clientNodes.has(node)) ? 0 : graceMs;
  eachClientOp(history, (op) => {
    if (op.completion === NONE) return;
    const span = spanOf(history, op);
    for (const { fault, node, signalMs, inFlight } of stops) {
      if (span.fromMs + sendMs > fault.atMs || span.untilMs < fault.atMs) continue;
      if (history.nodeOf(op.completion) !== node) continue;
      // A response that may have come before the signal proves nothing.
      if (op.outcome !== 'info' && span.untilMs < signalMs) continue;
      // The next step of a rollout may begin before a lost request times out.
      const open = {
        fromMs: span.fromMs,
        untilMs: Math.min(span.untilMs, (fault.untilMs ?? Infinity) - 1e-6),
      };
      const isTouched = faults.some((each) => each !== fault && overlapsFault(each, open, lingerMsOf(each)));
      if (!isTouched) inFlight.push({ ...op });
    }
  });
}

/** A node that continues to accept requests after the signal loses those that are in flight at the kill. */
function cutOffByKill(
  history: History,
  stop: Stop,
  faults: readonly FaultRecord[],
  { graceMs = GRACE_MS }: GracefulShutdownOptions,
): ClientOp[] {
  const { fault, node, endMs } = stop;
  const stopping = { fromMs: fault.atMs, untilMs: endMs };
  const isDisturbed = faults.some(
    (each) => each !== fault && overlapsFault(each, stopping, 'stopped' in each.evidence ? 0 : graceMs),
  );
  const cutOff: ClientOp[] = [];
  if (fault.evidence.killedAfterGrace === undefined || isDisturbed) return cutOff;
  eachClientOp(history, (op) => {
    if (op.completion === NONE || history.nodeOf(op.completion) !== node) return;
    const { fromMs, untilMs } = spanOf(history, op);
    if (fromMs < endMs && untilMs >= endMs && isLost(history, op, stop)) cutOff.push({ ...op });
  });
  return cutOff;
}

function explainKill(history: History, { fault, node, endMs }: Stop, cutOff: readonly ClientOp[]) {
  const shown = cutOff.slice(0, SHOWN_OPS);
  return {
    message:
      `${node} got ${fault.evidence.signal} at ${seconds(fault.atMs)}, was still running at ${seconds(endMs)}, ` +
      `and was killed with ${counted(cutOff.length, 'request')} in flight`,
    mismatch: unequal(`the number of requests in flight when ${node} was killed`, 0, cutOff.length),
    steps: shown.map((op) => describeLoss(history, op)),
    ops: shown.map(({ index }) => index),
    detail: { node, atMs: fault.atMs, lost: cutOff.length },
  };
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}

function describeLoss(history: History, op: ClientOp): string {
  const { fromMs, untilMs } = spanOf(history, op);
  const error = history.messageAt(op.completion) ?? history.errorAt(op.completion);
  return `${describeOp(history, op.index)} was sent at ${seconds(fromMs)}, and ended at ${seconds(untilMs)}: ${error}`;
}

/** A definite failure is a response. A client that gave up while the node was draining has lost nothing. */
function isLost(history: History, op: ClientOp, { endMs }: Stop): boolean {
  const error = history.errorAt(op.completion);
  if (op.outcome !== 'info' || error === 'run-ended' || isAnswered(error)) return false;
  const { fromMs, untilMs } = spanOf(history, op);
  // A last response needs time to arrive, so a timeout counts only if the node was gone for half of it.
  return error !== 'timeout' || endMs < (fromMs + untilMs) / 2;
}

function explain(history: History, { fault, node, unread }: Stop, lost: readonly ClientOp[]) {
  const witness = lost.slice(0, unread + 1);
  const shown = witness.slice(0, SHOWN_OPS).map((op) => describeLoss(history, op));
  const proof =
    unread === 0
      ? `${node} had read all that was sent to it`
      : `${node} had unread data on only ${counted(unread, 'connection')}, so it had read at least one of ` +
        `these ${witness.length} requests`;
  const ended = `${evidenceOf(fault, 'ended', node)}, ${evidenceOf(fault, 'shutdownMs', node)} ms later`;
  return {
    message:
      `${node} got ${fault.evidence.signal} at ${seconds(fault.atMs)} and lost ` +
      `${counted(lost.length, 'request')} in flight, among them operation ${lost[0]!.index}`,
    mismatch: outOfRange(
      `the number of requests that ${node} lost in its shutdown`,
      { max: unread },
      lost.length,
    ),
    steps: [...shown, `At the signal, ${proof}.`, `It ended (${ended}). No other fault was active.`],
    ops: witness.map(({ index }) => index),
    detail: { node, atMs: fault.atMs, unread, lost: lost.length },
  };
}
