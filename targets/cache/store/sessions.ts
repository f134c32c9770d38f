/** A store's sessions with the caches: their renewal and expiry, and the invalidations sent in them. */
import { assert, type Env } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import type { CacheLinks } from './cache-links.ts';
import { Session } from './session.ts';

/** Each incarnation of a store has its own range of session ids. */
const SESSIONS_PER_INCARNATION = 0x10_0000;
/** A lease is not renewed if an invalidation has been unconfirmed for this fraction of it. */
const LATE_RATIO = 0.25;

/** Called once the cache can no longer serve the key: it has confirmed, or its session has ended. */
export type OnInvalidated = (key: string, session: Session) => void;

export class Sessions {
  readonly #env: Env<Message>;
  readonly #links: CacheLinks;
  readonly #onInvalidated: OnInvalidated;
  readonly #leaseMs: number;
  /** Indexed by cache. */
  readonly #sessions: (Session | null)[];
  #lastNumber: number;

  constructor(env: Env<Message>, links: CacheLinks, onInvalidated: OnInvalidated) {
    this.#env = env;
    this.#links = links;
    this.#onInvalidated = onInvalidated;
    this.#leaseMs = settingsOf(env).leaseMs;
    this.#sessions = env.nodes.map(() => null);
    this.#lastNumber = links.incarnation * SESSIONS_PER_INCARNATION;
  }

  get size(): number {
    return this.#sessions.filter((session) => session !== null).length;
  }

  /** The cache's current session, or null. */
  current(cache: number): Session | null {
    return this.#sessions[cache] ?? null;
  }

  /** The cache's session, if it has this id and has not expired. */
  live(cache: number, number: number): Session | null {
    const session = this.current(cache);
    if (session === null || session.number !== number) return null;
    return this.#env.monotonic() > session.untilMs ? null : session;
  }

  /** Never replaces a live session, because a reply that grants it may still be in flight. */
  renew(cache: number, stampMs: number): void {
    const nowMs = this.#env.monotonic();
    const untilMs = nowMs + this.#leaseMs;
    let session = this.live(cache, this.current(cache)?.number ?? 0);
    if (session === null) {
      this.end(cache);
      session = new Session(cache, ++this.#lastNumber, untilMs);
      this.#sessions[cache] = session;
    } else if (session.oldestUnconfirmedMs(nowMs) > LATE_RATIO * this.#leaseMs) return;
    assert(untilMs >= session.untilMs, 'a renewal must not shorten a lease');
    session.untilMs = untilMs;
    this.#links.send(cache, { kind: 'renewed', stampMs, session: session.number });
  }

  /** Ends the cache's session, if any. Its lease must have expired, or the cache must have restarted. */
  end(cache: number): void {
    const session = this.current(cache);
    if (session === null) return;
    session.isExpired = true;
    this.#sessions[cache] = null;
    this.#env.log({ name: 'session-over', cache: this.#env.nodes[cache], owed: session.unconfirmed.size });
    for (const key of session.unconfirmed.keys()) this.#onInvalidated(key, session);
  }

  /** Invalidates the session's entries of the key that are older than `version`. */
  invalidate(session: Session, key: string, version: number): void {
    assert(!session.isExpired, 'an expired session would never confirm an invalidation');
    session.unconfirmed.set(key, { version, sinceMs: this.#env.monotonic() });
    this.#links.send(session.cache, { kind: 'drop', key, version });
  }

  onConfirmed(cache: number, key: string, version: number): void {
    const session = this.current(cache);
    const pending = session?.unconfirmed.get(key);
    if (session === null || pending === undefined || pending.version > version) return;
    session.unconfirmed.delete(key);
    this.#onInvalidated(key, session);
  }

  /** Ends the expired sessions, and retransmits the unconfirmed invalidations of the others. */
  tick(): void {
    for (const session of this.#sessions) {
      if (session === null) continue;
      const { cache, untilMs, unconfirmed } = session;
      if (this.#env.monotonic() > untilMs) this.end(cache);
      else
        for (const [key, { version }] of unconfirmed) this.#links.send(cache, { kind: 'drop', key, version });
    }
  }
}
