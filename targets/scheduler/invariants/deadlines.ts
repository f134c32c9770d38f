/** Deadlines in a node's running time, which a pause does not use up. */

/** A node has a timer at least this often, so a longer gap between its turns is a pause. */
const TURN_GAP_MS_MAX = 50;
/** Several ticks of the coordinator. */
const GRACE_MS = 250;

export class Deadlines {
  #runningMs = 0;
  #lastTurnMs: number | null = null;
  #checkedMs = 0;
  /** When each outstanding duty was first seen. */
  #sinceMs = new Map<string, number>();

  /** Call after each turn. Returns a duty that `outstanding` has listed for the whole grace period. */
  missed(clockMs: number, outstanding: () => readonly string[]): string | undefined {
    this.#runningMs += Math.min(TURN_GAP_MS_MAX, clockMs - (this.#lastTurnMs ?? clockMs));
    this.#lastTurnMs = clockMs;
    const nowMs = this.#runningMs;
    if (nowMs - this.#checkedMs < GRACE_MS / 2) return undefined;
    this.#checkedMs = nowMs;
    const duties = outstanding();
    if (duties.length === 0 && this.#sinceMs.size === 0) return undefined;
    this.#sinceMs = new Map(duties.map((duty) => [duty, this.#sinceMs.get(duty) ?? nowMs]));
    return duties.find((duty) => nowMs - this.#sinceMs.get(duty)! > GRACE_MS);
  }
}
