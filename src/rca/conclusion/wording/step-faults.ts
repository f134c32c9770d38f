/** A step fault in plain words: what happened to which request or reply. */
import { firstHitOf } from '../../../core/faults/protocol-step.ts';
import type { FaultFact } from '../facts.ts';
import { clipped, duration } from './phrases.ts';

const STEP_CHARS_MAX = 60;

/** Undefined if the fault never met its step. */
export function stepFaultText({ record, value }: FaultFact, when: string): string | undefined {
  const hit = firstHitOf(record);
  if (hit === undefined) return undefined;
  const { node, isFromClient } = hit;
  const name = `"${clipped(hit.step, STEP_CHARS_MAX)}"`;
  const request = isFromClient ? `a client's ${name} to ${node}` : `${node}'s ${name}`;
  const isReply = value.at === 'reply';
  const message = isReply ? `the reply to ${request}` : request;
  const repeats = record.effectCount > 1 ? ` (the first of ${record.effectCount} times)` : '';
  // The heal ends a delay early.
  const lasted = duration(Math.min(Number(value.durationMs), (record.untilMs ?? Infinity) - hit.atMs));
  if (record.f === 'reset-step') return `${message} was lost in a connection reset ${when}${repeats}`;
  if (record.f === 'hold-step') return `${message} was delayed by ${lasted} ${when}${repeats}`;
  if (record.f === 'pause-step') return `a pause of ${lasted} stopped ${node} ${when}, during ${request}`;
  if (isFromClient)
    return `${node} was killed ${when}, just ${isReply ? 'after it replied to' : 'before it received'} ${name}`;
  return `${node} was killed ${when}, just ${isReply ? 'after' : 'before'} its ${name} was processed`;
}
