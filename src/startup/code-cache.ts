/** Compiles scripts with the bytecode that an earlier process has stored for them. */
import { cachedDataVersionTag, deserialize, serialize } from 'node:v8';
import { Script } from 'node:vm';
import { readCacheFile, writeCacheFile } from './cache-file.ts';
import { LINE_OFFSET } from './conversion.ts';
import { checksum } from './module-table.ts';

interface Entry {
  /** V8 itself compares only the length of the text. */
  readonly textChecksum: string;
  readonly bytecode: Buffer;
}

interface UnsavedScript {
  readonly url: string;
  /** The flags of V8 at the time of the compilation. */
  readonly versionTag: number;
  readonly textChecksum: string;
  readonly script: Script;
}

export class CodeCache {
  readonly #file: string | undefined;
  readonly #entries: Map<string, Entry>;
  #unsaved: UnsavedScript[] = [];

  /** Without a file, every script is compiled from its text. */
  constructor(file: string | undefined) {
    const content = file === undefined ? undefined : readCacheFile(file);
    this.#file = file;
    this.#entries = content?.length ? deserialize(content) : new Map();
  }

  compile(url: string, text: string): Script {
    const textChecksum = checksum(text);
    const entry = this.#entries.get(entryKey(url));
    const cachedData = entry?.textChecksum === textChecksum ? entry.bytecode : undefined;
    const script = new Script(text, { filename: url, lineOffset: LINE_OFFSET, cachedData });
    if (cachedData === undefined || script.cachedDataRejected)
      this.#unsaved.push({ url, versionTag: cachedDataVersionTag(), textChecksum, script });
    return script;
  }

  /**
   * Stores the scripts that were not cached. V8 compiles a function at its first call, so more is stored
   * after the scripts have done their work. A script that was compiled under other flags waits until they are
   * restored, because the next process will look it up under those flags.
   */
  save(): void {
    const currentTag = cachedDataVersionTag();
    const unsaved = this.#unsaved.filter(({ versionTag }) => versionTag === currentTag);
    this.#unsaved = this.#unsaved.filter(({ versionTag }) => versionTag !== currentTag);
    if (this.#file === undefined || unsaved.length === 0) return;
    writeCacheFile(this.#file, () => {
      for (const { url, textChecksum, script } of unsaved)
        this.#entries.set(entryKey(url), { textChecksum, bytecode: script.createCachedData() });
      return serialize(this.#entries);
    });
  }
}

/** V8 accepts bytecode only under the flags with which it was saved, and a command may change its flags. */
function entryKey(url: string): string {
  return `${cachedDataVersionTag()} ${url}`;
}
