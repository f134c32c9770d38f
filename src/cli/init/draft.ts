/** The text of a client description that `init` has guessed: YAML with comments. */
import { stringify } from 'yaml';
import { terminalJson } from '../../core/escaping/terminal-text.ts';

/** A field's value is written on one line, unless it is a list of fields. */
export interface Field {
  readonly name: string;
  readonly value: unknown;
  readonly comment?: string | undefined;
}

export class Block {
  readonly fields: readonly Field[];

  constructor(fields: readonly (Field | false | undefined)[]) {
    this.fields = fields.filter((each) => typeof each === 'object');
  }
}

/** A description for one workload. */
export interface Guess {
  readonly workload: string;
  /** What it checks, and what it assumes of the system. */
  readonly notes: readonly string[];
  readonly protocol: string;
  readonly fields: readonly Field[];
}

/** A part that only the user knows. A target that still has one is rejected. */
export function todo(what: string): string {
  return `<TODO ${what}>`;
}

export function field(name: string, value: unknown, comment?: string): Field {
  return { name, value, comment };
}

export function commentLines(text: string): string[] {
  return text.split(/[\r\n\u0085\u2028\u2029]+/).map((line) => `# ${terminalJson(line)}`.trimEnd());
}

export function indented(lines: readonly string[]): string[] {
  return lines.map((line) => line && `  ${line}`);
}

export function linesOf({ name: key, value, comment }: Field): string[] {
  const name = /^[\w/][\w/{}.-]*$/.test(key) ? key : terminalJson(JSON.stringify(key));
  const above = comment === undefined ? [] : commentLines(comment);
  if (value instanceof Block) return [...above, `${name}:`, ...indented(value.fields.flatMap(linesOf))];
  const style = { collectionStyle: 'flow', lineWidth: 0, singleQuote: true, blockQuote: false } as const;
  const isPlain = typeof value === 'string' && /^[A-Z]+ [ -~]*$/.test(value) && !/: | #|[: ]$/.test(value);
  const text = isPlain
    ? value
    : stringify(value, { ...style, aliasDuplicateObjects: false, compat: 'yaml-1.1' });
  return [
    ...above,
    ...`${name}: ${text.trimEnd()}`.split('\n').map((line, i) => (i > 0 ? `  ${line}` : line)),
  ];
}

/** The first guess is in force. The others are comments, for the user to choose instead. */
export function clientsLines([first, ...others]: readonly Guess[]): string[] {
  const bodyOf = ({ workload, protocol, fields }: Guess): string[] =>
    linesOf(field(workload, new Block([field(protocol, new Block(fields))])));
  const notesOf = ({ notes }: Guess): string[] => notes.flatMap(commentLines);
  const alternatives = others.flatMap((each) => [
    '',
    ...[...notesOf(each), ...bodyOf(each)].map((line) => `# ${line}`),
  ]);
  const heading = [
    '',
    '# Alternatives. To use one, delete the description above, and remove the first "# " of each line.',
  ];
  return [
    'clients:',
    ...indented([
      ...notesOf(first!),
      ...bodyOf(first!),
      ...(others.length > 0 ? heading : []),
      ...alternatives,
    ]),
  ];
}

/** Further workloads, as comments. */
export function alternativeLines(guesses: readonly Guess[]): string[] {
  if (guesses.length === 0) return [];
  const heading =
    '# To test a store directly, remove the first "# " of each line below, and pass --workload.';
  return ['', heading, ...clientsLines(guesses).map((line) => `# ${line}`.trimEnd())];
}

/** The environment variables that a draft uses outside its comments. */
export function environmentVariables(text: string): string[] {
  const used = text.replace(/^ *#.*/gm, '').matchAll(/\{env\.(\w+)/g);
  return [...new Set([...used].map(([, name]) => name!))];
}
