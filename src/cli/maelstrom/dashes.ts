/**
 * Many published command lines have a typographic dash in place of `--`, most often in `–nemesis`. Maelstrom
 * passes such an option on to the node, and runs without it. Here it is read as the option, with a warning.
 */
import { type GivenValue, type OptionSpecs, Options } from '../options/option.ts';

const DASHED = /^-?[\u2010-\u2015\u2212]+-?([a-z][a-z-]*)(?:=(.*))?$/;

export interface Repaired {
  readonly options: Options;
  /** The remaining arguments. */
  readonly args: readonly string[];
  readonly warnings: readonly string[];
}

export function repairDashes(words: readonly string[], specs: OptionSpecs): Repaired {
  const given: [string, GivenValue][] = [];
  const args: string[] = [];
  const warnings: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    const [, name = '', inline] = DASHED.exec(word) ?? [];
    if (!Object.hasOwn(specs, name)) {
      args.push(word);
      continue;
    }
    const text = inline ?? (specs[name]!.takes === undefined ? true : (words[++i] ?? true));
    given.push([name, { text, where: `--${name}` }]);
    const dash = word.includes('\u2013') ? 'an en dash' : 'a typographic dash';
    warnings.push(
      `"${word}" starts with ${dash}, not two hyphens; it is read as --${name}, which Maelstrom would not do`,
    );
  }
  return { options: new Options(given), args, warnings };
}
