/** Recognizes a connection that was still in use after a request on it had been given up without a reply. */
import { cited, firstOf, nameOf, quoted, type Sentences } from './phrases.ts';
import type { Suspect } from './suspects.ts';

/** A larger run has abandoned requests that play no part in its anomaly. */
const REQUESTS_MAX = 8;

/** This applies only to the service's own protocols. A database's client matches replies correctly. */
export function lateReply({ run, observer }: Suspect): Sentences {
  const own = observer.calls.find(({ node, protocol }) => node === observer.node && protocol === 'other');
  if (own?.connection === undefined || run.requests.length > REQUESTS_MAX) return null;
  const shared = run.calls.filter(({ connection }) => connection === own.connection);
  const earlier = shared.filter(({ node, sent }) => node === own.node && sent < own.sent);
  return firstOf(earlier, (call) => {
    const abandoned = run.requestOf(call);
    const reply = shared.find(({ node, received }) => node === own.peer && received > call.sent);
    if (abandoned === undefined || abandoned === observer || abandoned.outcome === 'ok' || !reply)
      return null;
    const isLate = reply.received > Math.max(abandoned.responded, own.sent) && reply.sent > call.received;
    if (!isLate || reply.received > observer.responded) return null;
    return [
      `For ${nameOf(abandoned)}, ${call.node} sent ${cited(run, call)}, and gave up before ${call.peer} had replied.`,
      `The next reply on that connection, ${quoted(reply)}, arrived while ${nameOf(observer)} was waiting ` +
        `for the reply to ${cited(run, own)}.`,
    ];
  });
}
