/**
 * Withdraws the outcomes that an HTTP status does not prove. It applies to the load only: the check of the
 * client runs without faults, and verifies each write with a read.
 *
 * Example: nginx passes `DELETE /notes/7` to node a, which deletes the note and crashes before it responds.
 * nginx repeats the request on node b, as RFC 9110 (9.2.2) allows for an idempotent method, and the client
 * gets b's 404. The delete has taken effect, so its outcome must not be `fail`.
 */
import type { Completion } from '../../core/history/op.ts';
import type { Attempt } from '../link.ts';
import type { Ending } from '../operation.ts';
import type { Step } from '../protocol.ts';
import { TOO_MANY_REQUESTS } from '../rate-limit.ts';
import { placeholdersIn } from '../template.ts';
import { requestLine } from './message.ts';

/** The statuses that the effect of a request's own first copy can cause in any application. */
export const REPEAT_STATUSES: readonly unknown[] = [404, 409, 410, 412, TOO_MANY_REQUESTS];

const UNPOLLED: Completion = {
  type: 'info',
  error: 'accepted',
  message:
    'the status is 202, so the request may take effect later or never; ' +
    'add a step with "until" that waits for it, or "expect: 202" if the status is a promise',
};

export function isIdempotentWrite(step: Step): boolean {
  return ['PUT', 'DELETE'].includes(requestLine(step).method);
}

/** Whether both copies of a repeated write can succeed. A version stops the second. */
export function mayActTwice(step: Step): boolean {
  const hasVersion = placeholdersIn(step).some(({ name }) => name === 'version');
  return (step.proxyMayRepeat ?? isIdempotentWrite(step)) && !hasVersion;
}

export function withProvenOutcome<Given extends Attempt>(attempt: Given): Given {
  const { completion, ending, isUnpolled } = attempt;
  if (completion.type === 'ok' && isUnpolled) return { ...attempt, completion: UNPOLLED };
  if (completion.type !== 'fail' || ending === undefined || !mayRejectRepeat(ending)) return attempt;
  return { ...attempt, completion: { type: 'info', error: ambiguousError(completion) } };
}

function mayRejectRepeat({ step, response, isDeclared }: Ending): boolean {
  return (
    step.proxyMayRepeat ??
    (!isDeclared && isIdempotentWrite(step) && REPEAT_STATUSES.includes(response.status))
  );
}

/** The error keeps what the response shows, whichever copy of the request it belongs to. */
function ambiguousError({ error }: Completion): string {
  if (error === 'key-does-not-exist') return 'ambiguous-not-found';
  if (error === 'unavailable') return 'crash';
  return error === 'rate-limited' ? error : 'ambiguous-rejection';
}
