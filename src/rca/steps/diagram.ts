/** The steps of a run in the terms of the Lamport diagram and of the counterfactuals. */
import type { FaultRecord } from '../../core/faults/faults.ts';
import type { ProgramAction } from '../../core/program-action.ts';
import { messageKind, type SentMessage } from '../../core/sent-message.ts';
import type { DiagramRow, LamportDiagram } from '../../views/report.ts';
import type { Step } from '../../views/steps.ts';
import { limitedDiagram } from '../lamport-diagram.ts';
import { textOf } from './draft.ts';
import { messageText } from './message-steps.ts';
import { messagesOf } from './messages.ts';

const TEXT_LENGTH_MAX = 110;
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
const CONTROL_PACKET = /^tcp (?!data)/;

export function diagramOfSteps(
  steps: readonly Step[],
  nodes: readonly string[],
  faults: readonly FaultRecord[],
): LamportDiagram {
  return limitedDiagram(steps.map(rowOf), nodes, faults);
}

function rowOf(step: Step): DiagramRow {
  const { kind, atMs, lanes, receivedMs, isRoutine, isWitness } = step;
  const isOperation = kind === 'operation' || kind === 'result';
  const isOutline = isOperation || ['fault', 'start', 'stop', 'loss'].includes(kind);
  const node = kind === 'result' && lanes.length > 1 ? lanes[0] : undefined;
  return {
    kind: ROW_KINDS[kind],
    detail: isRoutine ? 'all' : isOutline ? 'outline' : 'steps',
    atMs,
    lanes: isOperation ? [kind === 'result' ? lanes.at(-1)! : lanes[0]!] : lanes,
    text: clipped(isOperation ? step.title : textOf(step)),
    ...(isWitness && { isWitness }),
    ...(node !== undefined && { node }),
    ...(receivedMs === null && { isStopped: true }),
    ...(typeof receivedMs === 'number' && { arrivesMs: receivedMs }),
  };
}

/** The packets that carry data, each named after the latest message that its sender had written. */
export function dataPackets(
  packets: readonly SentMessage[],
  actions: readonly ProgramAction[],
): SentMessage[] {
  const messages = messagesOf(actions).filter(({ role }) => role !== 'connect');
  return packets
    .filter(({ message }) => !CONTROL_PACKET.test(messageKind(message)))
    .map((packet) => {
      const { from, to, sentNs, message } = packet;
      const kind = messageKind(message);
      // With several connections, or a retransmission, it may be an earlier one.
      const candidates = messages.filter(
        (each) =>
          each.from === from &&
          each.to === to &&
          each.timeNs <= sentNs &&
          (each.received?.timeNs ?? sentNs) >= sentNs,
      );
      const found =
        candidates.findLast(({ timeNs }) => timeNs === sentNs) ??
        (candidates.length === 1 ? candidates[0] : undefined);
      const isSame =
        found !== undefined && (!/^[A-Z]+ /.test(kind) || found.title.startsWith(kind.replace('HTTP ', '')));
      return isSame ? { ...packet, message: { kind: clipped(messageText(found)) } } : packet;
    });
}

function clipped(text: string): string {
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX - 1)}…` : text;
}
