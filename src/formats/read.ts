/**
 * Reads a history written by any supported tool, in three steps. One pass profiles the file's columns. A
 * mapping is derived from the profile and the options. Another pass parses the file strictly under that
 * mapping. Where a step leaves a question open, each answer gives a reading of its own.
 */

import { BadInputError } from '../core/errors.ts';
import type { History } from '../core/history/history.ts';
import { LineError } from '../store/line-error.ts';
import type { FormatName } from './detection.ts';
import { HistoryFiles, type ReadOptions } from './history-files.ts';
import { deriveMapping } from './mapping/derive.ts';
import { Mapping } from './mapping/mapping.ts';
import { PROFILE_SUFFICES, Profiler } from './mapping/profiler.ts';
import { type Answer, asFlags, type Question, withAnswer } from './mapping/question.ts';
import type { Clients } from './processes.ts';
import type { MappingOptions } from './read-options.ts';
import { type RecordedHistory, type RecordOptions, Records } from './records.ts';
import { shareState, valuesOfRun } from './runs.ts';
import type { Durations } from './times.ts';

export { FORMAT_NAMES, FORMATS, type FormatName, formatNamed } from './detection.ts';
export type { HistoryFormat } from './format.ts';
export type { ReadOptions } from './history-files.ts';

/** A history read from a file, with its format and what else the file says. */
export interface ReadHistory {
  readonly history: History;
  readonly format: FormatName;
  /** Assumptions, one sentence each, without a final period. */
  readonly notes: readonly string[];
  /** False if only the order within a process is meaningful. */
  readonly realtime: boolean;
  /** Whether durations are real. Checkers with time bounds need `known`. */
  readonly durations: Durations;
  /** The index of the first read that the file marks as final. */
  readonly finalReadsFrom?: number;
}

/** One way to understand a file. */
export interface Reading extends Pick<Answer, 'isRelaxed' | 'isLossy'> {
  readonly read: ReadHistory;
  /** The options that select it; empty if the file has only one. */
  readonly choice: string;
  /** The questions that the file leaves open, each with the options of this reading's answer. */
  readonly answers?: readonly { readonly question: string; readonly flags: string }[];
  /** A question that the user must answer before the file can be valid. */
  readonly unconfirmed?: string | undefined;
  readonly clients: Clients;
  /** The initial state that the file declares beside its operations. */
  readonly initial?: unknown;
  /** The column of the results, unless the user has named it. */
  readonly resultColumn: string | undefined;
  /** The functions of the statements, if these were joined into transactions. */
  readonly statementFs: readonly string[] | undefined;
  /** The position of the first operation without a key, if others have one. */
  readonly keylessAt: string | undefined;
  /** The file and line of the event at this index. It reads the file again. */
  positionOf(index: number): string;
  /** For a file of several runs: each of them, by its id. The other fields describe the first. */
  readonly runs?: ReadonlyMap<string, Reading> | undefined;
  /** The questions whose other answers matter only if this reading is not valid. */
  readonly deferred?: readonly DeferredQuestion[];
  /** For each option that a question only suggests: its readings. Each call reads the file again. */
  readonly suggested?: readonly (() => Reading[])[] | undefined;
}

export interface DeferredQuestion {
  readonly question: string;
  /** The options that confirm the reading at hand. */
  readonly flags: string;
  /** The plausible readings under the other answers. It reads the file again. */
  readings(): Reading[];
}

/** Each reading is held in memory, and is checked. */
const READINGS_MAX = 16;

/**
 * Reads a file, a gzip file, the directory of a Jepsen, Maelstrom or etcd run, or standard input (`-`).
 * Several paths are merged by their times into one history. Throws `BadInputError`: `malformed-history` with
 * file and line, or `no-such-file`.
 */
export function readHistory(path: string | readonly string[], options: ReadOptions = {}): ReadHistory {
  return readingsOf(path, options, 'literal')[0]!.read;
}

