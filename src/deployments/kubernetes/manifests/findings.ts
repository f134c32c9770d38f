/** Collects what the isolation rejects and replaces, so that the user sees all of it at once. */
import { isIP } from 'node:net';
import { BadInputError } from '../../../core/errors.ts';
import { unknownName } from '../../../core/nearest.ts';
import type { Path } from '../../../core/schema.ts';
import { type Manifest, titleOf } from './manifest.ts';

export const BAD_MANIFESTS = 'bad-manifests';
/** Entries of `share` that only the cluster can confirm. */
export const SHARED_CLASS = 'StorageClass/';
export const SHARED_NAMESPACE = 'Namespace/';
const HOST_NAME = /^[a-z0-9][a-z0-9-]*(\.[a-z0-9-]+)+$/;

/** The fields of a target that let a run go on without a change to the manifests. */
export interface Exceptions {
  readonly omit?: readonly string[] | undefined;
  readonly share?: readonly string[] | undefined;
  readonly verbatim?: readonly string[] | undefined;
}

type Field = keyof Exceptions;

const EFFECTS = { omit: 'left out', share: 'used as it is', verbatim: 'not rewritten' } as const;

export interface Place {
  readonly manifest: Manifest;
  readonly path?: Path;
}

export class Findings {
  readonly #exceptions: Exceptions;
  /** The entries that would have an effect. */
  readonly #known = { omit: new Set<string>(), share: new Set<string>(), verbatim: new Set<string>() };
  readonly #offered = { omit: new Set<string>(), share: new Set<string>(), verbatim: new Set<string>() };
  /** Names, by what happens to them. */
  readonly #notes = new Map<string, Set<string>>();
  readonly #problems = new Set<string>();
  readonly #destinations = new Set<string>();

  constructor(exceptions: Exceptions) {
    this.#exceptions = exceptions;
  }

  isOmitted(manifest: Manifest): boolean {
    return this.#isListed('omit', [manifest.object.kind, titleOf(manifest)]);
  }

  isVerbatim(...names: readonly string[]): boolean {
    return this.#isListed('verbatim', names);
  }

  /** Whether the user shares the resource, under any of its names. */
  isShared(...names: readonly string[]): boolean {
    return this.#isListed('share', names);
  }

  /** Like `isShared`, for a name that no message may show. */
  isSharedSecretly(name: string): boolean {
    const isShared = this.#exceptions.share?.includes(name) === true;
    if (isShared) this.#known.share.add(name);
    return isShared;
  }

  /** Lets the pods connect to a destination that a shared part of the manifests names. */
  allowDestination(name: string): void {
    this.#destinations.add(name);
  }

  /** See `Application.sharedDestinations`. */
  get destinations(): string[] {
    return [...this.#destinations, ...this.#listedDestinations()];
  }

  /** A program can compute an address, so `share` may name a destination that the manifests do not. */
  #listedDestinations(): string[] {
    const isHost = (name: string): boolean => HOST_NAME.test(name) || isIP(name) !== 0;
    return (this.#exceptions.share ?? []).filter(
      (name) => name.startsWith(SHARED_NAMESPACE) || (isHost(name) && !this.#known.share.has(name)),
    );
  }

  get hasProblems(): boolean {
    return this.#problems.size > 0;
  }

  #isListed(field: Field, names: readonly string[]): boolean {
    for (const name of names) this.#known[field].add(name);
    const listed = names.find((name) => this.#exceptions[field]?.includes(name));
    if (listed !== undefined) this.note(`${EFFECTS[field]}, as requested`, listed);
    return listed !== undefined;
  }

  note(what: string, name: string): void {
    this.#notes.set(what, (this.#notes.get(what) ?? new Set<string>()).add(name));
  }

  /** `predicate` follows the object's name. `remedy` is the entry that would let the run go on. */
  reject(
    { manifest, path = [] }: Place,
    predicate: string,
    remedy: Partial<Record<Field, string>> = {},
  ): void {
    this.rejectInput(`${manifest.placeOf(path)}: ${titleOf(manifest)} ${predicate}`);
    for (const [field, entry] of Object.entries(remedy)) this.#offered[field as Field].add(entry);
  }

  rejectUnlessShared(place: Place, predicate: string, share: string): void {
    if (!this.isShared(share)) this.reject(place, predicate, { share });
  }

  rejectInput(message: string): void {
    this.#problems.add(message);
  }

  /** Returns the notes. Throws one `BadInputError` for all that was rejected. */
  finish(): string[] {
    for (const name of this.#listedDestinations()) this.note('pods may connect, as requested, to', name);
    const problems = [...this.#unknown('omit'), ...this.#problems];
    // A rejected object is not examined further, so the entries that concern it are not known yet.
    if (problems.length === 0) problems.push(...this.#unknown('share'), ...this.#unknown('verbatim'));
    if (problems.length === 0) return [...this.#notes].map(([what, of]) => `${what}: ${[...of].join(', ')}`);
    const lines =
      problems.length === 1 ? problems : [`the manifests have ${problems.length} problems:`, ...problems];
    const advice = [
      ...this.#advice('omit', 'run without those objects'),
      ...(this.#offered.verbatim.size > 0
        ? [
            'To test safely, add a copy of that Service and its pods to the manifests, and omit the namespace from its name.',
          ]
        : []),
      ...this.#advice('verbatim', 'keep a value that names no Service, without allowing a connection'),
      ...this.#advice('share', 'let the run affect what is outside its namespace'),
    ];
    throw new BadInputError(BAD_MANIFESTS, [lines.join('\n  '), ...advice].join('\n'));
  }

  #unknown(field: Field): string[] {
    const isInCluster = (name: string): boolean =>
      name.startsWith(SHARED_CLASS) || this.#listedDestinations().includes(name);
    return (this.#exceptions[field] ?? [])
      .filter((name) => !this.#known[field].has(name) && !(field === 'share' && isInCluster(name)))
      .map((name) => unknownName(`entry of "${field}"`, name, [...this.#known[field]]));
  }

  #advice(field: Field, purpose: string): string[] {
    if (this.#offered[field].size === 0) return [];
    const entries = [...(this.#exceptions[field] ?? []), ...this.#offered[field]];
    return [
      `To ${purpose}, add this to a target file with "manifests:":\n  ${field}: [${entries.join(', ')}]`,
    ];
  }
}
