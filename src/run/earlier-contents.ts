/**
 * What the user's files held before a run. The contents stay in memory, so a run that changes none of the
 * files leaves no copy of them behind.
 */
import { mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { messageOf } from '../core/errors.ts';
import { quoted } from '../core/escaping/shell-word.ts';
import { commonPath, realPath } from '../deployments/user-files/user-files.ts';

const MIB = 2 ** 20;
const TOTAL_MIB_MAX = 64;
const NAMED_MAX = 5;
const INCOMPLETE =
  'The copies are incomplete, and restoring only some files of a database can destroy it. ' +
  'Leave your files as they are, or use your own backup.';

interface Content {
  readonly bytes: Buffer;
  readonly mode: number;
}

export interface FileGroup {
  readonly files: readonly string[];
  /** A factor for the size of a file, which sets its place in the order. Default: 1. */
  weightOf?(file: string): number;
}

export class EarlierContents {
  /** The real directory that contains all files. `cp` cannot copy a directory onto a symbolic link. */
  readonly #directory: string;
  /** The real path of each file. The other fields use it, so that a file with two paths gets one copy. */
  readonly #places = new Map<string, string>();
  /** The content of each file that is still to be saved, or the reason why it is missing. */
  readonly #contents = new Map<string, Content | string>();
  readonly #saved = new Set<string>();
  #copyDirectory: string | undefined;
  #isIncomplete = false;
  #list: string | undefined;
  /** The sentences that nobody has taken yet. */
  #news: { saved: string[]; failed: string[]; list: string[] } = { saved: [], failed: [], list: [] };

  /** Each group has the size limit to itself. A file that did not fit may be in a later group again. */
  constructor(directory: string, groups: readonly FileGroup[]) {
    for (const file of groups.flatMap(({ files }) => files)) this.#places.set(file, realPath(file));
    this.#directory = commonPath(realPath(directory), [...this.#places.values()]);
    for (const group of groups) this.#read(group);
  }

  /** Undefined until a file has changed. Null once a changed file lacks its copy. */
  get copyDirectory(): string | null | undefined {
    return this.#isIncomplete ? null : this.#copyDirectory;
  }

  hasCopy(file: string): boolean {
    return this.#saved.has(this.#placeOf(file));
  }

  #placeOf(file: string): string {
    return this.#places.get(file) ?? realPath(file);
  }

  /** Reads the smallest files first, so that one archive or binary cannot displace all the others. */
  #read({ files, weightOf = () => 1 }: FileGroup): void {
    const byPlace = new Map(files.map((file) => [this.#placeOf(file), file]));
    const unread = [...byPlace].filter(([place]) => typeof this.#contents.get(place) !== 'object');
    const sized = unread.map(([file, given]) => {
      const { size = 0, mode = 0 } = statSync(file, { throwIfNoEntry: false }) ?? {};
      return { file, size, mode, cost: size * weightOf(given) };
    });
    const tooLarge = `faultline retains only the smallest files, up to ${TOTAL_MIB_MAX} MiB of each kind`;
    let totalBytes = 0;
    for (const { file, size, mode } of sized.sort((a, b) => a.cost - b.cost)) {
      const fits = totalBytes + size <= TOTAL_MIB_MAX * MIB;
      if (fits) totalBytes += size;
      try {
        this.#contents.set(file, fits ? { bytes: readFileSync(file), mode } : tooLarge);
      } catch (error) {
        this.#contents.set(file, messageOf(error));
      }
    }
  }

  /** Writes one copy of each file, into a directory that only the user can read. */
  save(files: readonly string[], newFiles: readonly string[]): void {
    for (const file of files) {
      const place = this.#placeOf(file);
      const content = this.#contents.get(place);
      if (content === undefined) continue;
      this.#contents.delete(place);
      const subject = `The earlier content of ${path.relative('', file)}`;
      try {
        this.#news.saved.push(`${subject} is saved as ${this.#writeCopy(place, content)}`);
      } catch (error) {
        this.#isIncomplete = true;
        this.#news.failed.push(`${subject} is not saved: ${messageOf(error)}`);
      }
    }
    this.#listNewFiles(newFiles);
  }

  /** The sentences name the new copies, or say why one is missing. */
  takeSentences(): string[] {
    const { saved, failed, list } = this.#news;
    this.#news = { saved: [], failed: [], list: [] };
    const summary = `The earlier contents of ${saved.length} existing files are saved in ${this.#copyDirectory}`;
    const lines = [...failed, ...(saved.length > NAMED_MAX ? [summary] : saved)];
    // A new file may hold the only remaining data, so nothing may advise the user to move it away.
    if (this.#isIncomplete) return lines.length > 0 && this.#saved.size > 0 ? [...lines, INCOMPLETE] : lines;
    lines.push(...list);
    const isFirst = saved.length > 0 && saved.length === this.#saved.size;
    if (!isFirst) return lines;
    const command = `cp -R ${quoted(`${this.#copyDirectory}/.`)} ${quoted(this.#directory)}`;
    return [
      ...lines,
      `To restore, read "Restoring your files" in docs/reference/safety.md, and run: ${command}`,
    ];
  }

  /**
   * Lists the new files beside a saved one, which a restored database would read as its own. The list is not
   * among the copies, because the user copies all of those back.
   */
  #listNewFiles(newFiles: readonly string[]): void {
    const directories = new Set([...this.#saved].map((file) => path.dirname(file)));
    const places = newFiles.map((file) => path.join(realPath(path.dirname(file)), path.basename(file)));
    const files = [...new Set(places)].filter((file) => directories.has(path.dirname(file)));
    if (files.length === 0 && this.#list === undefined) return;
    const list = `${this.#copyDirectory}-new-files.txt`;
    const text = files.map((file) => `${file}\n`).join('');
    try {
      writeFileSync(list, text, { mode: 0o600, flag: this.#list === undefined ? 'wx' : 'w' });
    } catch (error) {
      this.#news.list = [`The list of new files is not saved: ${messageOf(error)}`];
      return;
    }
    if (this.#list === undefined)
      this.#news.list = [`Before you restore a copy, move away the new files that ${list} lists.`];
    this.#list = list;
  }

  #writeCopy(file: string, content: Content | string): string {
    if (typeof content === 'string') throw new Error(content);
    this.#copyDirectory ??= mkdtempSync(path.join(tmpdir(), 'saved-by-faultline-'));
    const copy = path.join(this.#copyDirectory, path.relative(this.#directory, file));
    mkdirSync(path.dirname(copy), { recursive: true });
    writeFileSync(copy, content.bytes, { mode: content.mode });
    this.#saved.add(file);
    return copy;
  }
}
