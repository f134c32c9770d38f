/** Loads the history that `check` and `export` work on: a stored run, or a file written by any tool. */
import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../core/errors.ts';
import type { History } from '../core/history/history.ts';
import { unknownName } from '../core/nearest.ts';
import type { KeyTuplesOption } from '../formats/key-tuples.ts';
import { ESCAPED_COMMA } from '../formats/mapping/question.ts';
import type { OutcomeMapping } from '../formats/outcome-words.ts';
import type { Clients } from '../formats/processes.ts';
import {
  type DeferredQuestion,
  FORMATS,
  type FormatName,
  formatNamed,
  type Reading,
  readingsOf,
} from '../formats/read.ts';
import { TIME_POINTS } from '../formats/read-options.ts';
import { type Durations, TIME_UNITS } from '../formats/times.ts';
import { FILES } from '../store/run-directory.ts';
import { standsForRun } from '../store/run-list.ts';
import { readRun, type StoredRun } from '../store/stored-run.ts';
import { historyFilesIn, STANDARD_INPUT } from '../store/text-source.ts';
import { displayPath } from '../text/format.ts';
import { incompleteness } from './stored-evidence.ts';

export interface LoadedHistory {
  /** As one would type it. */
  readonly name: string;
  readonly history: History;
  /** The stored run that it belongs to; a bare history has none. */
  readonly run?: StoredRun;
  /** The format of a file. */
  readonly format?: FormatName;
  /** False if its end is missing. */
  readonly complete: boolean;
  /** False if only the order within a process means something. */
  readonly realtime: boolean;
  /** The history has the form in which tests of weak isolation levels record their sessions. */
  readonly isOfSessions?: boolean;
  /** The file quotes only some operations of a history. */
  readonly isExcerpt?: boolean;
  /** Whether its durations are real. */
  readonly durations: Durations;
  /** The index of the first read that a file marks as final. */
  readonly finalReadsFrom?: number;
  /** What was assumed when it was read, or is missing. */
  readonly notes: readonly string[];
  /** The initial state that the file declares beside its operations. */
  readonly initial?: unknown;
  /** The clients that a file names. */
  readonly clients?: Clients;
  /** The position of a file's first operation without a key, if others have one. */
  readonly keylessAt?: string | undefined;
  /** The file and line of the event at this index. */
  positionOf?(index: number): string;
  /** For one of several readings of a file: the options that select it. */
  readonly choice?: string;
  /** The reading only drops constraints of the others, so it is valid if they are. */
  readonly isRelaxed?: boolean;
  /** The reading may lack an update, so an anomaly in it proves nothing. */
  readonly isLossy?: boolean;
  readonly answers?: Reading['answers'];
  readonly unconfirmed?: Reading['unconfirmed'];
  /** For a file of several runs: each of them, by its id. */
  readonly runs?: ReadonlyMap<string, LoadedHistory> | undefined;
  readonly deferred?: readonly (Omit<DeferredQuestion, 'readings'> & { readings(): LoadedHistory[] })[];
  readonly suggested?: readonly (() => LoadedHistory[])[];
  /** The file's column of results, unless the user has named it. */
  readonly resultColumn?: string | undefined;
  readonly statementFs?: Reading['statementFs'];
}

export interface HistoryRequest {
  /** A file, `-`, the directory of a run of faultline or another tool, the name of a run, or `latest`. */
  readonly name: string;
  /** Further files of the same history. */
  readonly mergedWith?: readonly string[];
  readonly runsDir: string;
  readonly format?: string | undefined;
  readonly keyTuples?: string | undefined;
  readonly fields?: Readonly<Record<string, string>> | undefined;
  readonly ignoreFields?: readonly string[] | undefined;
  readonly outcomes?: Readonly<Record<string, string>> | undefined;
  readonly timeUnit?: string | undefined;
  readonly timePoints?: string | undefined;
  readonly sequential?: string | undefined;
  /** The names that the functions will get. */
  readonly functions?: Readonly<Record<string, string>> | undefined;
  readonly ignoreTimes?: boolean;
  readonly sortByTime?: boolean;
  /** The first of the options above that was given, as the user typed it; a stored run takes none. */
  readonly fileOption?: string | undefined;
}

const KEY_TUPLES: readonly KeyTuplesOption[] = ['auto', 'yes', 'no'];

/** Every plausible reading of a file; a stored run has one. Throws `BadInputError`. */
export function loadReadings(request: HistoryRequest): LoadedHistory[] {
  const { name, mergedWith = [] } = request;
  const other = [name, ...mergedWith].find((each) => !isHistoryFile(each));
  return other === undefined ? loadFile(request, 'all') : [loadHistory({ ...request, name: other })];
}

