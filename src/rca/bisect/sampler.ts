/**
 * Decides whether a revision has the failure. One failing run proves that it does. That it does not is a
 * statistical statement: it passes as many variants as a failing revision needed to fail several times.
 */
import type { VariantOutcome } from '../../core/reproduction.ts';
import { NO_RUNS, pValue, type Tally, withOutcome } from '../tally.ts';
import type { Family, Variant } from '../variants.ts';

/**
 * Runs variants on one revision, and reports their outcomes in order until `onOutcome` returns true. `share`
 * is the part of the revision's budget that they may take; without it, there is no limit.
 */
export type Runner = (
  variants: Iterable<Variant>,
  onOutcome: (outcome: VariantOutcome, variant: Variant) => boolean,
  share?: number,
) => Promise<void>;

export type Sample =
  /** By family. They do not count the runs that were known to fail. */
  | { readonly verdict: 'good' | 'bad'; readonly tallies: readonly Tally[] }
  | { readonly verdict: 'skip'; readonly reason: string };

const KNOWN_MAX = 2;

export class Sampler {
  readonly #families: readonly Family[];
  /** Variants that failed on the latest failing revision. They are tried first. */
  #known: readonly Variant[];
  #baseline: readonly Tally[];
  /** The indices of the variants that the baseline ran. */
  #ranges: readonly { readonly first: number; readonly end: number }[];

  constructor(families: readonly Family[], known: readonly Variant[]) {
    this.#families = families;
    this.#known = known;
    this.#baseline = families.map(() => NO_RUNS);
    this.#ranges = families.map(() => ({ first: 0, end: 0 }));
  }

  /** Measures a revision that is expected to fail, with unused variants, as the baseline of later tests. */
  async calibrate(run: Runner): Promise<Sample> {
    const outcomes = new Outcomes();
    await run(this.#known, (outcome, variant) => outcomes.add(outcome, variant));
    const tallies: Tally[] = [];
    const ranges = [];
    for (const [i, family] of this.#families.entries()) {
      const first = this.#ranges[i]!.end;
      let [tally, end] = [NO_RUNS, first];
      const onOutcome = (outcome: VariantOutcome, variant: Variant) => {
        outcomes.add(outcome, variant);
        end++;
        tally = tallied(tally, outcome);
        return tally.failing === family.failuresWanted || outcomes.isHopeless;
      };
      if (!outcomes.isHopeless) await run(variantsOf(family, first), onOutcome, 1 / this.#families.length);
      tallies.push(tally);
      ranges.push({ first, end });
    }
    if (outcomes.failing.length > 0)
      [this.#known, this.#baseline, this.#ranges] = [outcomes.failing.slice(0, KNOWN_MAX), tallies, ranges];
    return outcomes.sample(tallies);
  }

  /** Stops at the first failure. */
  async test(run: Runner): Promise<Sample> {
    const outcomes = new Outcomes();
    await run(this.#known, (outcome, variant) => outcomes.add(outcome, variant));
    const tallies = this.#families.map(() => NO_RUNS);
    const isBlind = this.#baseline.every(({ failing }) => failing === 0);
    for (const [i, family] of this.#families.entries()) {
      if (outcomes.failing.length > 0) break;
      const { first, end } = this.#ranges[i]!;
      // A family that never failed proves nothing, but one run of it shows whether the revision works.
      const last = this.#baseline[i]!.failing > 0 || isBlind ? end : first + 1;
      await run(
        variantsOf(family, first, last),
        (outcome, variant) => {
          tallies[i] = tallied(tallies[i]!, outcome);
          return outcomes.add(outcome, variant);
        },
        1,
      );
    }
    this.#known = [...new Set([...outcomes.failing, ...this.#known])].slice(0, KNOWN_MAX);
    return outcomes.sample(tallies);
  }

  /** The probability of a sample without failures, if its revision failed as often as the baseline. */
  pValueOf(tallies: readonly Tally[]): number {
    return tallies.reduce((product, tally, i) => product * pValue(this.#baseline[i]!, tally), 1);
  }
}

/** After this many outcomes that are all masked, more will not help. */
const MASKED_MAX = 10;

class Outcomes {
  readonly failing: Variant[] = [];
  readonly #reasons: string[] = [];
  #count = 0;
  #hasPassed = false;

  /** Returns whether it fails. */
  add(outcome: VariantOutcome, variant: Variant): boolean {
    this.#count++;
    this.#hasPassed ||= outcome.kind === 'passes';
    if (outcome.kind === 'masked') this.#reasons.push(outcome.reason);
    if (outcome.kind === 'fails') this.failing.push(variant);
    return outcome.kind === 'fails';
  }

  get isHopeless(): boolean {
    return this.#count >= MASKED_MAX && this.#reasons.length === this.#count;
  }

  sample(tallies: readonly Tally[]): Sample {
    if (this.failing.length > 0) return { verdict: 'bad', tallies };
    if (this.#hasPassed && 2 * this.#reasons.length <= this.#count) return { verdict: 'good', tallies };
    return { verdict: 'skip', reason: this.#reasons[0] ?? 'no operation succeeded' };
  }
}

function tallied(tally: Tally, { kind }: VariantOutcome): Tally {
  return kind === 'masked' ? tally : withOutcome(tally, kind === 'fails');
}

function* variantsOf(family: Family, first: number, end = Infinity): Generator<Variant> {
  for (let index = first; index < end; index++) yield family.variant(index);
}
