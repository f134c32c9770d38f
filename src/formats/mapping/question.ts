/**
 * What a file leaves open. Each answer is a set of the user's options, and a reading is derived from nothing
 * but those options. So the options that a message names select exactly the reading that was checked.
 */
import { quoted } from '../../core/escaping/shell-word.ts';
import { excerpt } from '../../store/line-error.ts';
import type { Field } from '../field-names.ts';
import type { MappingOptions } from '../read-options.ts';
import type { Mapping } from './mapping.ts';
import type { Column } from './profile.ts';

export interface Answer {
  readonly options: MappingOptions;
  /** The answer takes the file at its word. A caller that needs one history gets this one. */
  readonly isLiteral?: boolean;
  /** The answer only drops constraints of the other answers, so it is valid if they are. */
  readonly isRelaxed?: boolean;
  /** The answer may drop an update, so an anomaly under it proves nothing. */
  readonly isLossy?: boolean;
  /** The answer is not plausible if one of its runs returns what only another has written. */
  readonly needsSeparateRuns?: boolean;
  /** The parse that raised the question has assumed this answer, and need not be repeated. */
  readonly isAssumed?: boolean;
}

export interface Question {
  readonly message: string;
  /** By default, the line of the first operation. */
  readonly line?: number;
  readonly answers: readonly Answer[];
  /**
   * Further options that the message advises. The answers bound the verdict under these, so they are tried
   * only to find a command for a valid verdict.
   */
  readonly suggestions?: readonly Answer[];
  /** A rejection under one answer does not speak for the others, so it rejects the file. */
  readonly needsAllAnswers?: boolean;
  /**
   * The true reading may be none of the answers, so the file is valid only if the user chooses one. If the
   * question is deferred, the file is invalid only then.
   */
  readonly needsConfirmation?: boolean;
}

export function whichColumn(field: Field, columns: readonly Column[]): Question {
  const names = columns.map(({ path }) => `"${excerpt(path)}"`).join(' or ');
  const answers = columns.map(({ path }) => ({ options: { fields: { [field]: path } } }));
  return { message: `"${field}" could be ${names}; choose with ${asFlags(answers[0]!.options)}`, answers };
}

/** The literal answer that these columns mean nothing. */
export function ignoring(columns: readonly Column[]): Answer {
  return { options: { ignoreFields: [...new Set(columns.map(({ path }) => path))] }, isLiteral: true };
}

/** For each of these values of a flag, the answer that it marks the calls that did not succeed. */
export function flagAnswers(mapping: Mapping, path: string, failures: readonly boolean[]): Answer[] {
  return failures.map((failure) => {
    const field = failure ? 'error' : 'outcome';
    return { options: { fields: { [field]: [...mapping.paths(field), path].join('+') } } };
  });
}

export function withAnswer(given: MappingOptions, { options }: Answer): MappingOptions {
  return {
    ...given,
    ...options,
    fields: { ...given.fields, ...options.fields },
    outcomes: { ...given.outcomes, ...options.outcomes },
    ignoreFields: [...(given.ignoreFields ?? []), ...(options.ignoreFields ?? [])],
  };
}

/** Stands for a comma in the name of a column, because a comma separates the items of an option. */
export const ESCAPED_COMMA = '%2C';

/** The options as they are typed on a command line. */
export function asFlags(options: MappingOptions): string {
  return Object.entries(options)
    .map(([name, value]) => {
      const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
      if (value === true) return flag;
      const isPairs = typeof value === 'object' && !Array.isArray(value);
      const items = isPairs ? Object.entries(value).map((pair) => pair.join('=')) : [value].flat();
      return `${flag} ${quoted(items.map((item) => String(item).replaceAll(',', ESCAPED_COMMA)).join())}`;
    })
    .join(' ');
}
