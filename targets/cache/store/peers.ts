/**
 * The base of a backing store: its sessions with the caches, and messaging. A store is one object built from
 * a chain of subclasses: Peers → Keys → BackingStore.
 */
import type { Env, NodeId } from '../../../src/index.ts';
import type { Message, ToCache, ToStore } from '../messages.ts';
import { type CacheSettings, settingsOf, TICK_MS } from '../settings.ts';
import { Session } from './session.ts';

type Frame = Extract<Message, { kind: 'to-store' }>;

/** Upper bound of the random incarnation number. Each incarnation has its own range of session ids. */
const INCARNATIONS = 0x4000_0000;
const SESSIONS_PER_INCARNATION = 0x10_0000;
/** A lease is not renewed if an invalidation has been unconfirmed for this fraction of it. */
const LATE_RATIO = 0.25;

/** The store's state for one cache, with or without a session. */
interface Peer {
  incarnation: number;
  /** The number of its last message. */
  last: number;
  session: Session | null;
  sent: number;
  items: ToCache[];
}

export abstract class Peers {
  protected readonly env: Env<Message>;
  protected readonly settings: CacheSettings;
  readonly #peers: readonly Peer[];
  readonly #incarnation: number;
  #lastSession: number;
  #isRunning = false;

  constructor(env: Env<Message>) {
    this.env = env;
    this.settings = settingsOf(env);
    this.#incarnation = 1 + env.random.int(INCARNATIONS);
    this.#lastSession = this.#incarnation * SESSIONS_PER_INCARNATION;
    this.#peers = env.nodes.map(() => ({ incarnation: 0, last: 0, session: null, sent: 0, items: [] }));
  }

  protected startServing(): void {
    this.#isRunning = true;
    this.#tick();
  }

  /** Stops sending and receiving. */
  protected stop(): void {
    this.#isRunning = false;
  }

  readonly #tick = (): void => {
    if (!this.#isRunning) return;
    this.onTick();
    this.env.after(TICK_MS, this.#tick);
  };

  protected onTick(): void {
    for (const { session } of this.#peers) if (session !== null) this.#checkSession(session);
  }

  protected abstract onItem(cache: number, session: number, item: Exclude<ToStore, { kind: 'renew' }>): void;

  /** The cache has dropped the entry, or its session has ended. */
  protected abstract onFree(key: string, session: Session): void;

  // ---- sessions ---------------------------------------------------------------------------------

  /** Retransmits unconfirmed invalidations until the session expires. */
  #checkSession(session: Session): void {
    if (this.env.monotonic() > session.untilMs) this.#endSession(session);
    else
      for (const [key, { version }] of session.unconfirmed)
        this.send(session.cache, { kind: 'drop', key, version });
  }

  #endSession(session: Session): void {
    session.isExpired = true;
    this.#peers[session.cache]!.session = null;
    this.env.log({
      name: 'session-over',
      cache: this.env.nodes[session.cache],
      owed: session.unconfirmed.size,
    });
    for (const key of session.unconfirmed.keys()) this.onFree(key, session);
  }

  /** The cache's current session, or null. */
  protected currentSession(cache: number): Session | null {
    return this.#peers[cache]!.session;
  }

  /** The cache's session, if it has this id and has not expired. */
  protected sessionOf(cache: number, number: number): Session | null {
    const { session } = this.#peers[cache]!;
    if (session === null || session.number !== number) return null;
    return this.env.monotonic() > session.untilMs ? null : session;
  }

  /** Never replaces a live session, because a reply that grants it may still be in flight. */
  #onRenew(cache: number, stampMs: number): void {
    const nowMs = this.env.monotonic();
    const untilMs = nowMs + this.settings.leaseMs;
    let session = this.sessionOf(cache, this.currentSession(cache)?.number ?? 0);
    if (session === null) {
      const peer = this.#peers[cache]!;
      if (peer.session !== null) this.#endSession(peer.session);
      session = new Session(cache, ++this.#lastSession, untilMs);
      peer.session = session;
    } else if (session.oldestUnconfirmedMs(nowMs) > LATE_RATIO * this.settings.leaseMs) return;
    session.untilMs = untilMs;
    this.send(cache, { kind: 'renewed', stampMs, session: session.number });
  }

  // ---- messaging --------------------------------------------------------------------------------

  onFrame(from: NodeId, { incarnation, number, session, items }: Frame): void {
    const cache = this.env.nodes.indexOf(from);
    if (!this.#isRunning || cache < 0) return;
    const peer = this.#peers[cache]!;
    if (incarnation !== peer.incarnation) this.#onCacheRestart(peer, incarnation);
    if (number <= peer.last) return;
    peer.last = number;
    for (const item of items) {
      if (item.kind === 'renew') this.#onRenew(cache, item.stampMs);
      else this.onItem(cache, session, item);
    }
  }

  /** A restarted cache has no valid entries, so its session can end immediately. */
  #onCacheRestart(peer: Peer, incarnation: number): void {
    if (peer.session !== null) this.#endSession(peer.session);
    peer.incarnation = incarnation;
    peer.last = 0;
  }

  protected send(cache: number, item: ToCache): void {
    this.#peers[cache]!.items.push(item);
  }

  endTurn(): void {
    if (!this.#isRunning) return;
    for (const [cache, peer] of this.#peers.entries()) {
      if (peer.items.length === 0) continue;
      const { items } = peer;
      peer.items = [];
      const frame = { incarnation: this.#incarnation, number: ++peer.sent, items };
      this.env.send(this.env.nodes[cache]!, { kind: 'to-cache', ...frame });
    }
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return { sessions: this.#peers.filter(({ session }) => session !== null).length };
  }
}
