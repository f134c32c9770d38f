/** Reads the options of `check` and `export` that name a history. */
import { BadInputError } from '../core/errors.ts';
import { type LoadedHistory, loadHistory } from '../engine/history-source.ts';
import { runsDirOf } from './inputs.ts';
import type { Options } from './option.ts';

/** The options for history files, besides the format. */
const READING_OPTION_NAMES = ['fields', 'key-tuples', 'time-unit', 'ignore-times', 'sort-by-time'] as const;

interface HistoryCommand {
  readonly command: string;
  /** The option that gives the format of a file. */
  readonly formatOption: 'format' | 'from';
}

/** Loads one history: `name`, or by default the command's argument. */
export function historyOf(
  options: Options,
  { command, formatOption }: HistoryCommand,
  name = options.text('history'),
): LoadedHistory {
  if (name === undefined) {
    const message = `name a history file or a stored run, as in "faultline ${command} latest"`;
    throw new BadInputError('missing-argument', message);
  }
  const fileOption = [formatOption, ...READING_OPTION_NAMES].find((option) => options.has(option));
  return loadHistory({
    name,
    runsDir: runsDirOf(options),
    format: options.text(formatOption),
    fields: options.pairs('fields'),
    keyTuples: options.text('key-tuples'),
    timeUnit: options.text('time-unit'),
    ignoreTimes: options.flag('ignore-times'),
    sortByTime: options.flag('sort-by-time'),
    fileOption: fileOption && `--${fileOption}`,
  });
}
