/** Makes of a real run's traffic, history, logs and outages the actions that a simulated run records. */

import type { LeaderPeriod } from '../../core/failover/leadership.ts';
import { faultTraits, isFaultOfKind } from '../../core/faults/fault-kind.ts';
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import { hitsOf } from '../../core/faults/protocol-step.ts';
import type { LogLine } from '../../core/log-line.ts';
import type { NodeHappening } from '../../core/node-event.ts';
import type { NodeOutage } from '../../core/outage.ts';
import type { ActionDetail, ProgramAction } from '../../core/program-action.ts';
import type { RecordedTraffic, TrafficAction } from '../../core/traffic.ts';
import { endsConnections } from '../conclusion/mechanisms/fault-labels.ts';
import type { RecordedRun } from '../conclusion/mechanisms/recording.ts';
import { messagesOf } from '../steps/messages.ts';
import { attribute } from './attribution.ts';
import { CredentialMask } from './credential-mask.ts';

export interface RealRun extends Pick<RecordedRun, 'history' | 'faults' | 'nodes'> {
  readonly logs: readonly LogLine[];
  readonly outages?: readonly NodeOutage[] | undefined;
  readonly leaderships?: readonly LeaderPeriod[] | undefined;
}

/** The control process notes the end of a process at most this long before or after it. */
const NOTICE_NS = 1e9;

export function trafficRun(run: RealRun, traffic: RecordedTraffic): RecordedRun {
  const { history, faults, nodes, logs, outages = [] } = run;
  const { cutOffNs = Infinity, clockErrorNs, hasOneClock, hasAllSends } = traffic;
  const entries = Array.from({ length: history.length }, (_, i) =>
    action('client', history.timeNsAt(i), { kind: 'history' }),
  );
  const actions = [
    ...entries,
    ...outages.flatMap((outage) => lifecycleActions(outage, faults, traffic.actions)),
    ...traffic.actions,
    ...logs.flatMap(({ node, timeNs, text }) =>
      timeNs > 0 ? action(node, timeNs, { kind: 'log', text }) : [],
    ),
  ]
    .sort((a, b) => a.timeNs - b.timeNs)
    .map((each) => (each.timeNs < 0 ? { ...each, timeNs: 0 } : each));
  const mask = new CredentialMask();
  for (const each of traffic.actions) if (each.kind === 'send') mask.learn(each.data);
  const messages = messagesOf(actions, mask);
  // What became of these is not known.
  if (cutOffNs < Infinity) for (const each of messages) each.isCutOff ||= each.closing === undefined;
  const uncertain = attribute(messages, history, clockErrorNs);
  return {
    history,
    faults,
    nodes,
    actions,
    wire: { messages, uncertain, cutOffNs, hasOneClock, hasAllSends },
  };
}

function action(node: string, timeNs: number, detail: ActionDetail): ProgramAction {
  return { ...detail, node, timeNs, stack: [], operation: undefined };
}

/** The node's packets date an outage better than the control process, which learns of it from an engine. */
function lifecycleActions(
  { node, fromMs, untilMs }: NodeOutage,
  faults: readonly FaultRecord[],
  traffic: readonly TrafficAction[],
): ProgramAction[] {
  const [noticedNs, readyNs] = [fromMs * 1e6, (untilMs ?? Infinity) * 1e6];
  const { what, notBeforeNs } = ending(node, fromMs, faults);
  const older = new Set<number>();
  let aliveNs = notBeforeNs;
  let closedNs: number | undefined;
  for (const { kind, connection, timeNs, node: actor } of traffic) {
    if (timeNs >= Math.min(readyNs, noticedNs + NOTICE_NS)) break;
    if (kind === 'connect' && timeNs < noticedNs) older.add(connection);
    if (actor !== node || timeNs <= aliveNs || !older.has(connection)) continue;
    if (kind === 'send') [aliveNs, closedNs] = [timeNs, undefined];
    // The kernel closes the connections of a dead process.
    else if (kind === 'close' && what.kind === 'killed' && !isInjectedClose(timeNs / 1e6, faults))
      closedNs ??= timeNs;
  }
  const endedNs = closedNs ?? Math.max(aliveNs + 1, noticedNs);
  const ended = action(node, endedNs, { kind: 'lifecycle', what });
  if (untilMs === null) return [ended];
  // A process uses the network before it counts as ready.
  const first = traffic.find(
    (each) =>
      each.timeNs > endedNs && each.node === node && (each.kind === 'connect' || each.kind === 'send'),
  );
  const startedNs = Math.min(readyNs, first?.timeNs ?? Infinity);
  return [ended, action(node, startedNs, { kind: 'lifecycle', what: { kind: 'started' } })];
}

/** Whether a step fault was ending a connection at that time, which says nothing about the process. */
function isInjectedClose(closedMs: number, faults: readonly FaultRecord[]): boolean {
  return faults
    .filter(endsConnections)
    .flatMap(hitsOf)
    .some(({ atMs, confirmedMs = atMs }) => atMs <= closedMs && closedMs <= confirmedMs);
}

function ending(
  node: string,
  atMs: number,
  faults: readonly FaultRecord[],
): { readonly what: NodeHappening; readonly notBeforeNs: number } {
  for (const fault of faults.toReversed()) {
    if (!fault.nodes.includes(node) || fault.atMs > atMs || (fault.untilMs ?? Infinity) < atMs) continue;
    const notBeforeNs = Math.max(fault.atMs * 1e6, atMs * 1e6 - NOTICE_NS);
    const hit = hitsOf(fault).findLast(
      (each) =>
        each.node === node && each.atMs <= atMs && (each.confirmedMs ?? each.atMs) * 1e6 >= notBeforeNs,
    );
    if (hit !== undefined && faultTraits(fault).variant === 'kill')
      return { what: { kind: 'killed' }, notBeforeNs: hit.atMs * 1e6 };
    if (isFaultOfKind(fault, 'power'))
      return { what: { kind: 'killed', ending: { how: 'power' } }, notBeforeNs };
    if (isFaultOfKind(fault, 'kill', 'lost-disk', 'disk-corrupt'))
      return { what: { kind: 'killed' }, notBeforeNs };
    if (isFaultOfKind(fault, 'restart', 'upgrade', 'pod-delete', 'pod-evict', 'rollout'))
      return {
        what: { kind: 'killed', ending: { how: 'stopped', status: 'an unknown status' } },
        notBeforeNs,
      };
  }
  return { what: { kind: 'exited' }, notBeforeNs: atMs * 1e6 };
}
