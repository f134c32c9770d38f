/** Decides which resources outside the run it may use, and collects what the user must be told. */
import { BadInputError } from '../../../core/errors.ts';
import { unknownName } from '../../../core/nearest.ts';
import { unsupported } from '../model.ts';

/** Separates the items of a list in a setting, as in PATH. A comma separates the settings themselves. */
export const LIST_SEPARATOR = ':';

export function listIn(setting: unknown): string[] {
  return String(setting ?? '')
    .split(LIST_SEPARATOR)
    .filter((item) => item !== '');
}

export class Sharing {
  /** The entries of the option `share`. */
  readonly given: readonly string[];
  readonly #known = new Set<string>();
  /** Names, by what happens to them. */
  readonly #notes = new Map<string, Set<string>>();
  readonly #reasons = new Set<string>();
  readonly #rejected = new Set<string>();

  constructor(given: readonly string[]) {
    this.given = given;
  }

  /** Whether the user shares the resource, under any of its names. */
  has(...names: readonly string[]): boolean {
    for (const name of names) this.#known.add(name);
    const shared = names.find((name) => this.given.includes(name));
    if (shared !== undefined) this.note('shared with this machine, as requested', shared);
    return shared !== undefined;
  }

  note(what: string, name: string): void {
    this.#notes.set(what, (this.#notes.get(what) ?? new Set<string>()).add(name));
  }

  /** `name` is the entry of `share` that allows it, if one does. */
  reject(reason: string, name?: string): void {
    this.#reasons.add(reason);
    if (name !== undefined) this.#rejected.add(name);
  }

  /** Returns the notes. Throws one `BadInputError` for all that was rejected. */
  finish(): string[] {
    const unknown = this.given.find((name) => !this.#known.has(name));
    if (unknown !== undefined)
      throw new BadInputError('unknown-name', unknownName('resource to share', unknown, [...this.#known]));
    if (this.#reasons.size === 0)
      return [...this.#notes].map(([what, of]) => `${what}: ${[...of].join(', ')}`);
    const option = `--set share=${[...this.given, ...this.#rejected].join(LIST_SEPARATOR)}`;
    const advice = `; to let the run affect what is outside it, pass ${option} or set x-faultline.share`;
    throw unsupported([...this.#reasons].join('; ') + (this.#rejected.size === 0 ? '' : advice));
  }
}
