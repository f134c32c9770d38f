/** Recognizes a read that was answered from a cache, a replica or memory that lacked the write. */
import { appliedAt, type Call, isApplied, isSameData, NEVER } from './calls.ts';
import { reference } from './citations.ts';
import {
  cited,
  crashText,
  during,
  failureOf,
  nameOf,
  quoted,
  replyOf,
  type Sentences,
  siteOf,
  timeOf,
} from './phrases.ts';
import { isObserved, mentions, type Suspect } from './suspects.ts';

function mayBeStale({ symptom, request, observer }: Suspect): boolean {
  const isLoss = symptom === 'missing' || symptom === 'inconsistent';
  return isLoss && observer.isRead && request.outcome !== 'fail' && request.received < observer.received;
}

/** The observer's only call returned a cache entry, and the write went to another node. */
export function staleCache(suspect: Suspect): Sentences {
  const { run, request, observer, trail } = suspect;
  const [hit, ...rest] = observer.calls.filter(({ kind }) => kind !== 'other');
  if (!mayBeStale(suspect) || hit?.kind !== 'read' || rest.length > 0) return null;
  const write = trail.find((call) => call.peer !== hit.peer && appliedAt(call) < hit.sent);
  const changes = run.calls
    .filter((call) => isSameData(call, hit) && appliedAt(call) < hit.answered)
    .sort((a, b) => a.answered - b.answered);
  const fill = changes.findLast(({ change }) => change === 'replaces');
  if (write === undefined || fill === undefined || trail.includes(fill)) return null;
  const filler = run.requestOf(fill);
  const source = filler?.calls.findLast((call) => isSameData(call, write) && call.confirmed < fill.sent);
  if (source === undefined || source.received > appliedAt(write)) return null;
  if (source.kind === 'write' && source.answered > write.answered) return null;
  const update = request.calls.findLast((call) => call.kind === 'write' && isSameData(call, hit));
  const stored = `${write.node} stored ${nameOf(request)} in ${write.peer}`;
  const served = `${hit.node} then answered a read from the old cache entry in ${hit.peer}, with ${cited(run, hit)}.`;
  if (update === undefined) {
    const crash = run.crashOf(write.node, write.sent, Math.min(request.responded, hit.sent));
    const fault = during(run, { ...write, peer: hit.peer }, Math.min(request.responded, hit.sent));
    const omission = crash ? `${crash.how} before it updated the cache` : `did not update the cache${fault}`;
    return [`${stored}${siteOf(run, write)}, but ${omission}.`, served];
  }
  if (!changes.includes(update)) {
    const fate = update.sent > hit.sent ? 'was sent only later' : failureOf(run, update, hit.answered);
    return [
      `${stored}${request.responded < hit.sent && request.outcome === 'ok' ? ' and acknowledged it' : ''}, ` +
        `but its ${cited(run, update)} ${fate}.`,
      served,
    ];
  }
  if (update.answered > fill.answered) {
    const crash = run.crashOf(hit.peer, update.answered, hit.received);
    return crash ? [`${stored} and ran ${cited(run, update)}, but ${crashText(run, crash)}.`, served] : null;
  }
  if (update.answered < appliedAt(write) && source.kind === 'read')
    return [
      `${update.node} ran ${cited(run, update)} on the cache before ${nameOf(request)} was committed in ${write.peer}.`,
      `A concurrent read still got ${replyOf(source)} from ${write.peer}, ` +
        `and put that old value back into the cache with ${cited(run, fill)}.`,
    ];
  const earlier =
    source.kind === 'read'
      ? `A read on ${fill.node} got ${replyOf(source)} from ${write.peer}`
      : `${fill.node} stored ${nameOf(filler!)}`;
  return [
    `${earlier}; then ${stored} and ran ${cited(run, update)} on the cache.`,
    `Only after that did the earlier request put its old value into the cache, with ${cited(run, fill)}.`,
  ];
}

