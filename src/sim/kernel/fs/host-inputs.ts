/** Records what a world has learned about the real disk, so that a replay can say what has changed there. */
import type { HostLookup } from '../../../core/fingerprint.ts';
import { hashString } from '../../../core/random.ts';
import type { LowerEntry, LowerLayer } from './file-tree.ts';

export class HostInputs implements LowerLayer {
  readonly #lower: LowerLayer;
  readonly #lookups = new Map<string, HostLookup>();

  constructor(lower: LowerLayer) {
    this.#lower = lower;
  }

  /** In the order of their first use. */
  get lookups(): readonly HostLookup[] {
    return [...this.#lookups.values()];
  }

  /** For the lookups of another world, whose result this one uses. */
  adopt(lookups: readonly HostLookup[]): void {
    for (const each of lookups)
      if (each.isRead || !this.#lookups.has(each.path)) this.#lookups.set(each.path, each);
  }

  /** Call when a program opens a real file. */
  onOpen(path: string): void {
    const lookup = this.#lookups.get(path);
    if (lookup !== undefined && !lookup.isRead) this.#lookups.set(path, { ...lookup, isRead: true });
  }

  entry(path: string): LowerEntry | undefined {
    const entry = this.#lower.entry(path);
    if (!this.#lookups.has(path)) this.#lookups.set(path, { path, state: stateOf(entry) });
    return entry;
  }

  names(directory: string): readonly string[] {
    const names = this.#lower.names(directory);
    const path = directory.replace(/\/?$/, '/');
    const digest = (hashString(names.join('/')) >>> 0).toString(16);
    this.#lookups.set(path, { path, state: `a list of ${names.length} names #${digest}` });
    return names;
  }

  content(file: string): Uint8Array | undefined {
    return this.#lower.content(file);
  }

  realPath(path: string): string {
    return this.#lower.realPath(path);
  }
}

function stateOf(entry: LowerEntry | undefined): string {
  if (entry === undefined) return 'missing';
  if (entry.type === 'directory') return 'a directory';
  if (entry.type === 'symlink') return `a link to ${entry.target}`;
  return `${entry.isExecutable ? 'an executable' : 'a'} file of ${entry.size} bytes`;
}
