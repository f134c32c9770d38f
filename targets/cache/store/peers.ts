/**
 * The lowest layer of a backing store: what it knows of each cache, and how the two speak. The store is one
 * object in layers, each a class that extends the one below it: peers → keys → backing-store.
 */
import type { Env, NodeId } from '../../../src/index.ts';
import type { Message, ToCache, ToStore } from '../messages.ts';
import { BEAT_MS, type CacheSettings, settingsOf } from '../settings.ts';
import { Session } from './session.ts';

type Frame = Extract<Message, { kind: 'to-store' }>;

/** Numbers of lives are below this; sessions are numbered in each life. */
const LIVES = 0x4000_0000;
const SESSIONS_PER_LIFE = 0x10_0000;
/** A cache that owes a drop for longer than this part of a lease gets no longer lease. */
const LATE_RATIO = 0.25;

/** What the store knows of a cache, with a session or without one. */
interface Peer {
  life: number;
  /** Number of its last message. */
  last: number;
  session: Session | null;
  sent: number;
  items: ToCache[];
}

export abstract class Peers {
  protected readonly env: Env<Message>;
  protected readonly settings: CacheSettings;
  readonly #peers: readonly Peer[];
  readonly #life: number;
  #lastSession: number;
  #isRunning = false;

  constructor(env: Env<Message>) {
    this.env = env;
    this.settings = settingsOf(env);
    this.#life = 1 + env.random.int(LIVES);
    this.#lastSession = this.#life * SESSIONS_PER_LIFE;
    this.#peers = env.nodes.map(() => ({ life: 0, last: 0, session: null, sent: 0, items: [] }));
  }

  protected begin(): void {
    this.#isRunning = true;
    this.#beat();
  }

  /** Silent from now on. */
  protected stop(): void {
    this.#isRunning = false;
  }

  readonly #beat = (): void => {
    if (!this.#isRunning) return;
    this.onBeat();
    this.env.after(BEAT_MS, this.#beat);
  };

  protected onBeat(): void {
    for (const { session } of this.#peers) if (session !== null) this.#lookAfter(session);
  }

  protected abstract onItem(cache: number, session: number, item: Exclude<ToStore, { kind: 'renew' }>): void;

  /** The cache has dropped its copy, or cannot use it any more. */
  protected abstract onFree(key: string, session: Session): void;

  // ---- sessions ---------------------------------------------------------------------------------

  /** Whoever does not drop a copy is told again, until the session is over. */
  #lookAfter(session: Session): void {
    if (this.env.monotonic() > session.untilMs) this.#endSession(session);
    else
      for (const [key, { version }] of session.owed) this.say(session.cache, { kind: 'drop', key, version });
  }

  #endSession(session: Session): void {
    session.isOver = true;
    this.#peers[session.cache]!.session = null;
    this.env.log({ name: 'session-over', cache: this.env.nodes[session.cache], owed: session.owed.size });
    for (const key of session.owed.keys()) this.onFree(key, session);
  }

  /** The present one of the cache; null: it has none. */
  protected presentSession(cache: number): Session | null {
    return this.#peers[cache]!.session;
  }

  /** The session of the cache, if it lasts and the cache knows it. */
  protected sessionOf(cache: number, number: number): Session | null {
    const { session } = this.#peers[cache]!;
    if (session === null || session.number !== number) return null;
    return this.env.monotonic() > session.untilMs ? null : session;
  }

  /** A session that lasts is never ended here: a cache that does not know of it yet is about to trust it. */
  #onRenew(cache: number, stampMs: number): void {
    const nowMs = this.env.monotonic();
    const untilMs = nowMs + this.settings.leaseMs;
    let session = this.sessionOf(cache, this.presentSession(cache)?.number ?? 0);
    if (session === null) {
      const peer = this.#peers[cache]!;
      if (peer.session !== null) this.#endSession(peer.session);
      session = new Session(cache, ++this.#lastSession, untilMs);
      peer.session = session;
    } else if (session.lateMs(nowMs) > LATE_RATIO * this.settings.leaseMs) return;
    session.untilMs = untilMs;
    this.say(cache, { kind: 'renewed', stampMs, session: session.number });
  }

  // ---- speaking ---------------------------------------------------------------------------------

  onFrame(from: NodeId, { life, number, session, items }: Frame): void {
    const cache = this.env.nodes.indexOf(from);
    if (!this.#isRunning || cache < 0) return;
    const peer = this.#peers[cache]!;
    if (life !== peer.life) this.#greet(peer, life);
    if (number <= peer.last) return;
    peer.last = number;
    for (const item of items) {
      if (item.kind === 'renew') this.#onRenew(cache, item.stampMs);
      else this.onItem(cache, session, item);
    }
  }

  /** The cache has begun anew, so it has no copies that it could use. */
  #greet(peer: Peer, life: number): void {
    if (peer.session !== null) this.#endSession(peer.session);
    peer.life = life;
    peer.last = 0;
  }

  protected say(cache: number, item: ToCache): void {
    this.#peers[cache]!.items.push(item);
  }

  endTurn(): void {
    if (!this.#isRunning) return;
    for (const [cache, peer] of this.#peers.entries()) {
      if (peer.items.length === 0) continue;
      const { items } = peer;
      peer.items = [];
      const frame = { life: this.#life, number: ++peer.sent, items };
      this.env.send(this.env.nodes[cache]!, { kind: 'to-cache', ...frame });
    }
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return { sessions: this.#peers.filter(({ session }) => session !== null).length };
  }
}
