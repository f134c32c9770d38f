/**
 * The present paths of files that were renamed. A descriptor keeps the path under which it was opened, so the
 * recorded writes of a database would otherwise seem to go to a temporary file.
 */
import { Directory, type Entry } from './directory.ts';

export class RenamedFiles {
  /** The paths that each file has had since its first rename, the present one last. */
  readonly #paths = new WeakMap<Entry, string[]>();

  /** The files below a directory move with it. */
  add(entry: Entry, from: string, to: string): void {
    this.#paths.set(entry, [...(this.#paths.get(entry) ?? []), from, to]);
    if (entry instanceof Directory)
      for (const [name, child] of entry.entries) this.add(child, `${from}/${name}`, `${to}/${name}`);
  }

  /** A file may have other names too, which a rename does not change. */
  presentPath(entry: Entry, openedAs: string): string {
    const paths = this.#paths.get(entry);
    return paths?.includes(openedAs) ? paths.at(-1)! : openedAs;
  }

  /** A power failure may undo the renames of these files. */
  forget(entries: readonly Entry[]): void {
    for (const entry of entries) this.#paths.delete(entry);
  }
}
