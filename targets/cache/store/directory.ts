/** The cache coherence directory: which sessions may have cached each key. Expired sessions are ignored. */
import type { Session } from './session.ts';

const NO_SESSIONS: readonly Session[] = Object.freeze([]);

export class Directory {
  readonly #holders = new Map<string, Session[]>();

  add(key: string, session: Session): void {
    const holders = this.#holders.get(key);
    if (holders === undefined) this.#holders.set(key, [session]);
    else if (!holders.includes(session)) {
      const alive = holders.filter(({ isExpired }) => !isExpired);
      alive.push(session);
      this.#holders.set(key, alive);
    }
  }

  /** A reader of a missing key caches a negative entry, which must be invalidated like any other. */
  addReader(key: string, session: Session, _exists: boolean): void {
    this.add(key, session);
  }

  /** Returns the key's holders and clears its entry. */
  take(key: string): readonly Session[] {
    const holders = this.#holders.get(key);
    if (holders === undefined) return NO_SESSIONS;
    this.#holders.delete(key);
    return holders.filter(({ isExpired }) => !isExpired);
  }
}