/** Throws `BadInputError`, also for a file that has no default reading. */
export function loadHistory(request: HistoryRequest): LoadedHistory {
  const { name, runsDir, fileOption: given } = request;
  if (isHistoryFile(name)) return loadFile(request, 'literal')[0]!;
  const run = runNamed(name, runsDir);
  if (given !== undefined) {
    const message = `${given} is for history files, and ${displayPath(run.dir)} is a stored run`;
    throw new BadInputError('bad-option', message);
  }
  const note = incompleteness(run);
  const notes = note === undefined ? [] : [note];
  return {
    name: displayPath(run.dir),
    history: run.history,
    run,
    complete: note === undefined,
    realtime: true,
    durations: 'known',
    notes,
  };
}

function runNamed(name: string, runsDir: string): StoredRun {
  try {
    return readRun(name, runsDir);
  } catch (thrown) {
    if (!(thrown instanceof BadInputError) || thrown.code !== 'no-such-run') throw thrown;
    if (!existsSync(name)) {
      throw new BadInputError(thrown.code, `there is no file ${name}, and ${thrown.message}`, thrown);
    }
    throw new BadInputError(
      thrown.code,
      `${name} is not a run: it has no ${FILES.scenario}, and no history.edn of another tool`,
      thrown,
    );
  }
}

/** True for a file or the directory of another tool; false for what may be a stored run. */
export function isHistoryFile(name: string): boolean {
  if (name === STANDARD_INPUT) return true;
  if (standsForRun(name)) return false;
  const stats = statSync(name, { throwIfNoEntry: false });
  // A missing path with the extension of a history is meant as a file.
  if (stats === undefined) return /\.(jsonl?|edn|log|txt|[ct]sv|gz)$/.test(name);
  if (!stats.isDirectory()) return true;
  const has = (file: string) => existsSync(path.join(name, file));
  // A run that has lost its scenario is damaged. Its history alone would hide a crash or an interruption.
  const isRun = has(FILES.scenario) || (has(FILES.plan) && has(FILES.result));
  return !isRun && historyFilesIn(name).length > 0;
}

function loadFile(request: HistoryRequest, wanted: 'all' | 'literal'): LoadedHistory[] {
  const {
    name,
    format,
    mergedWith = [],
    fields = {},
    ignoreFields = [],
    outcomes = {},
    keyTuples = 'auto',
    timeUnit,
    timePoints,
    sequential,
    functions = {},
    ignoreTimes = false,
    sortByTime = false,
  } = request;
  const paths = [name, ...mergedWith];
  const options = {
    ...(format === undefined ? {} : { format: formatNamed(format) }),
    ...(timeUnit === undefined ? {} : { timeUnit: choiceOf('--time-unit', timeUnit, TIME_UNITS) }),
    ...(timePoints === undefined ? {} : { timePoints: choiceOf('--time-points', timePoints, TIME_POINTS) }),
    ...(sequential === undefined
      ? {}
      : { sequential: choiceOf('--sequential', sequential, ['yes', 'no'] as const) }),
    functions,
    keyTuples: choiceOf('--key-tuples', keyTuples, KEY_TUPLES),
    fields: Object.fromEntries(Object.entries(fields).map(([field, name]) => [field, columnName(name)])),
    ignoreFields: ignoreFields.map(columnName),
    outcomes: outcomes as OutcomeMapping,
    ignoreTimes,
    sortByTime,
  };
  return readingsOf(paths, options, wanted).map((reading) => loaded(reading, paths.join(' + ')));
}

function loaded(
  { read, runs, deferred = [], suggested = [], ...reading }: Reading,
  name: string,
): LoadedHistory {
  const { title, realtime, isExcerpt = false } = FORMATS[read.format];
  return {
    ...read,
    ...reading,
    name,
    complete: true,
    notes: [`read as ${title} (${read.format})`, ...read.notes],
    isExcerpt,
    isOfSessions: !realtime,
    runs: runs && new Map([...runs].map(([id, run]) => [id, loaded(run, name)])),
    deferred: deferred.map((each) => ({
      ...each,
      readings: () => each.readings().map((other) => loaded(other, name)),
    })),
    suggested: suggested.map((readings) => () => readings().map((other) => loaded(other, name))),
  };
}

function columnName(typed: string): string {
  return typed.replaceAll(ESCAPED_COMMA, ',');
}

function choiceOf<T extends string>(option: string, text: string, choices: readonly T[]): T {
  const known = choices.find((each) => each === text);
  if (known !== undefined) return known;
  throw new BadInputError('bad-option', unknownName(`value of ${option}`, text, choices));
}
