/** Remembers which run first reached each state and when, and selects the prefixes to branch from. */
import type { Random } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { ReachedState } from '../seeds/state-coverage.ts';

/** A run up to a point in time. */
export interface Prefix {
  readonly scenario: Scenario;
  readonly atNs: number;
}

interface Entry {
  /** The runs that have reached the state, and the branches that were started from it. */
  visits: number;
  /** Null as long as no run has reached it in time for more faults. */
  prefix: Prefix | null;
}

/** A branch needs time for its own faults. */
const REMAINING_NS_MIN = 1e9;
/** Bounds the length of the reproduce command. */
const BRANCHES_MAX = 6;

export class Corpus {
  readonly #entries = new Map<number, Entry>();
  #hasPrefix = false;

  get canBranch(): boolean {
    return this.#hasPrefix;
  }

  add(scenario: Scenario, states: readonly ReachedState[]): void {
    const { forks = [], nemeses, timeLimitS } = scenario;
    const startNs = forks.at(-1)?.atNs ?? 0;
    const canBranch = nemeses.length > 0 && forks.length < BRANCHES_MAX;
    for (const [state, atNs] of states) {
      // The prefix of a branch was counted with its parent.
      if (atNs < startNs) continue;
      const entry = this.#entries.get(state) ?? { visits: 0, prefix: null };
      this.#entries.set(state, entry);
      entry.visits++;
      const hasTime = atNs + REMAINING_NS_MIN <= timeLimitS * 1e9;
      // The earliest prefix is the cheapest to repeat, and leaves the most time.
      if (canBranch && hasTime && atNs < (entry.prefix?.atNs ?? Infinity)) entry.prefix = { scenario, atNs };
      this.#hasPrefix ||= entry.prefix !== null;
    }
  }

  /** The prefix that leads to one of the rarest states; null if there is none. */
  select(random: Random): Prefix | null {
    const candidates = [...this.#entries.values()].filter(({ prefix }) => prefix !== null);
    if (candidates.length === 0) return null;
    const fewest = candidates.reduce((least, { visits }) => Math.min(least, visits), Infinity);
    const entry = random.pick(candidates.filter(({ visits }) => visits <= 2 * fewest));
    entry.visits++;
    return entry.prefix;
  }
}
