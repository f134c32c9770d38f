/**
 * What the user's files held before a run. The contents stay in memory, so a run that changes none of the
 * files leaves no copy of them behind.
 */
import { mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { messageOf } from '../core/errors.ts';

const MIB = 2 ** 20;
const TOTAL_MIB_MAX = 64;
const NAMED_MAX = 5;
const INCOMPLETE = 'The copies are incomplete. Restoring only some files of a database can destroy it.';
const HOW_TO_RESTORE = 'To restore your files, follow "Your own files" in docs/reference/target-files.md.';

export class EarlierContents {
  readonly #directory: string;
  /** The content of each file, or the reason why it is missing. */
  readonly #contents = new Map<string, Buffer | string>();
  readonly #saved = new Set<string>();
  #copyDirectory: string | undefined;
  #hasList = false;

  /** Each group of files has the size limit to itself. */
  constructor(directory: string, groups: readonly (readonly string[])[]) {
    this.#directory = directory;
    for (const files of groups) this.#read(files);
  }

  get hasCopies(): boolean {
    return this.#saved.size > 0;
  }

  hasCopy(file: string): boolean {
    return this.#saved.has(file);
  }

  /** Reads the smallest files first, so that one archive or binary cannot displace all the others. */
  #read(files: readonly string[]): void {
    const sized = files.map((file) => ({
      file,
      bytes: statSync(file, { throwIfNoEntry: false })?.size ?? 0,
    }));
    const tooLarge = `faultline retains only the smallest files, up to ${TOTAL_MIB_MAX} MiB in all`;
    let totalBytes = 0;
    for (const { file, bytes } of sized.sort((a, b) => a.bytes - b.bytes)) {
      totalBytes += bytes;
      try {
        this.#contents.set(file, totalBytes > TOTAL_MIB_MAX * MIB ? tooLarge : readFileSync(file));
      } catch (error) {
        this.#contents.set(file, messageOf(error));
      }
    }
  }

  /** Writes copies that only the user can read. The sentences name them, or say why one is missing. */
  save(files: readonly string[], newFiles: readonly string[]): string[] {
    const isFirst = !this.hasCopies;
    const saved: string[] = [];
    const failed: string[] = [];
    for (const file of files) {
      const subject = `The earlier content of ${path.relative('', file)}`;
      try {
        saved.push(`${subject} is saved as ${this.#writeCopy(file)}`);
      } catch (error) {
        failed.push(`${subject} is not saved: ${messageOf(error)}`);
      }
    }
    const summary = `The earlier contents of ${saved.length} files are saved in ${this.#copyDirectory}`;
    const warning = failed.length > 0 && this.hasCopies ? [INCOMPLETE] : [];
    return [
      ...failed,
      ...(saved.length > NAMED_MAX ? [summary] : saved),
      ...warning,
      ...this.#listNewFiles(newFiles),
      ...(isFirst && saved.length > 0 ? [HOW_TO_RESTORE] : []),
    ];
  }

  /**
   * Lists the new files beside a saved one, which a restored database would read as its own. The list is not
   * among the copies, because the user copies all of those back.
   */
  #listNewFiles(newFiles: readonly string[]): string[] {
    const directories = new Set([...this.#saved].map((file) => path.dirname(file)));
    const files = newFiles.filter((file) => directories.has(path.dirname(file)));
    if (files.length === 0 || this.#copyDirectory === undefined) return [];
    const list = `${this.#copyDirectory}-new-files.txt`;
    const isAnnounced = this.#hasList;
    try {
      writeFileSync(list, `${files.join('\n')}\n`, { mode: 0o600, flag: isAnnounced ? 'w' : 'wx' });
    } catch (error) {
      return [`The list of new files is not saved: ${messageOf(error)}`];
    }
    this.#hasList = true;
    return isAnnounced ? [] : [`Before you restore a copy, move away the new files that ${list} lists.`];
  }

  #writeCopy(file: string): string {
    const content = this.#contents.get(file)!;
    if (typeof content === 'string') throw new Error(content);
    this.#copyDirectory ??= mkdtempSync(path.join(tmpdir(), 'saved-by-faultline-'));
    const copy = path.join(this.#copyDirectory, path.relative(this.#directory, file));
    mkdirSync(path.dirname(copy), { recursive: true });
    writeFileSync(copy, content);
    this.#saved.add(file);
    return copy;
  }
}
