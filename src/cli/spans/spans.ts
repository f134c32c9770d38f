/**
 * What instrumented functions call. It counts the ways that they take, and makes one site do something else.
 */
import { FaultlineError } from '../../core/errors.ts';
import type { Turn } from '../../core/turn.ts';
import { type How, type Patch, type Site, type Spectrum, wayOf } from '../../rca/blame/probe.ts';
import { HOOK, LIST_METHODS } from './sites.ts';

/** A patch can make a program go round in circles. */
const STEPS_PER_TURN_MAX = 1_000_000;
const NO_SITE = -1;
/** What `more` makes of nothing; most such numbers are milliseconds. */
const MORE_THAN_NOTHING = 1000;

/** Is told of each step. A way is twice the number of its site, plus one where it was so. */
export type Listener = (way: number, value: unknown, argument: unknown) => void;

export class Spans {
  readonly sites: Site[] = [];
  #counts = new Uint32Array(0);
  #phases = new Uint32Array(0);
  #patched = NO_SITE;
  #how: How = 'left-out';
  #on: string | undefined;
  #isPatchedHere = false;
  #listener: Listener | undefined;
  /** The bit of this phase; 0 while no node has its turn, and then nothing is counted or changed. */
  #phase = 0;
  #skewMs = 0;
  #steps = 0;

  /** Modules that are loaded from now on find this. */
  install(): void {
    Object.defineProperty(globalThis, HOOK, { configurable: true, value: this });
  }

  /** Before each run. */
  begin(patch?: Patch, listener?: Listener): void {
    this.#counts = new Uint32Array(2 * this.sites.length);
    this.#phases = new Uint32Array(2 * this.sites.length);
    this.#patched = this.sites.findIndex(({ id }) => id === patch?.site);
    this.#how = patch?.how ?? 'left-out';
    this.#on = patch?.on;
    this.#listener = listener;
    this.leave();
  }

  /** A node begins a turn. */
  enter(phase: number, { on, skewMs }: Pick<Turn, 'on' | 'skewMs'>): void {
    this.#isPatchedHere = (this.#on ?? on) === on;
    this.#phase = 1 << phase;
    this.#skewMs = skewMs;
    this.#steps = 0;
  }

  leave(): void {
    this.#phase = 0;
  }

  get wayCount(): number {
    return this.#counts.reduce((sum, count) => sum + Math.sign(count), 0);
  }

  spectrum(): Spectrum {
    const taken = [...this.#counts.keys()].filter((way) => this.#counts[way]! > 0);
    return Object.fromEntries(
      taken.map((way) => [this.nameOf(way), [this.#counts[way]!, this.#phases[way]!]]),
    );
  }

  nameOf(way: number): string {
    return wayOf(this.sites[way >> 1]!.id, way % 2 === 1);
  }

  // ---- called by instrumented code --------------------------------------------------------------

  /** Gives the number of the first. */
  add(sites: readonly Site[]): number {
    for (const site of sites) this.sites.push(site);
    return this.sites.length - sites.length;
  }

  skips(site: number): boolean {
    return this.#takes(2 * site + 1, undefined, undefined);
  }

  test(site: number, value: unknown): unknown {
    return this.#takes(2 * site + (value ? 1 : 0), value, undefined) ? this.#how === 'true' : value;
  }

  result(site: number, value: unknown, argument?: unknown): unknown {
    const isSo = Array.isArray(value) ? value.length > 0 : value;
    return this.#takes(2 * site + (isSo ? 1 : 0), value, argument)
      ? other(this.#how, value, argument)
      : value;
  }

  list(site: number, list: unknown): unknown {
    return this.skips(site) ? Object.fromEntries(LIST_METHODS.map((name) => [name, () => list])) : list;
  }

  clock(site: number, timeMs: number): number {
    return this.skips(site) ? timeMs - this.#skewMs : timeMs;
  }

  /** Whether it is patched. */
  #takes(way: number, value: unknown, argument: unknown): boolean {
    if (this.#phase === 0) return false;
    if (++this.#steps > STEPS_PER_TURN_MAX && this.#patched !== NO_SITE)
      throw new FaultlineError('endless-turn', 'the patched program goes round in circles');
    this.#counts[way]!++;
    this.#phases[way]! |= this.#phase;
    this.#listener?.(way, value, argument);
    return way >> 1 === this.#patched && this.#isPatchedHere;
  }
}

function other(how: How, value: unknown, argument: unknown): unknown {
  switch (how) {
    case 'true':
    case 'false':
      return how === 'true';
    case 'zero':
      return 0;
    case 'half':
      return Math.floor(Number(value) / 2);
    case 'more':
      return 2 * Number(value) || MORE_THAN_NOTHING;
    case 'empty':
      return [];
    case 'argument':
      return argument;
    default:
      return null;
  }
}
