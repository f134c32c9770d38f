/**
 * Parses checker options from a command line or file. An invalid value is rejected with a message that names
 * the option, the checker and the expected type.
 */
import { BadInputError, type CheckerOptions, UnknownOptionError } from '../../src/index.ts';

/** Rejects unknown options. */
export function onlyOptions(checker: string, options: CheckerOptions, known: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UnknownOptionError(checker, unknown, known);
}

function reject(option: { checker: string; name: string }, value: unknown, takes: string): never {
  throw new BadInputError(
    'bad-argument',
    `option "${option.name}" of checker ${option.checker} must be ${takes}, not ${JSON.stringify(value) ?? typeof value}`,
  );
}

export interface OptionOf<T> {
  readonly checker: string;
  readonly name: string;
  readonly options: CheckerOptions;
  readonly fallback: T;
}

export function textOption(option: OptionOf<string>): string {
  const value = option.options[option.name];
  if (value === undefined) return option.fallback;
  return typeof value === 'string' ? value : reject(option, value, 'a string');
}

/** One of a fixed set of strings. */
export function choiceOption<T extends string>(option: OptionOf<T> & { readonly among: readonly T[] }): T {
  const value = option.options[option.name];
  if (value === undefined) return option.fallback;
  const chosen = option.among.find((choice) => choice === value);
  return chosen ?? reject(option, value, `one of ${option.among.join(', ')}`);
}

export function booleanOption(option: OptionOf<boolean>): boolean {
  const value = option.options[option.name];
  if (value === undefined) return option.fallback;
  return typeof value === 'boolean' ? value : reject(option, value, 'true or false');
}

export function positiveOption(option: OptionOf<number>): number {
  const value = option.options[option.name];
  if (value === undefined) return option.fallback;
  const fits = typeof value === 'number' && Number.isFinite(value) && value > 0;
  return fits ? value : reject(option, value, 'a positive number');
}

/** A positive integer. */
export function integerOption(option: OptionOf<number>): number {
  const value = option.options[option.name];
  if (value === undefined) return option.fallback;
  const fits = typeof value === 'number' && Number.isSafeInteger(value) && value > 0;
  return fits ? value : reject(option, value, 'a positive integer');
}

/** Undefined if the option is omitted. */
export function optionalPositiveOption(option: Omit<OptionOf<number>, 'fallback'>): number | undefined {
  return option.options[option.name] === undefined ? undefined : positiveOption({ ...option, fallback: 1 });
}

/** Any number; undefined if the option is omitted. */
export function optionalNumberOption(option: Omit<OptionOf<number>, 'fallback'>): number | undefined {
  const value = option.options[option.name];
  if (value === undefined || (typeof value === 'number' && Number.isFinite(value))) return value;
  return reject(option, value, 'a number');
}

/** A list of names, or a comma-separated string from a command line. */
export function namesOption(option: OptionOf<readonly string[]>): readonly string[] {
  const value = option.options[option.name];
  if (value === undefined) return option.fallback;
  const names = typeof value === 'string' ? value.split(',') : value;
  const fits = Array.isArray(names) && names.length > 0 && names.every((name) => typeof name === 'string');
  return fits ? names : reject(option, value, 'a list of names');
}
