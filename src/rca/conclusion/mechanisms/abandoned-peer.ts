/** Recognizes an outage in which a node has stopped calling a peer, as it does once its pool has leaked. */
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import { type Call, NEVER } from './calls.ts';
import { reference } from './citations.ts';
import { cited, firstOf, type Sentences, timeOf } from './phrases.ts';
import type { Recording, Request } from './recording.ts';

export function abandonedPeer(run: Recording, { ops }: Anomaly): Sentences {
  const unserved = run.requests.filter(({ index, outcome }) => ops.includes(index) && outcome !== 'ok');
  return firstOf(unserved, (request) => {
    const { node, f } = request;
    const started = run.crashes.findLast((crash) => crash.node === node)?.at ?? -1;
    const calls = run.callsOf(node, started, NEVER).filter(({ protocol }) => protocol !== 'file');
    // A node that still waits for a reply is held up by its peer.
    if (calls.some(({ confirmed, closing }) => confirmed === NEVER && closing === undefined)) return null;
    const neededPeers = new Set(calls.filter((call) => run.requestOf(call)?.f === f).map(({ peer }) => peer));
    return firstOf([...neededPeers], (peer) =>
      silenceAfterReset(
        run,
        request,
        calls.filter((call) => call.peer === peer),
      ),
    );
  });
}

/** `calls` are all calls that the request's node has made to one peer since its last start. */
function silenceAfterReset(run: Recording, request: Request, calls: readonly Call[]): Sentences {
  const broken = calls
    .filter(({ confirmed, closing }) => confirmed === NEVER && closing?.error === 'ECONNRESET')
    .sort((a, b) => a.closing!.order - b.closing!.order);
  const last = broken.at(-1);
  if (last === undefined) return null;
  const { node, peer } = last;
  const connected = run.actions.findLastIndex(
    (each) => each.kind === 'connect' && each.node === node && each.peer === peer,
  );
  const silentFrom = Math.max(connected, calls.at(-1)!.sent, last.closing!.order);
  const hasReplied = run.calls.some(
    (call) => call.node === peer && call.peer === node && call.answered > silentFrom && call.answered < NEVER,
  );
  const later = run.requests.filter((each) => each.node === node && each.received > silentFrom);
  if (hasReplied || later.length < 2 || !later.includes(request)) return null;
  const count = new Set(broken.map(({ connection }) => connection)).size;
  const resets =
    count === 1
      ? `${node}'s connection to ${peer} was reset`
      : `${count} of ${node}'s connections to ${peer} were reset, the last one`;
  const steps = broken.map(({ sent }) => reference(sent)).join('');
  return [
    `${resets} during ${cited(run, last)}${steps}.`,
    `After ${timeOf(run, silentFrom)}, ${node} received ${later.length} more requests, ` +
      `but it sent nothing to ${peer} and did not try to reconnect.`,
  ];
}
