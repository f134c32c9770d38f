/** The steps of a run in the terms of the Lamport diagram and of the counterfactuals. */
import type { FaultRecord } from '../../core/faults/faults.ts';
import type { ProgramAction } from '../../core/program-action.ts';
import { messageKind, type SentMessage } from '../../core/sent-message.ts';
import { clippedToFit } from '../../core/wording.ts';
import type { DiagramRow, LamportDiagram } from '../../views/report.ts';
import type { Step } from '../../views/steps.ts';
import { limitedDiagram } from '../lamport-diagram.ts';
import { textOf } from './draft.ts';
import { messageText } from './message-steps.ts';
import { type Message, messagesOf } from './messages.ts';

/** The sender of the probes, which get no lane. */
const HARNESS = 'client';
const TEXT_LENGTH_MAX = 100;
const ROW_KINDS: Readonly<Record<Step['kind'], DiagramRow['kind']>> = {
  operation: 'operation',
  result: 'result',
  fault: 'fault',
  start: 'start',
  stop: 'crash',
  loss: 'said',
  message: 'message',
  receipt: 'said',
  file: 'sync',
  log: 'said',
};
/** A retransmission of an older message keeps the name that the kernel gave it. */
const RECENT_MAX = 100;
const CONTROL_PACKET = /^tcp (?!data)/;

export function diagramOfSteps(
  steps: readonly Step[],
  nodes: readonly string[],
  faults: readonly FaultRecord[],
): LamportDiagram {
  return limitedDiagram(steps.filter(({ lanes }) => !lanes.includes(HARNESS)).map(rowOf), nodes, faults);
}

function rowOf(step: Step): DiagramRow {
  const { kind, atMs, lanes, receivedMs, isRoutine, isFolded, isDecisive, isWitness } = step;
  const isOperation = kind === 'operation' || kind === 'result';
  const isOutline = isOperation || ['fault', 'start', 'stop', 'loss'].includes(kind);
  const node = kind === 'result' && lanes.length > 1 ? lanes[0] : undefined;
  return {
    kind: ROW_KINDS[kind],
    detail: isRoutine || (isFolded && !isDecisive && !isOutline) ? 'all' : isOutline ? 'outline' : 'steps',
    atMs,
    lanes: isOperation ? [kind === 'result' ? lanes.at(-1)! : lanes[0]!] : lanes,
    text: clippedToFit(
      isOperation ? step.title : kind === 'log' ? (step.body ?? '') : textOf(step),
      TEXT_LENGTH_MAX,
    ),
    ...(isWitness && isOperation && { isWitness }),
    ...(node !== undefined && { node }),
    ...(receivedMs === null && { isStopped: true }),
    ...(typeof receivedMs === 'number' && { arrivesMs: receivedMs }),
  };
}

/** The packets that carry data, each named after its message. */
export function dataPackets(
  packets: readonly SentMessage[],
  actions: readonly ProgramAction[],
): SentMessage[] {
  const messages = messagesOf(actions).filter(({ role }) => role !== 'connect');
  let next = 0;
  return packets
    .filter(({ message }) => !CONTROL_PACKET.test(messageKind(message)))
    .map((packet) => {
      while ((messages[next]?.timeNs ?? Number.POSITIVE_INFINITY) <= packet.sentNs) next++;
      const message = carriedBy(packet, messages.slice(Math.max(0, next - RECENT_MAX), next));
      return message === undefined
        ? packet
        : { ...packet, message: { kind: clippedToFit(messageText(message), TEXT_LENGTH_MAX) } };
    });
}

/** Undefined if several messages were in flight, and the packet may be of any of them. */
function carriedBy({ from, to, sentNs }: SentMessage, recent: readonly Message[]): Message | undefined {
  const inFlight = recent.filter(
    (each) => each.from === from && each.to === to && (each.received?.timeNs ?? sentNs) >= sentNs,
  );
  const fresh = inFlight.filter(({ timeNs }) => timeNs === sentNs);
  return [fresh, inFlight].find(({ length }) => length === 1)?.[0];
}
