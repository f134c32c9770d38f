/**
 * What speaks against a way that the failing run took, as numbers of about 0 to 1. `weights.ts` weighs them.
 */
import { type Comparison, isCured, isSame } from './comparison.ts';
import type { Neighbour } from './neighbours.ts';
import { type Patch, type Spectrum, type Way, wayOf } from './probe.ts';

/** "This way was taken", at all or in one phase, and in how many of the neighbours that is so. */
export interface Predicate {
  readonly phase: number | null;
  readonly failing: readonly [held: number, of: number];
  readonly passing: readonly [held: number, of: number];
}

/** A way with one thing that could be done about it, and all that is known of that so far. */
export interface Lead {
  readonly way: Way;
  /** Null where nothing can be changed. */
  patch: Patch | null;
  /** The one that tells failing from passing best. */
  readonly predicate: Predicate;
  seen: ReturnType<Contrast['cluesOf']>;
  /** The patch in the failing run, */
  tried?: Comparison;
  /** in the beginning of the long run, */
  busy?: Comparison;
  /** in some of its neighbours, */
  nearby?: readonly Comparison[];
  /** and in all of the long run from which it was shrunk. */
  original?: Comparison;
}

export type Clues = Lead['seen'] & ReturnType<typeof cluesOfPatch>;

export function cluesOf(lead: Lead): Clues {
  return { ...lead.seen, ...cluesOfPatch(lead) };
}

/** The failing run against its neighbours. */
export class Contrast {
  readonly #own: Spectrum;
  readonly #neighbours: readonly Neighbour[];
  readonly #failing: readonly Spectrum[];
  readonly #passing: readonly Spectrum[];
  readonly #long: Spectrum;
  readonly #home: string;
  /** In how many ways each function has come to each kind of end, in all of these runs. */
  readonly #variety = new Map<string, number>();
  /** Ways with more than one result. */
  readonly #varying = new Set<string>();

  /** `long`: that of the run before shrinking, or of a part of it. `home`: see `BlameCase`. */
  constructor(
    own: Spectrum,
    neighbours: readonly Neighbour[],
    { long, home }: { long: Spectrum; home: string },
  ) {
    this.#home = home;
    this.#long = long;
    const all = [own, long, ...neighbours.map(({ spectrum }) => spectrum)].flatMap((each) =>
      Object.entries(each),
    );
    for (const [name, [, , varies]] of all) if (varies) this.#varying.add(name);
    for (const name of new Set(all.map(([name]) => name)))
      this.#variety.set(familyOf(name), 1 + (this.#variety.get(familyOf(name)) ?? 0));
    this.#own = own;
    this.#neighbours = neighbours;
    this.#failing = [own, ...neighbours.filter(({ fails }) => fails).map(({ spectrum }) => spectrum)];
    this.#passing = neighbours.filter(({ fails }) => !fails).map(({ spectrum }) => spectrum);
  }

  bestPredicate(name: string): Predicate {
    let best = this.#predicate(name, null);
    for (let phase = 0, left = this.#own[name]![1]; left > 0; phase++, left >>>= 1) {
      const predicate = left & 1 ? this.#predicate(name, phase) : best;
      if (strengthOf(predicate) > strengthOf(best)) best = predicate;
    }
    return best;
  }

  cluesOf({ site, isSo, after, turns, hows, isEcho }: Way) {
    const name = wayOf(site.id, isSo);
    const count = (spectrum: Spectrum | undefined) => spectrum?.[name]?.[0] ?? 0;
    const only = (kind: Neighbour['kind']) => this.#neighbours.find((each) => each.kind === kind);
    const beyond = (kind: Neighbour['kind']) =>
      Math.max(0, 1 - count(only(kind)?.spectrum) / count(this.#own));
    const strength = strengthOf(this.bestPredicate(name));
    const common = Math.log2(1 + count(this.#long)) / 10;
    const isStuck =
      site.kind === 'result' && !this.#varying.has(name) && this.#variety.get(familyOf(name)) === 1;
    const stuck = Number(isStuck) * Math.min(1, 2 * common);
    return {
      own: Number(site.within.file.startsWith(this.#home)),
      onlyFailing: strengthOf(this.#predicate(name, null)),
      onlyFailingThen: strength,
      // Where failing and passing part: what follows from there tells them apart too (Liblit et al., PLDI
      // 2005).
      parts: after === null ? 0 : Math.max(0, strength - strengthOf(this.bestPredicate(after))),
      oftener: shareOf(this.#passing, (each) => count(each) < count(this.#own)),
      needsClients: beyond('idle'),
      needsFaults: beyond('calm'),
      witness: turns.witness / turns.all,
      pivot: turns.pivot / turns.all,
      unsynced: only('durable')?.fails === false ? turns.unsynced / turns.all : 0,
      wrongClock: Number(site.kind === 'clock' && only('true-clocks')?.fails === false),
      stuck,
      stuckNothing: isSo ? 0 : stuck,
      seldom: 1 / turns.all,
      stuckVerdict: hows.includes('true') || hows.includes('false') ? stuck : 0,
      echo: Number(isEcho),
      common,
    };
  }

  #predicate(name: string, phase: number | null): Predicate {
    const bits = phase === null ? ~0 : 1 << phase;
    const among = (all: readonly Spectrum[]) =>
      [all.filter((each) => (each[name]?.[1] ?? 0) & bits).length, all.length] as const;
    return { phase, failing: among(this.#failing), passing: among(this.#passing) };
  }
}

function familyOf(way: string): string {
  return way.slice(0, way.lastIndexOf('#'));
}

/** 1: it holds in every failing run, and in no passing one. */
export function strengthOf({ failing, passing }: Predicate): number {
  return passing[1] === 0 ? 0 : Math.max(0, failing[0] / failing[1] - passing[0] / passing[1]);
}

/**
 * As in MUSE (Moon et al., ICST 2014): a change at the fault mends failing runs, and breaks no passing ones.
 */
function cluesOfPatch({ way, seen, tried, busy, nearby = [], original }: Lead) {
  const saves = tried?.patched.isSound === true;
  const known = [busy, original].flatMap((each) => each ?? []);
  return {
    entry: Number(way.site.kind === 'entry'),
    step: Number(way.site.kind === 'step'),
    test: Number(way.site.kind === 'test'),
    inVain: Number(tried !== undefined && !saves),
    averts: Number(tried?.patched.fails === false && !saves),
    saves: Number(saves),
    avertsStuck: Number(tried?.patched.fails === false) * seen.stuck,
    answers: Number(saves && isCured(tried)),
    gentle: saves ? 1 - tried.patched.drift : 0,
    loses: saves ? tried.lost : 0,
    gains: saves ? tried.gained : 0,
    curesBusy: Number(busy !== undefined && isCured(busy)),
    sparesBusy: Number(busy !== undefined && isSame(busy)),
    keepsFeatures: known.length === 0 ? 0 : 1 - Math.max(...known.map(({ lost }) => lost)),
    dropsFeatures: Math.max(0, ...known.map(({ lost }) => lost)),
    curesNearby: Number(nearby.length > 0 && nearby.every(isCured)),
    sparesNearby: shareOf(nearby, isSame),
    curesOriginal: Number(original !== undefined && isCured(original)),
    failsOriginal: Number(original !== undefined && !isCured(original)),
  };
}

function shareOf<T>(all: readonly T[], holds: (each: T) => boolean): number {
  return all.filter(holds).length / Math.max(1, all.length);
}
