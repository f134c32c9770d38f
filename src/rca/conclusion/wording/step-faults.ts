/** A step fault in plain words: what happened to which request or reply. */
import { faultTraits } from '../../../core/faults/fault-kind.ts';
import { firstHitOf } from '../../../core/faults/protocol-step.ts';
import { lastedMsOf, type TracedHit } from '../../steps/step-hits.ts';
import type { FaultFact } from '../facts.ts';
import { clipped, counted, duration, moment } from './phrases.ts';

const STEP_CHARS_MAX = 60;

/** Undefined if the fault never met its step. */
export function stepFaultText({ record, value, ownHit }: FaultFact, when: string): string | undefined {
  if (ownHit !== undefined) return stepHitText(ownHit, ` ${when}`, ` for ${ownHit.operationText}`);
  const hit = firstHitOf(record);
  if (hit === undefined) return undefined;
  const repeats = record.effectCount > 1 ? ` (the first of ${record.effectCount} times)` : '';
  return stepHitText({ record, value, hit }, ` ${when}`) + repeats;
}

/** `when` and `purpose` are empty, or start with a space. */
export function stepHitText(traced: TracedHit, when = '', purpose = ''): string {
  const { record, value, hit } = traced;
  const { node, isFromClient } = hit;
  const name = `"${clipped(hit.step, STEP_CHARS_MAX)}"`;
  const sent = isFromClient ? `a client's ${name} to ${node}` : `${node}'s ${name}`;
  const request = `${sent}${purpose}${value.phase === 'recovery' ? ' after a reconnection' : ''}`;
  const isReply = value.at === 'reply';
  const message = isReply ? `the reply to ${request}` : request;
  const lasted = duration(lastedMsOf(traced));
  const { variant = 'reset' } = faultTraits(record);
  const others = hit.othersEnded ? ` (${counted(hit.othersEnded, 'other connection')} ended too)` : '';
  if (variant === 'reset') return `${message} was lost in a connection reset${when}${others}`;
  if (variant === 'close') return `${message} was lost when the connection was closed${when}${others}`;
  if (variant === 'cut') {
    // In a pipeline, the cut may fall into a later reply.
    const position = `${counted(Number(hit.keptBytes), 'byte')} past the start of ${message}`;
    return `the connection was ${value.ending === 'reset' ? 'reset' : 'closed'}${when}, ${position}`;
  }
  if (variant === 'hold') return `${message} was delayed by ${lasted}${when}`;
  // A real node keeps running between the match and the signal.
  if (hit.confirmedMs !== undefined) {
    const fault = variant === 'pause' ? `a pause of ${node} for ${lasted}` : `a kill of ${node}`;
    return `${message}${when} triggered ${fault}, which took effect by ${moment(hit.confirmedMs)}`;
  }
  if (variant === 'pause') return `a pause of ${lasted} stopped ${node}${when}, during ${request}`;
  const killed = `${node} was killed${when}, just`;
  if (isFromClient)
    return `${killed} ${isReply ? 'after it replied to' : 'before it received'} ${name}${purpose}`;
  return `${killed} ${isReply ? 'after' : 'before'} its ${name}${purpose} was processed`;
}
