/**
 * The format version of every file that faultline stores (docs/reference/formats.md). A file without a
 * `version` field is version 1. Raise a version when an older faultline would misread the new content.
 */
import { BadInputError } from './errors.ts';

export const FORMAT_VERSIONS = {
  /** Also covers `history.jsonl` and the logs of the same run, whose lines have no header. */
  scenario: 1,
  plan: 1,
  result: 1,
  reproduction: 1,
  explanation: 1,
  calls: 1,
  trials: 1,
  search: 1,
  running: 2,
  /** Covers every file of a suite directory. */
  suite: 1,
} as const;

export type Format = keyof typeof FORMAT_VERSIONS;

const ERROR_CODES: Partial<Record<Format, string>> = {
  reproduction: 'newer-reproduction',
  suite: 'newer-suite',
};

export function newerFormatError(format: Format, path: string, version: number): BadInputError {
  const versions = `version ${version}, and this one reads up to ${FORMAT_VERSIONS[format]}`;
  const message = `${path} was written by a newer faultline (${versions}); update faultline`;
  return new BadInputError(ERROR_CODES[format] ?? 'newer-run', message);
}
