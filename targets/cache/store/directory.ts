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

  /** Returns the key's holders and clears its entry. */
  take(key: string): readonly Session[] {
    const holders = this.#holders.get(key);
    if (holders === undefined) return NO_SESSIONS;
    this.#holders.delete(key);
    return holders.filter(({ isExpired }) => !isExpired);
  }
}
