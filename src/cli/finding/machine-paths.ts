/** Removes the paths of this machine from the texts of a finding. */
import { existsSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import type { NativeInput } from '../../core/fingerprint.ts';
import { isWithin } from '../../store/contained-file.ts';
import { isSystemFile } from './installations.ts';

/** A path of one segment, such as `/data`, says nothing about a machine. */
const ABSOLUTE_PATH = /(?<![\w.}/~*-])(?:file:\/\/)?((?:\/[\p{L}\d_.@+-]+){2,})/gu;

export class MachinePaths {
  /** The directories of the programs that the files now name without a path. */
  readonly searchPath = new Set<string>();
  readonly #base: string;
  readonly #programs: ReadonlySet<string>;

  /** `base` is the directory that the finding's directory stands for. */
  constructor(base: string, native: readonly NativeInput[]) {
    this.#base = base;
    this.#programs = new Set(
      native.flatMap((each) => (typeof each === 'string' && existsSync(each) ? realpathSync(each) : [])),
    );
  }

  /** The text of a file. `ownDirectory` is how that file refers to its directory, such as `{dir}`. */
  relocated(text: string, file: string, ownDirectory = '.'): string {
    return text.replace(ABSOLUTE_PATH, (written, found: string) => {
      if (isSystemFile(found)) return written;
      if (isWithin(this.#base, found)) return `${ownDirectory}/${path.relative(path.dirname(file), found)}`;
      if (!existsSync(found) || !this.#programs.has(realpathSync(found))) return written;
      this.searchPath.add(path.dirname(found));
      return path.basename(found);
    });
  }

  /** Text that is only read, and so can lose any path. */
  hidden(text: string): string {
    return text
      .replaceAll(`${this.#base}/`, './')
      .replace(ABSOLUTE_PATH, (written, found: string) =>
        isLocal(found) ? `…/${path.basename(found)}` : written,
      );
  }

  remainsIn(text: string): boolean {
    return (
      text.includes(`${this.#base}/`) ||
      [...text.matchAll(ABSOLUTE_PATH)].some(([, found]) => isLocal(found!))
    );
  }
}

/** A route, or a path in a container, does not exist on this machine. */
function isLocal(file: string): boolean {
  if (isSystemFile(file) || /^\/(var\/(lib|log|run)|run)\//.test(file)) return false;
  return file.startsWith(`${homedir()}/`) || existsSync(file.split('/', 3).join('/'));
}
