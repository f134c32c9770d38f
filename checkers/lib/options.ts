/**
 * Parses checker options from a command line or a file. The message of each valibot schema says what a value
 * must be, and the error adds the option, the checker and the value. A message may end with a colon and a
 * long list of choices, which the error puts after the value.
 *
 * Real nodes run without npm packages, so nothing that they load may import this module.
 */
import * as v from 'valibot';
import { BadInputError, type CheckerOptions, UnknownOptionError } from '../../src/index.ts';

/** Throws `BadInputError` for an unknown or invalid option. An undefined option counts as omitted. */
export function parseOptions<Entries extends v.ObjectEntries>(
  checker: string,
  options: CheckerOptions,
  entries: Entries,
): v.InferOutput<v.ObjectSchema<Entries, undefined>> {
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(entries, name));
  if (unknown !== undefined) throw new UnknownOptionError(checker, unknown, Object.keys(entries));
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const result = v.safeParse(v.object(entries), given);
  if (result.success) return result.output;
  const [issue] = result.issues;
  const [expected, ...choices] = issue.message.split(': ');
  const actual = [JSON.stringify(issue.input) ?? typeof issue.input, ...choices].join(': ');
  const name = issue.path!.flatMap(({ type, key }) => (type === 'object' ? key : [])).join('.');
  throw new BadInputError(
    'bad-argument',
    `option "${name}" of checker ${checker} must be ${expected}, not ${actual}`,
  );
}

/** An option, with its default if it has one. */
export const optional: typeof v.exactOptional = v.exactOptional;

export const ANY_VALUE: v.GenericSchema = v.unknown();
export const TEXT: v.GenericSchema<string> = v.string('a string');
export const FLAG: v.GenericSchema<boolean> = v.boolean('true or false');
export const NUMBER: v.GenericSchema<number> = v.message(v.pipe(v.number(), v.finite()), 'a number');
export const POSITIVE: v.GenericSchema<number> = v.message(
  v.pipe(v.number(), v.finite(), v.gtValue(0)),
  'a positive number',
);
export const POSITIVE_INTEGER: v.GenericSchema<number> = v.message(
  v.pipe(v.number(), v.safeInteger(), v.minValue(1)),
  'a positive integer',
);
export const INDEX: v.GenericSchema<number> = v.message(
  v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
  'an integer from 0',
);

/** A list of names, or a comma-separated string from a command line. */
export const NAMES_OR_NONE: v.GenericSchema<unknown, string[]> = v.pipe(
  v.union([v.string(), v.array(v.string())], 'a list of names'),
  v.transform((names) => (typeof names === 'string' ? names.split(',') : names)),
);
export const NAMES: v.GenericSchema<unknown, string[]> = v.pipe(NAMES_OR_NONE, v.nonEmpty('a list of names'));

export function oneOf<const Name extends string>(choices: readonly Name[]): v.GenericSchema<string, Name> {
  return v.picklist(choices, `one of ${choices.join(', ')}`);
}

export function someOf<Name extends string>(
  choices: readonly Name[],
  expected = `one or more of ${choices.join(', ')}`,
): v.GenericSchema<unknown, Name[]> {
  return v.pipe(NAMES, v.array(v.picklist(choices, expected)));
}
