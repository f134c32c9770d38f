/** A cache answers each request once, from memory if it can, and refuses one only for a reason. */
import { before, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Cache } from '../caching/cache.ts';
import { TIMEOUT_MS } from '../caching/loads.ts';
import type { Message } from '../messages.ts';
import { F, isRead, KEY_BYTES_MAX, type Reply, STATUS, VALUE_BYTES_MAX } from '../requests.ts';
import { DRIFT_RATIO, settingsOf } from '../settings.ts';
import { NONE } from '../tiers/slot-lists.ts';
import { Received, repliesIn, requestsIn, type SeenRequest } from './wire.ts';

interface Pending {
  readonly request: SeenRequest;
  readonly sinceMs: number;
  isWriteThrough: boolean;
}

export function watchRequests(cache: Cache, check: Check): ProcessMonitor<Message> {
  const { env, stores, entries, writeThrough, writeBehind } = cache.inspect();
  const { memory } = entries;
  const received = new Received();
  const pending = new Map<string, Pending>();
  /** What this turn has yet to do. */
  const due = { hits: 0, writesBehind: 0, confirmations: 0, returns: 0 };
  let hasTicked = false;

  before(memory, 'touch', () => due.hits--);
  before(writeBehind, 'tryWrite', () => due.writesBehind--);
  before(stores, 'tick', () => (hasTicked = true));
  before(writeThrough, 'write', (client, { id }) => {
    const request = pending.get(`${client} ${id}`);
    if (request !== undefined) request.isWriteThrough = true;
  });

  /** An entry was current until its lease ended, and at least when it was loaded. */
  function isHit({ key, staleMs }: SeenRequest, nowMs: number): boolean {
    const slot = entries.find(key);
    if (slot === NONE || memory.expiresMsOf(slot) <= nowMs) return false;
    const currentMs = Math.max(stores.leaseEndMs(memory.leaseOf(slot)), memory.knownMsOf(slot));
    return nowMs - staleMs * (1 - DRIFT_RATIO) < currentMs;
  }

  function isJustified(
    { request: { f, key }, sinceMs, isWriteThrough }: Pending,
    { status }: Reply,
  ): boolean {
    const waitedMs = env.monotonic() - sinceMs;
    if (status === STATUS.mismatch) return f === F.compareAndSet;
    if (status === STATUS.unknown) return isWriteThrough && waitedMs >= writeThrough.timeoutMs;
    if (status === STATUS.tooLarge)
      return key.length * 3 > KEY_BYTES_MAX || settingsOf(env).paddingBytes > VALUE_BYTES_MAX / 2;
    if (status === STATUS.ok) return true;
    const isLeased = stores.isLeased(stores.storeOf(key));
    if (isRead(f)) return !isLeased || waitedMs > TIMEOUT_MS;
    return isWriteThrough ? !isLeased : waitedMs > writeThrough.timeoutMs;
  }

  return {
    onMessage(from, message) {
      if (!cache.isRunning) return;
      if (message.kind === 'to-cache' && received.isNew(from, message))
        for (const { kind } of message.items) {
          if (kind === 'drop') due.confirmations++;
          if (kind === 'recall') due.returns++;
        }
      if (message.kind !== 'requests' || !received.isNew(from, message)) return;
      const sinceMs = env.monotonic();
      for (const request of requestsIn(message.body)) {
        pending.set(`${from} ${request.id}`, { request, sinceMs, isWriteThrough: false });
        if (isRead(request.f) && isHit(request, sinceMs)) due.hits++;
        if (request.isBehind) due.writesBehind++;
      }
    },
    onSend(to, message) {
      if (message.kind === 'to-store')
        for (const item of message.items) {
          if (item.kind === 'dropped') due.confirmations--;
          if (item.kind === 'flush' && item.isLast && due.returns > 0) due.returns--;
        }
      if (message.kind !== 'replies') return;
      for (const reply of repliesIn(message.body)) {
        const awaited = pending.get(`${to} ${reply.id}`);
        pending.delete(`${to} ${reply.id}`);
        check(awaited !== undefined, () => `${to} got a reply that it does not await`);
        if (awaited === undefined) continue;
        check(isJustified(awaited, reply), () => `${to} got status ${reply.status} without a cause`);
        if (reply.status === STATUS.tooLarge && awaited.request.isBehind) due.writesBehind--;
      }
    },
    afterTurn() {
      check(due.hits === 0, 'a read is served from memory if and only if its entry is fresh enough');
      check(due.writesBehind === 0, 'a write is written behind if and only if it asks for that');
      check(due.confirmations === 0, 'each invalidation must be confirmed once');
      check(due.returns === 0, 'a recalled key was not returned');
      if (!hasTicked) return;
      hasTicked = false;
      for (const { isWriteThrough, sinceMs } of pending.values())
        check(
          !isWriteThrough || env.monotonic() - sinceMs < writeThrough.timeoutMs,
          'a write did not time out',
        );
    },
    eventually: () => check(pending.size === 0, `${pending.size} requests have no reply`),
  };
}
