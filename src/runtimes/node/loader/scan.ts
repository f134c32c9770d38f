/**
 * Finds what a module may do with the objects that all programs share. A match in a comment or a string only
 * costs time.
 */
import { STANDARD_GLOBALS } from '../global-names.ts';

/** The text in front of a property, such as `Array.prototype`, and its key. */
export type Assignment = readonly [holder: string, key: string];

/** As variables, these would be invalid, behave differently, or warn when they are read. */
const NOT_VARIABLE = /^(undefined|NaN|Infinity|eval|localStorage|sessionStorage)$|\W/;
const GLOBAL = new RegExp(
  String.raw`(?<![\w$])(?:${STANDARD_GLOBALS.filter((name) => !NOT_VARIABLE.test(name)).join('|')})(?![\w$])`,
  'g',
);
const HOLDER = String.raw`([A-Z]\w*(?:\.prototype)?|defaultOptions)`;
const KEY = String.raw`(?:\.([\w$]+)|\[['"]([\w$]+)['"]\])`;
const ASSIGNMENT = new RegExp(String.raw`\b${HOLDER}${KEY}\s*(?:\?\?|\|\||[-+*])?=(?!=)`, 'g');

export function globalsIn(code: string): string[] {
  return [...new Set(code.match(GLOBAL))];
}

/** One at the start of a line is left out if it runs in the turn that loads the module, which is watched. */
export function assignmentsIn(code: string, hasTopLevelAwait: boolean): Assignment[] {
  return [...code.matchAll(ASSIGNMENT)]
    .filter(({ index }) => hasTopLevelAwait || (index > 0 && code[index - 1] !== '\n'))
    .map(([, holder, name, quoted]) => [holder!, name ?? quoted!]);
}
