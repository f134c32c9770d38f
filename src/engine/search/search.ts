/**
 * Chooses the seeds of a soak, of the library and of a cell of a suite. Each is sampled afresh by one of the
 * strategies, or is a branch: it repeats an earlier run up to a rare state, and continues from there with new
 * random choices. Either way it is an ordinary scenario, which one command reproduces.
 */
import { type Fork, KeyedRandom } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import { WAIT } from '../pool/batch.ts';
import type { SeedSpec } from '../seeds/seed.ts';
import type { SeedJob, SeedOutcome } from '../seeds/seed-loop.ts';
import { isRecoveryOpen } from '../seeds/slow-recovery.ts';
import { Corpus } from './corpus.ts';
import { Ledger } from './ledger.ts';
import { type Strategy, sharesOf } from './strategies.ts';

/** A seed of a soak ignores at least this many outcomes before it, and at least this share of all. */
const LAG_MIN = 8;
const LAG_RATIO = 0.25;
const EARLY_TURNS = 2;
const NS_PER_MS = 1e6;

export class Search {
  readonly #input: ScenarioInput;
  readonly #firstSeed: number;
  readonly #ledger: Ledger;
  readonly #corpus = new Corpus();

  constructor(input: ScenarioInput, target: LoadedTarget, firstSeed: number) {
    this.#input = input;
    this.#firstSeed = firstSeed;
    this.#ledger = new Ledger(sharesOf(input, target));
  }

  /** The next seed, in the light of all that `learn` has been given. */
  next(seed: number): SeedSpec {
    const { strategy, turn } = this.#ledger.next((each) => each !== 'branch' || this.#corpus.canBranch);
    if (strategy === 'branch') {
      const { scenario, atNs } = this.#corpus.select(new KeyedRandom(seed, 'branch').at(0))!;
      // Random draws are keyed by the millisecond, so a branch starts with the next one.
      return branchOf(this.#input, scenario, { atNs: (Math.floor(atNs / NS_PER_MS) + 1) * NS_PER_MS, seed });
    }
    const open = { strategy, turn: this.#firstSeed + turn, isEarly: turn < EARLY_TURNS };
    return { input: this.#input, seed, open };
  }

  learn(spec: SeedSpec, outcome: SeedOutcome): void {
    if ('error' in outcome) return;
    const { result, states = [] } = outcome;
    if (result.events !== undefined) this.#ledger.add(strategyOf(spec), result.events);
    // The branches of a failed run would mostly repeat its failure.
    if (result.valid === true) this.#corpus.add(result.scenario, states);
  }
}

export function branchOf(input: ScenarioInput, parent: Scenario, fork: Fork): SeedSpec {
  const scenario = { ...parent, forks: [...(parent.forks ?? []), fork] };
  return { scenario, seed: fork.seed, isRecoveryOpen: isRecoveryOpen(input) };
}

function strategyOf(spec: SeedSpec): Strategy {
  return 'scenario' in spec ? 'branch' : typeof spec.open === 'object' ? spec.open.strategy : 'timed';
}

/**
 * A search in which each seed depends only on outcomes that lie well before it. Several workers can therefore
 * run ahead, and the seeds are the same however many there are.
 */
export class OrderedSearch {
  readonly #search: Search;
  /** Outcomes that the search has yet to learn, and the number that it has. */
  readonly #pending: (readonly [SeedSpec, SeedOutcome])[] = [];
  #learned = 0;

  constructor(search: Search) {
    this.#search = search;
  }

  /** Takes the outcome of each job, in the order of the jobs. */
  add({ spec }: SeedJob, outcome: SeedOutcome): void {
    this.#pending.push([spec, outcome]);
  }

  *jobs(firstSeed: number, count: number): Generator<SeedJob | typeof WAIT> {
    for (let index = 0; index < count; index++) {
      const horizon = index - Math.max(LAG_MIN, Math.floor(index * LAG_RATIO));
      while (this.#learned + this.#pending.length < horizon) yield WAIT;
      for (; this.#learned < horizon; this.#learned++) this.#search.learn(...this.#pending.shift()!);
      yield { spec: this.#search.next(firstSeed + index), coverage: true };
    }
  }
}
