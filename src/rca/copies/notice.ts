/**
 * Finds the message that announced a write to a node without carrying its value, as the invalidation of a
 * cache does. Renaming the value does not show such a message, but the recording has the operation that
 * led to it.
 */
import type { ProgramAction } from '../../core/program-action.ts';
import { messageParts } from '../plain-text.ts';
import { nativeNodesOf } from '../steps/native.ts';
import { payloadText } from '../steps/payload.ts';
import type { Evidence } from './evidence.ts';
import type { Trail } from './trail.ts';
import type { Transfer } from './transfers.ts';

/** The last one that another node sent between the write's request and its acknowledgement. */
export function noticeTo(node: string, { trail, suspect, exposure }: Evidence): Transfer | undefined {
  if (exposure.op !== suspect.op || trail.carriers.some(({ to }) => to === node)) return undefined;
  const native = nativeNodesOf(trail.differences.actions);
  const invoked = trail.differences.invokedAt(suspect.op);
  return trail.transfers
    .filter(
      ({ from, to, sent }) =>
        to === node &&
        from !== node &&
        trail.nodes.includes(from) &&
        sent < exposure.response.sent &&
        trail.differences.actions[sent]!.operation === suspect.op,
    )
    .findLast((each) => !native.has(each.from) || !mayAnswerRecipient(each, trail, invoked));
}

/**
 * The recording attributes what a native thread sends to the request that it has read last. An event loop
 * reads several requests before it answers them, so the message may answer one that its recipient has sent.
 */
function mayAnswerRecipient({ to, channel, opener, sent }: Transfer, trail: Trail, since: number): boolean {
  if (opener !== to) return false;
  return trail.transfers.some(
    (each) => each.channel === channel && each.from === to && each.received > since && each.received < sent,
  );
}

/** `action` has sent a transfer. */
export function sentText(action: ProgramAction): string {
  if (action.kind !== 'message') return payloadText((action as { readonly data: Uint8Array }).data);
  const { title, body } = messageParts(action.message);
  return `${title} ${body}`.trim();
}
