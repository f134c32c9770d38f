/**
 * Chooses the seeds of a soak, of the library and of a cell of a suite. Each seed is an ordinary scenario,
 * which one command reproduces. A *strategy* is one way to sample a scenario.
 *
 * Take a soak of two API nodes and their database:
 *
 * 1. Each workload begins with a *burst*: conflicting requests for a moment, without faults. A burst finds
 *    plain races, and its traffic shows the system's *shape*. Here the API nodes talk only to the database.
 * 2. The shape selects the rest of the *opening* (`strategies.ts`). Here each workload gets step faults, such
 *    as a lost reply to a `COMMIT`, then long delays at steps, and then a power failure of the database.
 * 3. The shape also selects the shares of the strategies. The `Ledger` gives each further seed to the
 *    strategy that is furthest behind its share of the cost.
 * 4. `sampler.ts` turns the strategy and the seed into a scenario.
 *
 * A replicated system gets mostly adaptive seeds instead, and some *branches*. A branch repeats an earlier
 * run up to a rare state, which the `Corpus` selects, and continues from there with new random choices.
 */
import { type Fork, KeyedRandom } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import type { Shape } from '../../views/shape.ts';
import { WAIT } from '../pool/batch.ts';
import type { SeedSpec } from '../seeds/seed.ts';
import type { SeedJob, SeedOutcome } from '../seeds/seed-loop.ts';
import { isRecoveryOpen } from '../seeds/slow-recovery.ts';
import { ALL } from '../seeds/swarm.ts';
import { Corpus } from './corpus.ts';
import { Ledger } from './ledger.ts';
import { RareCalls } from './rare-calls.ts';
import { assumedShape, observedShape } from './shape.ts';
import { OPENINGS, type Strategy, sharesOf } from './strategies.ts';

/** A seed of a soak ignores at least this many outcomes before it, and at least this share of all. */
const LAG_MIN = 8;
const LAG_RATIO = 0.25;
const EARLY_TURNS = 2;
const NS_PER_MS = 1e6;

export class Search {
  /** Undefined unless the target is a server. */
  shape: Shape | undefined;
  readonly #input: ScenarioInput;
  readonly #target: LoadedTarget;
  readonly #firstSeed: number;
  readonly #ledger = new Ledger();
  readonly #corpus = new Corpus();
  readonly #rareCalls = new RareCalls();
  readonly #links = new Map<string, Shape['links'][number]>();
  readonly #workloadCount: number;
  readonly #mayOpen: boolean;
  #count = 0;
  #burstCount = 0;

  /** `seedCount` is the number of seeds that are planned. */
  constructor(input: ScenarioInput, target: LoadedTarget, firstSeed: number, seedCount = Infinity) {
    this.#input = input;
    this.#target = target;
    this.#firstSeed = firstSeed;
    this.#workloadCount = input.workload === ALL ? Object.keys(target.clients).length : 1;
    // A few seeds must all have faults, or the soak would end as unknown.
    this.#mayOpen = seedCount > 2 * this.#workloadCount;
    this.shape = assumedShape(target, input.nodes);
  }

  /** The next seed, in the light of all that `learn` has been given. */
  next(seed: number): SeedSpec {
    const { strategy, turn } = this.#nextTurn();
    if (strategy === 'branch') {
      const { scenario, atNs } = this.#corpus.select(new KeyedRandom(seed, 'branch').at(0))!;
      // Random draws are keyed by the millisecond, so a branch starts with the next one.
      return branchOf(this.#input, scenario, { atNs: (Math.floor(atNs / NS_PER_MS) + 1) * NS_PER_MS, seed });
    }
    const round = Math.floor(turn / this.#workloadCount);
    const open = { strategy, turn: this.#firstSeed + turn, isEarly: turn < EARLY_TURNS };
    const rareCalls = this.#rareCalls.list();
    const learned = this.shape && { shape: this.shape, round, ...(rareCalls && { rareCalls }) };
    return { input: this.#input, seed, open: { ...open, ...learned } };
  }

  /** The number of opening seeds of a system of services, or 0 if the user has chosen the faults. */
  get openingSeeds(): number {
    if (this.shape?.kind !== 'services') return 0;
    const shares = sharesOf(this.#input, this.#target, this.shape);
    const isOpen = OPENINGS.services.every((each) => each in shares);
    return isOpen ? OPENINGS.services.length * this.#workloadCount : 0;
  }

  #nextTurn(): { readonly strategy: Strategy; readonly turn: number } {
    const { branch, ...sampled } = sharesOf(this.#input, this.#target, this.shape);
    const opening = this.#mayOpen && this.shape !== undefined ? OPENINGS[this.shape.kind] : [];
    const open = opening.filter((each) => each in sampled);
    const planned = open[Math.floor(this.#count++ / this.#workloadCount)];
    // The opening bursts are not charged to their strategy, so that its light loads follow soon.
    if (planned === 'fault-free') return { strategy: planned, turn: this.#burstCount++ };
    const canBranch = branch !== undefined && this.#corpus.canBranch;
    const strategy = planned ?? this.#ledger.furthestBehind(canBranch ? { ...sampled, branch } : sampled);
    const turn = this.#ledger.start(strategy);
    return { strategy, turn: strategy === 'fault-free' ? this.#burstCount + turn : turn };
  }

  learn(spec: SeedSpec, outcome: SeedOutcome): void {
    if ('error' in outcome) return;
    const { result, states = [] } = outcome;
    if (result.events !== undefined) this.#ledger.add(strategyOf(spec), result.events);
    // The branches of a failed run would mostly repeat its failure.
    if (result.valid === true) this.#corpus.add(result.scenario, states);
    // The nodes of a system that has not served may not have talked yet.
    if (this.shape === undefined || result.counts.ok === 0) return;
    this.#rareCalls.add(result.coverage?.fileCalls ?? {}, result.counts.ok, result.durationMs);
    const links = result.coverage?.usedLinks;
    if (links === undefined) return;
    // A burst may be over before the first heartbeat or gossip, so later seeds add their links.
    for (const link of links) this.#links.set(JSON.stringify(link), link);
    this.shape = observedShape(this.#target, [...this.#links.values()], this.#input.nodes);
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

  /** Call when no more seeds will be chosen. The shape then covers all outcomes. */
  finalShape(): Shape | undefined {
    for (const outcome of this.#pending.splice(0)) this.#search.learn(...outcome);
    return this.#search.shape;
  }

  /** The `preceding` seeds run first and are no part of the search, so `add` must not get their outcomes. */
  *jobs(
    firstSeed: number,
    count: number,
    preceding: readonly SeedSpec[] = [],
  ): Generator<SeedJob | typeof WAIT> {
    for (const spec of preceding) yield { spec };
    for (let index = 0; index < count; index++) {
      const lag = Math.max(LAG_MIN, Math.floor(index * LAG_RATIO));
      // All other seeds of a server wait for the first, which shows its shape.
      const horizon = Math.max(index - lag, this.#search.shape === undefined ? 0 : Math.min(index, 1));
      while (this.#learned + this.#pending.length < horizon) yield WAIT;
      for (; this.#learned < horizon; this.#learned++) this.#search.learn(...this.#pending.shift()!);
      yield { spec: this.#search.next(firstSeed + index), coverage: true };
    }
  }
}
