/** Decides which resources outside the run it may use, and collects what the user must be told. */
import { isIP } from 'node:net';
import { BadInputError } from '../../../core/errors.ts';
import { unknownName } from '../../../core/nearest.ts';
import { type ComposeModel, unsupported } from '../model.ts';

/** Separates the items of a list in a setting, as in PATH. A comma separates the settings themselves. */
export const LIST_SEPARATOR = ':';
/** An IPv6 address has brackets, because it contains the separator. */
const ITEM = /\[[\da-f:]+\](?=:|$)|[^:]+/gi;
const DOTTED_HOST = /^([a-z\d][\w-]*\.)+[a-z][\w-]*$/i;

export function listIn(setting: unknown): string[] {
  return String(setting ?? '').match(ITEM) ?? [];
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

  /** Returns the hosts among the entries that no resource has claimed. Call it just before `finish`. */
  takeHosts({ services = {}, networks = {} }: ComposeModel, neighbors: readonly string[]): string[] {
    return this.given.flatMap((entry) => {
      const host = entry.replace(/^\[(.*)\]$/, '$1');
      // `db.privilegd` is a misspelled field, and not a host.
      const [first = '', ...rest] = host.split('.');
      const isField = rest.length === 1 && (Object.hasOwn(services, first) || Object.hasOwn(networks, first));
      const isHost =
        isIP(host) !== 0 || neighbors.includes(host.toLowerCase()) || (DOTTED_HOST.test(host) && !isField);
      if (!isHost || this.#known.has(entry)) return [];
      this.#known.add(entry);
      this.note('services may connect, as requested, to', host);
      return host;
    });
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
