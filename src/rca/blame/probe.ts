/**
 * What blame knows of a program: the places that it went through, and what becomes of a run if one is
 * changed.
 */
import type { Reproduction } from '../../core/reproduction.ts';

/**
 * `entry`: a function begins. `step`: a call or an assignment. `test`: a condition. `loop`: that of a loop.
 * `result`: what a function returns. `part`: a part of an expression that it could do without, such as a
 * filter. `clock`: a look at the wall clock.
 */
export type SiteKind = 'entry' | 'step' | 'test' | 'loop' | 'result' | 'part' | 'clock';

/** A place in the program. */
export interface Site {
  /** `FUNCTION:KIND#NUMBER`, where a callback is a function of its own. */
  readonly id: string;
  readonly kind: SiteKind;
  readonly line: number;
  /** The code, cut short. */
  readonly text: string;
  /** It is a call or an assignment: where that yields nothing, nothing was asked for. */
  readonly isDeed: boolean;
  readonly isInCallback: boolean;
  /** The outermost function around it: a callback counts as the function that it is written in. */
  readonly within: { readonly name: string; readonly file: string; readonly line: number };
}

/** Names the function that is suspected where this site is. */
export function functionOf({ within }: Pick<Site, 'within'>): string {
  return `${within.file} ${within.name}`;
}

/** What a site can be made to do instead. `argument`: the function gives back what it was given. */
export type How =
  | 'left-out'
  | 'true'
  | 'false'
  | 'zero'
  | 'half'
  | 'more'
  | 'empty'
  | 'null'
  | 'argument'
  | 'true-time';

/** A change of the program at one site, from the beginning. */
export interface Patch {
  readonly site: string;
  readonly how: How;
  /** The node that has it; left out: all. */
  readonly on?: string;
}

/** What became of a run. */
export interface Outcome {
  /** It fails in the same way. */
  readonly fails: boolean;
  /** No checker complains of anything. */
  readonly isSound: boolean;
  /** A node has ended by itself, with an excuse or without. */
  readonly hasExit: boolean;
  /** Operations that succeeded. */
  readonly answered: number;
  /** Share of the turns, by their times, that it has not in common with the failing run. */
  readonly drift: number;
  /** The ways that it took, by the hashes of their names, and how often each. */
  readonly usage: { readonly ways: readonly number[]; readonly counts: readonly number[] };
  readonly traceHash: string;
}

/** A run that could not be made to its end. */
export const BROKEN: Outcome = {
  fails: true,
  isSound: false,
  hasExit: false,
  answered: 0,
  drift: 1,
  usage: { ways: [], counts: [] },
  traceHash: '',
};

export function isBroken({ traceHash }: Pick<Outcome, 'traceHash'>): boolean {
  return traceHash === BROKEN.traceHash;
}

/** A value that was the same each time, in words; null where there were several. */
export type Constant = string | null;
export const ONE_OBJECT = 'the same object';
export const GIVEN_BACK = 'what it was given';

/**
 * How often a run took each way, and in which phases (a bit each); at an entry or a result, with what first
 * argument and what result. A way is a site with `+` or `-`.
 */
export type Spectrum = Readonly<
  Record<string, readonly [count: number, phases: number, given: Constant, result: Constant]>
>;

/** The way of a site: the condition held, or there was a result; or else not. */
export function wayOf(site: string, isSo: boolean): string {
  return `${site}${isSo ? '+' : '-'}`;
}

/** A way that the failing run took, seen from near. */
export interface Way {
  readonly site: Site;
  readonly isSo: boolean;
  /** What would make a difference here. */
  readonly hows: readonly How[];
  /** The way that was taken just before it, the first time. */
  readonly after: string | null;
  /** It only hands on what another function has returned. */
  readonly isEcho: boolean;
  /** No node took it. */
  readonly isOfClients: boolean;
  /** Turns in which it was taken: all, and those of each scene. */
  readonly turns: Readonly<Record<'all' | Scene, number>>;
}

/**
 * Turns that deserve a look. `witness`: the chain of causes of an answer that is part of the anomaly.
 * `pivot`: while the failure was decided. `unsynced`: a node sent something, and crashed before its disk had
 * all that it had written.
 */
export type Scene = 'witness' | 'pivot' | 'unsynced';

export interface Period {
  readonly fromNs: number;
  readonly toNs: number;
}

export interface Experiment {
  /** Without a plan the generators are asked. */
  readonly run: Omit<Reproduction, 'plan'> & Partial<Reproduction>;
  readonly patch?: Patch;
  /** A patch can make a program go round in circles: after so many steps the run is `BROKEN`. */
  readonly stepsMax?: number;
  /** And so it is as soon as a node ends by itself. */
  readonly endsAtExit?: boolean;
  /** Asks for the spectrum, of a broken run too: when the second phase begins, the third, and so on. */
  readonly phasesNs?: readonly number[];
  /** Asks for the ways too. */
  readonly pivot?: Period;
}

export interface Observed extends Outcome {
  readonly spectrum?: Spectrum;
  readonly ways?: readonly Way[];
}

/** Makes runs, and answers in their order; fewer where this share of the time that is left is used up. */
export type Probe = (experiments: readonly Experiment[], share: number) => Promise<readonly Observed[]>;