/** Every plausible reading of a file, or only the one that takes it literally. Throws `BadInputError`. */
export function readingsOf(
  path: string | readonly string[],
  options: ReadOptions & MappingOptions,
  wanted: 'all' | 'literal',
): Reading[] {
  const files = new HistoryFiles(path, options);
  try {
    const reader = new Reader(files, options);
    if (wanted === 'all') return reader.allReadings(options);
    const reading = reader.literalReading(options);
    if (reading.runs === undefined) return [reading];
    throw new BadInputError(
      'bad-option',
      `the file has ${reading.runs.size} runs, and only check reads more than one`,
    );
  } finally {
    files.close();
  }
}

/**
 * The result of reading under some options: a reading, an open question, or a reading that has assumed an
 * answer.
 */
interface Attempt {
  readonly reading?: Reading;
  readonly questions: readonly Question[];
}

class Reader {
  readonly #files: HistoryFiles;
  readonly #profiler: Profiler;
  readonly #given: MappingOptions;
  #branches = 1;

  constructor(files: HistoryFiles, given: MappingOptions) {
    const { fields = {}, ignoreFields = [] } = given;
    this.#given = given;
    this.#files = files;
    const profiler = new Profiler(files.line, {
      ignored: ignoreFields,
      mayStop: files.count === 1 && Object.keys(fields).length === 0,
    });
    this.#profiler = profiler;
    try {
      files.located(() =>
        files.scan(({ example, read }, window) =>
          example ? profiler.addExample(example) : read(window, profiler),
        ),
      );
    } catch (thrown) {
      if (thrown !== PROFILE_SUFFICES) throw thrown;
    }
  }

  literalReading(options: MappingOptions, attempt = this.#attempt(options)): Reading {
    const [question] = attempt.questions;
    if (question === undefined) return attempt.reading!;
    const answer = question.answers.find(({ isLiteral }) => isLiteral);
    if (answer === undefined) throw this.#rejection(question);
    const reading = this.literalReading(withAnswer(options, answer), reused(attempt, answer));
    if (question.answers.length === 1) return reading;
    const note = `${this.#rejection(question).message}; it is read as with ${asFlags(answer.options)}`;
    return { ...reading, read: { ...reading.read, notes: [...reading.read.notes, note] } };
  }

