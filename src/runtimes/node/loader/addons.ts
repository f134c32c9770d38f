/**
 * Native addons cannot be loaded. Many packages have one only for speed, and fall back to JavaScript when
 * loading it throws. Any other attempt ends the run, also if the program catches the error.
 */
import { inspect } from 'node:util';

/** Optional by their own definition, which matters when the package that uses them is in a bundle. */
const ACCELERATOR = /[\\/]node_modules[\\/](bufferutil|utf-8-validate|msgpackr-extract|cbor-extract)[\\/]/;
const IN_PACKAGE = /[\\/]node_modules[\\/]/;

interface Refusal {
  readonly file: string;
  readonly message: string;
  /** How many modules had started to load by then. */
  readonly loadCount: number;
  hasFallback: boolean;
}

export class AddonRefusals {
  readonly #refusals: Refusal[] = [];
  #loadCount = 0;

  /** The error to throw in place of loading `file`. */
  refuse(file: string, parent: string | undefined): Error {
    const message =
      `the native addon ${file}${parent === undefined ? '' : `, required by ${parent},`} ` +
      'is not simulated';
    this.#refusals.push({ file, message, loadCount: this.#loadCount, hasFallback: ACCELERATOR.test(file) });
    return Object.assign(new Error(message), { code: 'ERR_DLOPEN_DISABLED' });
  }

  /** Returns the ordinal to pass to `onLoaded`. */
  onLoading(): number {
    return this.#loadCount++;
  }

  /** A package that was loading when an addon was refused, and has still loaded, can do without it. */
  onLoaded(file: string, ordinal: number): void {
    for (const refusal of this.#refusals)
      if (ordinal < refusal.loadCount && IN_PACKAGE.test(file)) refusal.hasFallback = true;
  }

  /** Why the run must end, if it must. */
  get fatal(): string | undefined {
    return this.#refusals.find((each) => !each.hasFallback)?.message;
  }

  /** The refusal behind an error: some packages keep the error until they are used. */
  behind(thrown: unknown): string | undefined {
    if (this.#refusals.length === 0) return undefined;
    const text = inspect(thrown);
    return this.#refusals.find(({ file }) => text.includes(file))?.message;
  }
}
