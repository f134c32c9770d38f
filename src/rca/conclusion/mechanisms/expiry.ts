/** Recognizes a Redis key whose time to live ran out. */
import { isFaultOfKind } from '../../../core/faults/fault-kind.ts';
import { appliedAt, type Call, NEVER, namesKey } from './calls.ts';
import { reference } from './citations.ts';
import { storedText, storedWrite } from './erasure.ts';
import { fileActions } from './files.ts';
import { cited, duration, firstOf, nameOf, replyOf, type Sentences, timeOf } from './phrases.ts';
import type { Recording } from './recording.ts';
import type { Suspect } from './suspects.ts';

const RENEWAL = /^(P?EXPIRE(AT)?|P?SETEX|SET|GETEX|GETSET|PERSIST|DEL|UNLINK|EVAL(SHA)?)$/;
const DELETION = /^(DEL|UNLINK|GETDEL|GETEX|MIGRATE|P?EXPIRE(AT)?)$/;
const SCRIPT = /^(EVAL(SHA)?|FCALL)$/;

/** The key of an acknowledged write expired before the observer used it. */
export function expiredData(suspect: Suspect): Sentences {
  const { run, observer } = suspect;
  const write = storedWrite(suspect);
  const use =
    write && observer.calls.find((call) => call.peer === write.peer && namesKey(call, write.resource));
  const expiry = use && expiryOf(run, [write], write.sent, use.received);
  return expiry === undefined ? null : [`${storedText(suspect, write!)}.`, `${expiry}.`];
}

/** Redis logged a `DEL` of a key that a write and the observer used, although no client can have sent one. */
export function evictedKey({ run, request, observer, trail }: Suspect): Sentences {
  const uses = observer.calls.filter(
    (call) => call.protocol === 'redis' && call.confirmed < observer.responded,
  );
  // A reader that also asks another node may use Redis only as a cache.
  if (observer.calls.some(({ kind, peer }) => kind !== 'other' && peer !== uses[0]?.peer)) return null;
  return firstOf(uses, (use) => {
    const { peer, resource: key } = use;
    const write = trail.findLast(
      (call) => call.peer === peer && call.resource === key && appliedAt(call) < observer.received,
    );
    const mayDelete = (call: Call) =>
      SCRIPT.test(call.command ?? '') || (namesKey(call, key) && DELETION.test(call.command ?? ''));
    if (write === undefined || run.calls.some((call) => call.peer === peer && mayDelete(call))) return null;
    const deletion = fileActions(run, peer, write.answered, use.answered).find(({ data }) =>
      loggedDeletions(wordsOf(data)).includes(key),
    );
    if (deletion === undefined) return null;
    return [
      `${write.node} ran ${cited(run, write)} for ${nameOf(request)}.`,
      `${peer} deleted the key \`${key}\` by itself at ${timeOf(run, deletion.at)}${reference(deletion.at)} ` +
        `(an eviction or an expiry), and ${use.node} got ${replyOf(use)} from ${cited(run, use)}.`,
    ];
  });
}

/** The commands of a part of the append-only file. */
function wordsOf(data: Uint8Array | undefined): string {
  return new TextDecoder().decode(data).replace(/\r\n\$\d+\r\n/g, ' ');
}

function loggedDeletions(words: string): string[] {
  return [...words.matchAll(/ (?:DEL|UNLINK) (\S+)/g)].map(([, key]) => key!);
}

/** A clause that starts a sentence, if a key of these calls expired between the two moments. */
export function expiryOf(
  run: Recording,
  calls: readonly Call[],
  from: number,
  until: number,
): string | undefined {
  const own = calls.filter(({ protocol }) => protocol === 'redis');
  const [peer] = own.map((call) => call.peer);
  if (peer === undefined || until === NEVER) return undefined;
  const isOwn = (key: string) => own.some((call) => namesKey(call, key));
  return elapsedLifetime(run, peer, isOwn, from, until) ?? loggedExpiry(run, peer, isOwn, from, until);
}

type KeyTest = (key: string) => boolean;

/** A command set the time to live, and no later one changed it. */
function elapsedLifetime(run: Recording, peer: string, isOwn: KeyTest, from: number, until: number) {
  if (run.faults.some((fault) => isFaultOfKind(fault, 'clock') && fault.nodes.includes(peer)))
    return undefined;
  const done = run.calls.filter(
    (call) => call.peer === peer && call.answered < until && !call.isRejected && !call.isZero && !call.isVoid,
  );
  for (const call of done.filter(({ resource }) => isOwn(resource))) {
    const { lifetimeMs } = call;
    if (lifetimeMs === undefined) continue;
    const endMs = run.msAt(call.answered) + lifetimeMs;
    const isRenewal = (each: Call) =>
      each.sent > call.sent &&
      RENEWAL.test(each.command ?? '') &&
      namesKey(each, call.resource) &&
      run.msAt(each.received) <= endMs;
    if (endMs > run.msAt(from) && endMs < run.msAt(until) && !done.some(isRenewal))
      return `The key \`${call.resource}\` expired ${duration(lifetimeMs)} after ${cited(run, call)}`;
  }
  return undefined;
}

/** Redis logs an expiry as a `DEL` that no client has sent. That also shows the keys of a script. */
function loggedExpiry(run: Recording, peer: string, isOwn: KeyTest, from: number, until: number) {
  const expiring = new Set<string>();
  const answered = run.calls.find((call) => call.peer === peer && call.received === until)?.answered ?? until;
  for (const { data, at } of fileActions(run, peer, -1, answered)) {
    const words = wordsOf(data);
    for (const [, set, expire] of words.matchAll(/ SET (\S+) .* PXAT | PEXPIREAT (\S+) /gi))
      expiring.add(set ?? expire!);
    for (const key of loggedDeletions(words)) {
      const isRequested = run.calls.some(
        (call) => namesKey(call, key) && /\b(DEL|UNLINK|GETDEL)\b/i.test(`${call.command} ${call.source}`),
      );
      if (at > from && expiring.has(key) && isOwn(key) && !isRequested)
        return `${peer} deleted the expired key \`${key}\` at ${timeOf(run, at)}${reference(at)}`;
    }
  }
  return undefined;
}
