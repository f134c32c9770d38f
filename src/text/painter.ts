/** Adds terminal colours to text, or does nothing if colours are off. */
import type { Verdict } from '../core/verdict/verdict.ts';

const CODES = { bold: 1, dim: 2, red: 31, green: 32, yellow: 33, cyan: 36 } as const;
type Colour = keyof typeof CODES;

export class Painter {
  readonly #on: boolean;
  readonly #introducer: string;

  /** `introducer` stands for `ESC [`. The terminal passes a secret one, to tell our colours from a user's. */
  constructor(on: boolean, introducer = '\u001b[') {
    this.#on = on;
    this.#introducer = introducer;
  }

  /** The text in these colours. */
  in(text: string, ...colours: readonly Colour[]): string {
    if (!this.#on || text === '') return text;
    return `${this.#introducer}${colours.map((each) => CODES[each]).join(';')}m${text}${this.#introducer}0m`;
  }

  /** The text in the colour of the verdict. */
  verdict(text: string, valid: Verdict): string {
    if (valid === 'unknown') return this.in(text, 'bold', 'yellow');
    return this.in(text, 'bold', valid ? 'green' : 'red');
  }
}
