/**
 * Chooses the seeds of a guided soak. Most are sampled afresh. The others are branches: they repeat an
 * earlier run up to a rare state, and continue from there with new random choices.
 *
 * A seed depends only on outcomes that lie well before it. Several workers can therefore run ahead, and the
 * soak is the same however many there are.
 */
import { KeyedRandom } from '../../core/random.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { WAIT } from '../pool/batch.ts';
import type { SeedSpec } from '../seeds/seed.ts';
import type { SeedJob, SeedOutcome } from '../seeds/seed-loop.ts';
import { Corpus } from './corpus.ts';

/** A seed ignores at least this many outcomes before it, and at least this share of all. */
const LAG_MIN = 16;
const LAG_RATIO = 0.25;
const BRANCH_RATIO = 0.3;
const NS_PER_MS = 1e6;

export class GuidedSearch {
  readonly #input: ScenarioInput;
  readonly #corpus = new Corpus();
  /** Outcomes that the corpus has yet to learn, and the number that it has. */
  readonly #pending: SeedOutcome[] = [];
  #learned = 0;

  constructor(input: ScenarioInput) {
    this.#input = input;
  }

  /** Takes the outcome of each job, in the order of the jobs. */
  add(outcome: SeedOutcome): void {
    this.#pending.push(outcome);
  }

  *jobs(firstSeed: number, count: number): Generator<SeedJob | typeof WAIT> {
    for (let index = 0; index < count; index++) {
      const horizon = index - Math.max(LAG_MIN, Math.floor(index * LAG_RATIO));
      const seed = firstSeed + index;
      const random = new KeyedRandom(seed, 'branch').at(0);
      const isBranch = horizon > 0 && random.chance(BRANCH_RATIO);
      while (isBranch && this.#learned + this.#pending.length < horizon) yield WAIT;
      if (isBranch) this.#learnUpTo(horizon);
      yield { spec: this.#specOf(seed, isBranch ? this.#corpus.select(random) : null), coverage: true };
    }
  }

  #learnUpTo(horizon: number): void {
    for (const outcome of this.#pending.splice(0, horizon - this.#learned)) {
      this.#learned++;
      // The branches of a failed run would mostly repeat its failure.
      if (!('error' in outcome) && outcome.result.valid === true)
        this.#corpus.add(outcome.result.scenario, outcome.states ?? []);
    }
  }

  #specOf(seed: number, prefix: ReturnType<Corpus['select']>): SeedSpec {
    if (prefix === null) return { input: this.#input, seed, open: 'guided' };
    // Random draws are keyed by the millisecond, so a branch starts with the next one.
    const atNs = (Math.floor(prefix.atNs / NS_PER_MS) + 1) * NS_PER_MS;
    const { forks = [] } = prefix.scenario;
    return { scenario: { ...prefix.scenario, forks: [...forks, { atNs, seed }] }, seed };
  }
}
