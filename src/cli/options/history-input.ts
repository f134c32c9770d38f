/** Reads the options of `check` and `export` that name a history. */
import { BadInputError } from '../../core/errors.ts';
import type { HistoryRequest } from '../../engine/history-source.ts';
import { runsDirOf } from './inputs.ts';
import type { Options } from './option.ts';

/** The options for history files, besides the format. */
const READING_OPTION_NAMES = [
  'merge',
  'fields',
  'ignore-fields',
  'outcomes',
  'key-tuples',
  'time-unit',
  'time-points',
  'sequential',
  'ignore-times',
  'sort-by-time',
] as const;

interface HistoryCommand {
  readonly command: string;
  /** The option that gives the format of a file. */
  readonly formatOption: 'format' | 'from';
}

/** The request for one history: of these files, or by default of the command's argument. */
export function historyRequestOf(
  options: Options,
  { command, formatOption }: HistoryCommand,
  [name = options.text('history'), ...mergedWith]: readonly string[] = [],
): HistoryRequest {
  if (name === undefined) {
    const message = `name a history file or a stored run, as in "faultline ${command} latest"`;
    throw new BadInputError('missing-argument', message);
  }
  const fileOption = [formatOption, ...READING_OPTION_NAMES].find((option) => options.has(option));
  return {
    name,
    mergedWith,
    runsDir: runsDirOf(options),
    format: options.text(formatOption),
    fields: options.pairs('fields'),
    ignoreFields: options.list('ignore-fields'),
    outcomes: options.pairs('outcomes'),
    keyTuples: options.text('key-tuples'),
    timeUnit: options.text('time-unit'),
    timePoints: options.text('time-points'),
    sequential: options.text('sequential'),
    ignoreTimes: options.flag('ignore-times'),
    sortByTime: options.flag('sort-by-time'),
    fileOption: fileOption && `--${fileOption}`,
  };
}