/** The observer contacted none of the nodes that had the write. */
export function readElsewhere(suspect: Suspect): Sentences {
  const { run, request, observer, trail } = suspect;
  if (!mayBeStale(suspect) || request.outcome !== 'ok' || request.responded > observer.received) return null;
  const asked = observer.calls.filter(
    (call) => call.protocol !== 'file' && call.confirmed < observer.responded && !call.isRejected,
  );
  const writes = trail.filter((call) => appliedAt(call) < request.responded);
  const holder = writes.find(({ protocol }) => protocol !== 'file')?.peer ?? request.node;
  const query = asked.findLast(({ kind }) => kind === 'read');
  const source = query?.peer ?? observer.node;
  if (holder === source || asked.some(({ peer }) => peer === holder) || (asked.length > 0 && !query))
    return null;
  if (trail.some((call) => call.peer === source && appliedAt(call) < observer.received)) return null;
  // Without a decoder, any message may have been a query.
  if (observer.calls.some((call) => call.protocol === 'other' && call.received < observer.responded))
    return null;
  // A replica has the same tables or keys. Otherwise the write was only queued, or never left the node.
  if (
    query &&
    !writes.some((call) => call.protocol === query.protocol && isObserved(suspect, { ...call, peer: source }))
  )
    return null;
  const failed = observer.calls.find(({ peer }) => peer === holder);
  const instead = failed
    ? `after its ${cited(run, failed)} ${failureOf(run, failed, observer.responded)}`
    : `without asking ${holder}`;
  const origin = query
    ? `queried ${source}${siteOf(run, query)}, ${instead}`
    : localOrigin(suspect, writes, instead);
  if (origin === undefined) return null;
  return [
    lateFill(suspect, writes) ?? acknowledgement(suspect, holder, source),
    `For a later read, ${observer.node} ${origin}.`,
  ];
}

/** A read without a query of its own may have waited for the reply to another request. */
function localOrigin(
  { run, observer }: Suspect,
  writes: readonly Call[],
  instead: string,
): string | undefined {
  const { node, index, received, responded } = observer;
  const replies = run.calls.filter(
    (call) =>
      call.node === node &&
      call.protocol !== 'file' &&
      call.kind === 'read' &&
      call.operation !== index &&
      call.confirmed > received &&
      call.confirmed < responded,
  );
  if (replies.length === 0) return `used its own state, ${instead}`;
  const old = replies.findLast(
    (call) =>
      run.requestOf(call)?.key === observer.key &&
      writes.some((write) => write.peer === call.peer && call.answered < appliedAt(write)),
  );
  if (old === undefined || observer.calls.some(({ protocol }) => protocol !== 'file')) return undefined;
  return (
    `sent no query, and responded after it got ${replyOf(old)} from another request's ${cited(run, old)}, ` +
    `which ${old.peer} had answered before that write${reference(old.answered)}`
  );
}

function acknowledgement({ run, request, observer }: Suspect, holder: string, source: string): string {
  const stored = holder === request.node ? '' : `stored ${nameOf(request)} in ${holder} and `;
  const text = `${request.node} ${stored}acknowledged ${stored ? 'it' : nameOf(request)} at ${timeOf(run, request.responded)}`;
  const message = run
    .callsOf(holder, request.received, NEVER)
    .find(
      (call) =>
        call.peer === source &&
        call.kind !== 'read' &&
        (call.operation === request.index || mentions(call, request.value)),
    );
  if (message === undefined || message.received < observer.received) {
    const crash = run.crashOf(holder, request.received, observer.received);
    return crash ? `${text}, and ${crashText(run, crash)}.` : `${text}.`;
  }
  const what = message.protocol === 'other' ? 'message' : quoted(message);
  return (
    `${text}, before ${stored ? `${holder}'s` : 'its'} ${what}` +
    `${siteOf(run, message)} had reached ${source}${during(run, message, observer.received)}.`
  );
}

/** The node's last query was executed before the write, but its result arrived after the write's. */
function lateFill({ run, request, observer }: Suspect, writes: readonly Call[]): string | undefined {
  const write = writes.find(({ node, protocol }) => node === observer.node && protocol !== 'file');
  const fill = run
    .callsOf(observer.node, -1, observer.received)
    .filter(
      (call) =>
        call.kind === 'read' &&
        call.confirmed < observer.received &&
        run.requestOf(call)?.key === observer.key,
    )
    .sort((a, b) => a.confirmed - b.confirmed)
    .at(-1);
  if (!write || fill?.peer !== write.peer || !isApplied(write)) return undefined;
  if (fill.answered > write.answered || fill.confirmed < write.confirmed) return undefined;
  return (
    `The old result of ${cited(run, fill)} reached ${fill.node} late, ` +
    `after it had stored ${nameOf(request)} in ${write.peer}.`
  );
}
