/** Decides which lead a real soak follows next, and records what became of each. */
import type { Scenario } from '../../core/scenario.ts';
import type { ScoutedFailure } from '../../views/scout.ts';
import type { SeedResult } from '../../views/seed.ts';
import { failureRate, type Lead, type SimulatedAnomaly } from './lead.ts';

/** Each real attempt of a scenario, and each round of a seed, makes another less promising by this factor. */
const ATTEMPT_DISCOUNT = 0.6;
/** A lead that has only violated an invariant is worth one attempt. */
const PRIORITY_MIN = 0.15;
/** A running seed ends early for a lead with this much more priority. */
const URGENT_MARGIN = 0.15;
/** For that comparison, the soak's own seeds have this priority, which a single failure hardly exceeds. */
const OWN_PRIORITY = 0.3;
/** The leads get this many more seeds than the soak's own search, since the simulator may be wrong. */
const HEAD_START = 2;
/** A lead is worth trying for this long, even if the budget then cuts it short. */
const TRIAL_S = 12;

interface Attempt extends Pick<Lead, 'id' | 'variant'> {
  readonly priority: number;
}

export class LeadQueue {
  readonly #leads = new Map<number, Lead>();
  /** The real seeds that have followed a lead. */
  readonly #attempts = new Map<number, Attempt>();
  #ownSeedCount = 0;

  update(lead: Lead): void {
    this.#leads.set(lead.id, lead);
  }

  /** The soak has started a seed of its own search. */
  addOwnSeed(): void {
    this.#ownSeedCount++;
  }

  /**
   * Whether a lead is waiting that is worth more than the rest of this running seed. A cluster keeps its
   * settings, so each of its rounds that passes makes it likelier that they hide the bug.
   */
  outranks(seed: number, leftS: number, roundCount = 1): boolean {
    const running = this.#attempts.get(seed)?.priority ?? OWN_PRIORITY;
    const lead = this.#due(leftS);
    const priorityMin = (running + URGENT_MARGIN) * ATTEMPT_DISCOUNT ** (roundCount - 1);
    return lead !== undefined && this.#priority(lead) >= priorityMin;
  }

  /** The scenario to run next, with a seed that has failed in the simulator. */
  take(leftS: number): Scenario | undefined {
    const lead = this.#due(leftS);
    if (lead === undefined) return undefined;
    const seed = this.#unusedSeed(lead)!;
    this.#attempts.set(seed, { id: lead.id, variant: lead.variant, priority: this.#priority(lead) });
    return { ...lead.scenario, seed };
  }

  /** One entry for each kind of anomaly. `results` are those of the real seeds that count. */
  failures(results: readonly Pick<SeedResult, 'seed' | 'valid' | 'anomalies'>[]): ScoutedFailure[] {
    const leads = [...this.#leads.values()];
    const all = leads.flatMap(({ anomalies }) => anomalies);
    const kinds = all.filter((each, index) => all.findIndex((other) => isSameKind(each, other)) === index);
    return kinds.map((kind) => {
      const isLike = (other: AnomalyKind): boolean => isSameKind(kind, other);
      const ids = leads.filter(({ anomalies }) => anomalies.some(isLike)).map(({ id }) => id);
      const attempts = results.filter(({ seed }) => ids.some((id) => id === this.#attempts.get(seed)?.id));
      const hasRecurred = results.some(
        (each) => each.valid === false && (attempts.includes(each) || each.anomalies.some(isLike)),
      );
      return { ...kind, realSeeds: attempts.map(({ seed }) => seed), hasRecurred };
    });
  }

  #due(leftS: number): Lead | undefined {
    if (this.#attempts.size >= this.#ownSeedCount + HEAD_START) return undefined;
    return [...this.#leads.values()]
      .filter(
        (lead) =>
          Math.min(lead.scenario.timeLimitS, TRIAL_S) <= leftS && this.#unusedSeed(lead) !== undefined,
      )
      .filter((lead) => this.#priority(lead) >= PRIORITY_MIN)
      .sort((a, b) => this.#priority(b) - this.#priority(a))[0];
  }

  #priority(lead: Lead): number {
    const attempts = [...this.#attempts.values()].filter(
      ({ id, variant }) => id === lead.id && variant === lead.variant,
    ).length;
    return Math.max(failureRate(lead), PRIORITY_MIN) * ATTEMPT_DISCOUNT ** attempts;
  }

  /** The soak knows a run by its seed, so no seed runs twice. */
  #unusedSeed({ failedSeeds, id }: Lead): number | undefined {
    return [...failedSeeds, id].find((seed) => !this.#attempts.has(seed));
  }
}

type AnomalyKind = Pick<SimulatedAnomaly, 'checker' | 'type'>;

function isSameKind(a: AnomalyKind, b: AnomalyKind): boolean {
  return a.checker === b.checker && a.type === b.type;
}