  allReadings(options: MappingOptions, attempt = this.#attempt(options)): Reading[] {
    const [question] = attempt.questions;
    if (question === undefined) return [attempt.reading!];
    const ambiguity = this.#rejection(question);
    const readings: Reading[] = [];
    let firstRejection: BadInputError | undefined;
    this.#branches += question.answers.length - 1;
    // A suggestion may make the earlier answers needless, so it starts from the user's options.
    const suggested = question.suggestions?.map(
      (answer) => () => this.#laterReadings(this.#given, { message: question.message, answers: [answer] }),
    );
    for (const answer of question.answers) {
      if (this.#branches > READINGS_MAX) break;
      try {
        const found = this.allReadings(withAnswer(options, answer), reused(attempt, answer));
        if (question.answers.length === 1 && answer.isLiteral) return found;
        for (const reading of found.filter((each) => isPlausible(each, answer)))
          readings.push({
            ...reading,
            choice: `${asFlags(answer.options)} ${reading.choice}`.trim(),
            suggested: reading.suggested ?? suggested,
            answers: [
              { question: ambiguity.message, flags: asFlags(answer.options) },
              ...(reading.answers ?? []),
            ],
            unconfirmed: question.needsConfirmation ? ambiguity.message : reading.unconfirmed,
            isRelaxed: Boolean(reading.isRelaxed || answer.isRelaxed),
            isLossy: Boolean(reading.isLossy || answer.isLossy),
          });
      } catch (thrown) {
        // An answer under which the file is rejected is not plausible.
        if (!(thrown instanceof BadInputError)) throw thrown;
        if (question.needsAllAnswers) throw ambiguity;
        firstRejection ??= thrown;
      }
    }
    if (this.#branches > READINGS_MAX) throw ambiguity;
    // A relaxed reading alone would pass a file whose strict reading was never checked.
    if (firstRejection !== undefined && readings.every(({ isRelaxed }) => isRelaxed)) throw firstRejection;
    return readings;
  }

  #rejection({ message, line = 1 }: Question): BadInputError {
    return new BadInputError(
      'malformed-history',
      `${this.#files.position(line)}: ${new LineError(message).message}`,
    );
  }

  #attempt(options: MappingOptions): Attempt {
    const files = this.#files;
    const { profile, spellings } = this.#profiler;
    const mapping = files.located(() => deriveMapping(profile, options));
    if (!(mapping instanceof Mapping)) return { questions: [mapping] };
    const points = options.timePoints
      ? undefined
      : spellings.pointQuestion(mapping.paths('time', 'start', 'end'));
    if (points !== undefined) return { questions: [points] };
    const { format, runs } = this.#parse(mapping);
    const readings = new Map([...runs].map(([id, run]) => [id, this.#reading(mapping, format, id, run)]));
    // Several runs may raise the same question.
    const raised = [...runs.values()].flatMap((run) => run.questions);
    const questions = [
      ...new Map(raised.toReversed().map((each) => [JSON.stringify(each.answers), each])).values(),
    ].reverse();
    const deferred = mapping.deferredQuestions.map((question) => this.#deferred(options, question));
    const [first] = readings.values();
    return { reading: { ...first!, runs: readings.size > 1 ? readings : undefined, deferred }, questions };
  }

  #deferred(options: MappingOptions, question: Question): DeferredQuestion {
    const literal = question.answers.find(({ isLiteral }) => isLiteral)!;
    const others = { ...question, answers: question.answers.filter((each) => each !== literal) };
    const readings = () => this.#laterReadings(options, others);
    return { question: this.#rejection(question).message, flags: asFlags(literal.options), readings };
  }

  /** The readings under answers that were not needed at first. A rejection only rules them out. */
  #laterReadings(options: MappingOptions, question: Question): Reading[] {
    this.#branches = 1;
    try {
      return this.allReadings(options, { questions: [question] });
    } catch (thrown) {
      if (thrown instanceof BadInputError) return [];
      throw thrown;
    }
  }

  #reading(mapping: Mapping, format: FormatName, id: string, run: RecordedHistory): Reading {
    const files = this.#files;
    const { history, notes, realtime, durations, finalReadsFrom, keylessLine, clients, initial } = run;
    const keylessAt = keylessLine === undefined ? undefined : files.position(keylessLine);
    if (files.isMerged)
      notes.unshift(`files merged by their times, which must be of one clock: ${files.count}`);
    if (keylessAt !== undefined) notes.push(`some operations have no key, the first at ${keylessAt}`);
    const whole = { history, notes, realtime, durations, format };
    const read = finalReadsFrom === undefined ? whole : { ...whole, finalReadsFrom };
    const positionOf = (index: number) => {
      let found = 1;
      this.#parse(mapping, (each, line, ofRun = '') => {
        if (each === index && ofRun === id) found = line;
      });
      return files.position(found);
    };
    const resultColumn = mapping.isGiven('output')
      ? undefined
      : mapping.path(mapping.results.readsHaveOutput ? 'output' : 'value');
    const statementFs = mapping.has('transaction') ? [...mapping.clientFunctions].map(String) : undefined;
    return { read, choice: '', clients, initial, resultColumn, statementFs, keylessAt, positionOf };
  }

  #parse(
    mapping: Mapping,
    onEvent?: RecordOptions['onEvent'],
  ): { runs: Map<string, RecordedHistory>; format: FormatName } {
    const { isMerged, line } = this.#files;
    const { profile, spellings } = this.#profiler;
    return this.#files.located(() => {
      let records: Records | undefined;
      const name = this.#files.scan((format, window) => {
        records?.nextFile();
        records ??= new Records(mapping, { format, profile, spellings, isMerged, line, onEvent });
        format.read(window, records);
      });
      return { runs: records!.finish(), format: name };
    });
  }
}

function isPlausible({ runs }: Reading, { needsSeparateRuns }: Answer): boolean {
  return (
    !needsSeparateRuns ||
    !shareState([...(runs?.values() ?? [])].map(({ read }) => valuesOfRun(read.history)))
  );
}

function reused(attempt: Attempt, { isAssumed }: Answer): Attempt | undefined {
  return isAssumed ? { ...attempt, questions: attempt.questions.slice(1) } : undefined;
}
