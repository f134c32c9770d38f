/** How a Redis key came to be gone: by a command, by its time to live, or by an eviction. */
import { isFaultOfKind } from '../../../core/faults/fault-kind.ts';
import { type Call, isApplied, namesKey } from './calls.ts';
import type { CauseEvent } from './diagnosis.ts';
import { callEvent, eventAt } from './events.ts';
import { firstOf } from './journey.ts';
import type { Recording } from './recording.ts';

/** These commands set or clear the time to live of their key. */
const RENEWAL = /^(P?EXPIRE(AT)?|P?SETEX|SET|GETEX|GETSET|PERSIST|DEL|UNLINK|EVAL(SHA)?)$/;
const DELETION = /\b(DEL|UNLINK|GETDEL)\b/i;
/** Redis logs an expiry or an eviction in its append-only file as a deletion. */
const LOGGED_DELETION = /\r\n(?:DEL|UNLINK)\r\n\$\d+\r\n([^\r]*)/g;

/** The first removal, between two calls, of a key that one of the `owners` names. */
export function keyRemoval(
  run: Recording,
  owners: readonly Call[],
  after: Call,
  before: Call,
): CauseEvent | undefined {
  const named = owners.filter(({ protocol, sent }) => protocol === 'redis' && sent <= after.sent);
  const peer = named[0]?.peer;
  if (peer === undefined) return undefined;
  const isOwn = (key: string): boolean =>
    named.some((call) => call.change !== 'takes' && call.node === after.node && namesKey(call, key));
  const done = run.calls.filter(
    (call) =>
      call.peer === peer &&
      isExecutedBefore(call, before) &&
      !call.isRejected &&
      !call.isZero &&
      !call.isVoid,
  );
  const deletions = done.filter((call) => isApplied(call) && deletedKeys(call).some(isOwn));
  const deletion = deletions.find((call) => isExecutedBefore(after, call));
  if (deletion !== undefined) return callEvent(run, deletion);
  const hasTrueClock = !run.faults.some(
    (fault) => isFaultOfKind(fault, 'clock') && fault.nodes.includes(peer),
  );
  const elapsed = firstOf(
    hasTrueClock ? done : [],
    ({ resource: key, lifetimeMs: ttlMs, answered, sent }) => {
      const endMs = run.msAt(answered) + (ttlMs ?? Infinity);
      if (
        ttlMs === undefined ||
        !isOwn(key) ||
        endMs <= run.msAt(after.sent) ||
        endMs > run.msAt(before.received)
      )
        return undefined;
      const isRenewal = (call: Call): boolean =>
        call.sent > sent &&
        RENEWAL.test(call.command ?? '') &&
        namesKey(call, key) &&
        run.msAt(call.received) < endMs;
      if (done.some(isRenewal)) return undefined;
      const at = run.actions.findLastIndex(({ timeNs }) => timeNs / 1e6 < endMs);
      return {
        ...eventAt(run, peer, at, { kind: 'expiry', key, ttlMs }),
        action: sent,
        at: at + 0.5,
        atMs: endMs,
      };
    },
  );
  return (
    elapsed ??
    firstOf(run.fileActions(peer, after.answered, before.answered), ({ data, at }) => {
      const keys = [...new TextDecoder().decode(data).matchAll(LOGGED_DELETION)].map(([, key]) => key!);
      const key = keys.find((each) => isOwn(each) && !run.calls.some((call) => mayDelete(call, each)));
      return key === undefined ? undefined : eventAt(run, peer, at, { kind: 'expiry', key });
    })
  );
}

/** The keys that the command, or a command in its script, is known to delete. */
function deletedKeys({ command = '', script, args = [] }: Call): readonly string[] {
  if (script === undefined) return DELETION.test(command) ? args : [];
  return script.flatMap((each) => (DELETION.test(each.command) ? (each.key ?? []) : []));
}

/** A script may compute the key that it deletes. */
function mayDelete(call: Call, key: string): boolean {
  return DELETION.test(`${call.command} ${call.source}`) && namesKey(call, key);
}

/** One reply may answer several commands of a connection, which ran in the order in which they were sent. */
function isExecutedBefore(one: Call, other: Call): boolean {
  return one.connection === other.connection ? one.sent < other.sent : one.answered < other.received;
}
