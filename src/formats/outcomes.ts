/**
 * Decides how an operation ended, from the cells that its mapping has for the outcome. One that cannot be
 * interpreted makes the file rejected: dropping it would turn failures into successes.
 */
import { quoted } from '../core/escaping/shell-word.ts';
import type { CompletionType } from '../core/history/op.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { quotedNames } from './field-names.ts';
import { EarlierLineError } from './line-order.ts';
import type { Mapping } from './mapping/mapping.ts';
import { isBlank } from './mapping/profile.ts';
import { asFlags, flagAnswers, type Question } from './mapping/question.ts';
import {
  flagOf,
  isNoResponse,
  looksLikeError,
  looksLikeOutcome,
  type Meaning,
  meaningOfHttpStatus,
  meaningOfWord,
  type OutcomeName,
  type Role,
  saysInterrupted,
  saysNoKey,
  wordOf,
} from './outcome-words.ts';
import { ReadErrors } from './read-errors.ts';
import { isError, isPlaceholder, isRead, NO_REASON } from './vocabulary.ts';

/** A value that may say how an operation ended. */
export interface Cell {
  /** As in `Output.Err`. */
  readonly path: string;
  readonly value: unknown;
  readonly role?: Role | undefined;
  /** The cell is the record's explicit status. */
  readonly isType?: boolean;
  readonly isOutput?: boolean;
  /** The record lacks a flag that other successes of its function have. */
  readonly isOmitted?: boolean;
}

export interface Outcome {
  readonly type: CompletionType;
  /** The operation found no key, whatever its value says. */
  readonly isAbsent: boolean;
  /** No field says how the operation ended. */
  readonly isAssumed?: boolean;
  readonly error: unknown;
}

/** A word such as `failed`, which does not say whether the operation may have taken effect. */
interface UnclearWord {
  readonly word: string;
  readonly message: string;
  /** The options that decide, if they are not those of a failure. */
  readonly choice?: string;
  readonly line: number;
  readonly meanings: Set<OutcomeName>;
  /** The meaning that takes the record at its word, if there is one. */
  readonly literal?: OutcomeName | undefined;
}

interface Signal {
  readonly meaning: Meaning;
  readonly cell: Cell;
}

/** What a field has held so far. */
interface Column {
  saysOk?: true;
  /** The first record that passed as `ok` although this field was empty, or looked like a failure. */
  blankLine?: number;
  suspect?: { readonly cell: Cell; readonly line: number };
  /** Over the records that pass as `ok` by default. */
  count: number;
  first?: unknown;
  varies?: true;
  /** The values of a flag that may mark a failure, because no read has returned data with them. */
  readonly failures: Set<unknown>;
}

/** Where fields disagree, the first of these counts. */
const PRECEDENCE: readonly Meaning[] = ['info', 'absent', 'fail', 'error', 'refused', 'failed', 'ok'];
/** A column with more words than these holds data rather than outcomes. */
const UNKNOWN_WORDS_MAX = 12;
const MISMATCH = /mismatch|casfailed|preconditionfailed|^412$/;

export class Outcomes {
  readonly #mapping: Mapping;
  readonly #line: () => number;
  readonly #columns = new Map<string, Column>();
  readonly #unclear = new Map<string, UnclearWord>();
  /** The first cell with each word that is no known outcome. One error lists them all. */
  readonly #unknown = new Map<string, { readonly cell: Cell; readonly line: number }>();
  /** The unknown words of the reads and of the other calls, with their counts. */
  readonly #unknownCounts = { reads: new Map<string, number>(), updates: new Map<string, number>() };
  #conflict: Question | undefined;
  /** Operations that pass as `ok` only because nothing says otherwise. */
  #unstated = 0;
  #errors = 0;
  #failedReads = 0;
  readonly readErrors: ReadErrors;
  #firstError: unknown;

  constructor(mapping: Mapping, line: () => number) {
    this.#mapping = mapping;
    this.#line = line;
    this.readErrors = new ReadErrors(mapping, line);
  }

  /** What the outcomes leave open. */
  questions(): Question[] {
    if (this.#conflict !== undefined) return [this.#conflict];
    const unclear = [...this.#unclear.values()].map(({ word, message, choice, line, meanings, literal }) => {
      const absent = meanings.has('absent') ? `, ${word}=absent if the key did not exist` : '';
      const ofFailure = `--outcomes ${word}=fail if it had no effect${absent}, or ${word}=info if that is unknown`;
      const answers = [...meanings].map((each) => ({
        options: { outcomes: { [word]: each } },
        isLiteral: each === literal,
      }));
      return { message: `${message}; pass ${choice ?? ofFailure}`, line, answers, needsAllAnswers: true };
    });
    return [...this.#flagQuestions(), ...unclear, ...this.readErrors.questions()];
  }

  /** A flag with an unknown name may be the outcome of the calls that have no other. */
  #flagQuestions(): Question[] {
    return this.#suspects().flatMap(([path, { suspect, failures }]) => {
      if (typeof suspect!.cell.value !== 'boolean' || failures.size === 0) return [];
      const answers = flagAnswers(
        this.#mapping,
        path,
        [false, true].filter((flag) => failures.has(flag)),
      );
      const ignored = { options: { ignoreFields: [path] } };
      const choice = `pass ${asFlags(answers[0]!.options)} if it does, or ${asFlags(ignored.options)}`;
      const message = `${described(suspect!.cell)}, and may hold the outcome; ${choice}`;
      return [{ message, line: suspect!.line, answers: [...answers, ignored] }];
    });
  }

  /** A column with the same value in every record says nothing about any of them. */
  #suspects(): [string, Column][] {
    return [...this.#columns].filter(
      ([, { suspect, varies, count }]) => suspect && (varies || count < this.#unstated),
    );
  }

  /** The outcome of an operation that has ended with this result. Throws `LineError`. */
  of(f: unknown, cells: readonly Cell[], result?: unknown): Outcome {
    const signals: Signal[] = [];
    for (const cell of cells) {
      const meaning = this.#meaningOf(f, cell);
      if (meaning !== undefined) signals.push({ meaning, cell });
      if (meaning === 'ok') this.#column(cell).saysOk = true;
    }
    const error = cells.find((cell) => cell.role === 'error' && isError(cell.value))?.value;
    // Some programs record a warning, or the last error before a retry, beside an explicit ok.
    const isDeclared = signals.some(({ meaning, cell }) => meaning === 'ok' && cell.isType);
    const counted = isDeclared
      ? signals.filter(({ cell }) => cell.role !== 'error' || cell.value === true)
      : signals;
    const noKey = signals.find(({ meaning }) => meaning === 'absent' && isRead(f));
    const decisive = this.#decisive(noKey === undefined ? counted : [...counted, noKey], error);
    const signal = decisive && this.#uncontested(f, decisive, counted, result);
    const meaning = this.readErrors.meaningOf(f, signal?.meaning ?? 'ok', { error, result });
    if (meaning === 'ok') this.#inspectSuccess(f, cells, signal !== undefined, result);
    if (meaning === 'error') this.#countError(f, error ?? signal!.cell.value);
    if (meaning === 'failed') this.#addUnclear(f, signal!.cell);
    if (meaning === 'absent' && (isRead(f) || f === 'delete'))
      return { type: 'ok', isAbsent: true, error: f === 'delete' ? 'not-found' : undefined };
    if (meaning === 'ok')
      return { type: 'ok', isAbsent: false, isAssumed: signal === undefined, error: undefined };
    const isDefinite = meaning === 'fail' || meaning === 'absent' || meaning === 'refused';
    const isMismatch =
      f === 'cas' && isDefinite && (meaning === 'refused' || MISMATCH.test(wordOf(signal!.cell.value)));
    return {
      type: isDefinite ? 'fail' : 'info',
      isAbsent: false,
      error: error ?? (isMismatch ? NO_REASON : undefined),
    };
  }

  /**
   * A column that contradicts an explicit status may be about something else, so it counts only if the user
   * says so.
   */
  #uncontested(f: unknown, signal: Signal, signals: readonly Signal[], result: unknown): Signal {
    const { meaning, cell } = signal;
    if (meaning === 'ok' || cell.isType || cell.role === 'error') return signal;
    const stated = signals.find((each) => each.cell.isType) ?? signals.find((each) => each.meaning === 'ok');
    const isFailure = meaning === 'fail' || meaning === 'refused' || meaning === 'failed';
    // A call that succeeds may still find no key, or fail to swap.
    const isDetail =
      (meaning === 'absent' && (f === 'delete' || isRead(f))) ||
      (f === 'cas' && (isFailure || meaning === 'absent'));
    const isAlone = signals.every((each) => each === signal || each.meaning === 'ok');
    const deniesResult = isRead(f) && isAlone && this.#isData(result);
    const deniesStatus =
      stated?.meaning === 'ok' ? !isDetail : stated?.meaning === 'fail' && meaning === 'info';
    // A count, as of pending requests, may happen to stay below 2.
    const mayBeCount = isAlone && cell.role === 'indefinite' && typeof cell.value === 'number';
    const isResponse = cell.path === this.#mapping.path('output');
    if (isResponse || !(deniesStatus || deniesResult || mayBeCount)) return signal;
    const deciding = this.#mapping.paths('outcome');
    if (deciding.includes(cell.path)) return signal;
    if (stated !== undefined && deciding.includes(stated.cell.path)) return stated;
    const ignored = { ignoreFields: [cell.path] };
    const decides = { fields: { outcome: [...deciding, cell.path].join('+') } };
    const other = deniesStatus
      ? described(stated!.cell)
      : deniesResult
        ? 'the read has a result'
        : 'that may be a count';
    const choice = `pass ${asFlags(ignored)}, or ${asFlags(decides)} if it decides`;
    this.#conflict ??= {
      message: `${described(cell)}, but ${other}; ${choice}`,
      line: this.#line(),
      answers: [{ options: ignored }, { options: decides, isLiteral: true }],
    };
    return signal;
  }

  /** False for what programs record as the result of a read that has failed, or has found nothing. */
  #isData(result: unknown): boolean {
    if (typeof result === 'string')
      return (
        !isPlaceholder(result) && !looksLikeError(result) && !looksLikeOutcome(result, this.#mapping.words)
      );
    return typeof result === 'number' && !isPlaceholder(result);
  }

  #decisive(signals: readonly Signal[], error: unknown): Signal | undefined {
    // `found` is also false if the operation did not get as far as looking.
    const others = signals.filter(({ cell }) => cell.role !== 'found');
    const signal = strongest(others.some(({ meaning }) => meaning !== 'ok') ? others : signals);
    if (signal?.meaning !== 'fail' || signal.cell.path === 'type' || !saysInterrupted(error)) return signal;
    // Some programs write `fail` for every error, and an operation that timed out may have taken effect.
    const word = wordOf(signal.cell.value);
    const isVague = /^(fail|abort|aborted)$/.test(word) && !this.#mapping.words.has(word);
    return isVague ? { ...signal, meaning: 'failed' } : signal;
  }

  /** For an event of type `ok`: whether these cells say more than that it succeeded. */
  qualifySuccess(f: unknown, cells: readonly Cell[]): boolean {
    return cells.some((cell) => {
      const { role, isOutput, path } = cell;
      // Anything may be nested in the debugging data of a Jepsen operation.
      const isRelevant = role !== 'error' && role !== 'code' && (isOutput || !path.includes('.'));
      return isRelevant && (this.#meaningOf(f, cell) ?? 'ok') !== 'ok';
    });
  }

  /**
   * The user's meaning of a word that has several. Without one it is the first, and the word is reported as
   * unclear. The second is the literal one.
   */
  choose(word: string, cell: Cell, meanings: readonly [OutcomeName, OutcomeName]): OutcomeName {
    const given = this.#mapping.words.get(word);
    if (given !== undefined) return given;
    const choice = `--outcomes ${meanings.map((meaning) => `${word}=${meaning}`).join(' or ')}`;
    const message = `${described(cell)}, which is ambiguous`;
    if (!this.#unclear.has(word))
      this.#unclear.set(word, {
        word,
        message,
        choice,
        line: this.#line(),
        meanings: new Set(meanings),
        literal: meanings[1],
      });
    return meanings[0];
  }

  #given(word: string): Meaning | undefined {
    const given = this.#mapping.words.get(word);
    return given === 'value' || given === 'invoke' || given === 'return' || given === 'skip'
      ? undefined
      : given;
  }

  #column({ path }: Cell): Column {
    if (!this.#columns.has(path)) this.#columns.set(path, { count: 0, failures: new Set([false, true]) });
    return this.#columns.get(path)!;
  }

  #meaningOf(f: unknown, cell: Cell): Meaning | undefined {
    const { value, role } = cell;
    if (cell.isOmitted) return this.#given('null') ?? 'failed';
    if (role === undefined || value === null || value === '') return undefined;
    const word = wordOf(value);
    const given = this.#given(word);
    if (role === 'error')
      return isError(value) ? (given ?? (saysNoKey(word) ? 'absent' : 'error')) : undefined;
    if (role === 'code' || role === 'status') {
      if (given !== undefined) return given;
      if (isNoResponse(value) && this.#mapping.httpStatusPaths.has(cell.path)) return 'error';
      if (value === true || (role === 'code' && value === 0)) return 'ok';
      const meaning = meaningOfHttpStatus(value) ?? (saysNoKey(word) ? 'absent' : meaningOfWord(word));
      const isFailure = role === 'code' ? typeof value === 'number' : looksLikeError(String(value));
      return meaning ?? (isFailure ? 'error' : undefined);
    }
    const flag = flagOf(value);
    if (flag === undefined) return undefined;
    if (role === 'indefinite') return flag ? 'info' : undefined;
    // Go writes every field of a structure, also for the functions that do not set it.
    if (role === 'found' || role === 'missing')
      return isRead(f) && flag === (role === 'missing') ? 'absent' : undefined;
    if (f !== 'cas' && role === 'swapped') return undefined;
    if (flag) return 'ok';
    const isRefusal = role === 'swapped' || role === 'committed' || (f === 'cas' && cell.isOutput);
    if (isRefusal) return 'refused';
    return this.#given('false') ?? 'failed';
  }

  /** Looks at the fields of an operation that passes as `ok` for signs that it is not. */
  #inspectSuccess(f: unknown, cells: readonly Cell[], isStated: boolean, result: unknown): void {
    if (!isStated) this.#unstated++;
    for (const cell of cells) {
      const { value, role } = cell;
      const column = this.#column(cell);
      if (role === 'status' || role === 'code') {
        if (!isBlank(value) && this.#meaningOf(f, cell) === undefined) {
          if (cell.isType && this.#mapping.shape !== 'calls') throw unknownEventType(cell);
          this.#addUnknown(f, cell);
        }
      } else if (role === 'success' && !isBlank(value) && flagOf(value) === undefined)
        this.#addUnknown(f, cell);
      if (isStated) continue;
      if (isBlank(value) && cell.isType) column.blankLine ??= this.#line();
      if (role !== undefined) continue;
      column.first ??= value ?? '';
      if (column.first !== (value ?? '')) column.varies = true;
      if (typeof value === 'boolean' || (typeof value === 'string' && looksLikeError(value)))
        column.suspect ??= { cell, line: this.#line() };
      if (typeof value === 'boolean' && isRead(f) && this.#isData(result)) column.failures.delete(value);
      column.count++;
    }
  }

  #addUnknown(f: unknown, cell: Cell): void {
    const word = String(cell.value);
    const counts = this.#unknownCounts[isRead(f) ? 'reads' : 'updates'];
    counts.set(word, (counts.get(word) ?? 0) + 1);
    if (!this.#unknown.has(word)) this.#unknown.set(word, { cell, line: this.#line() });
    if (this.#unknown.size >= UNKNOWN_WORDS_MAX) this.rejectUnknownWords();
  }

  /** Throws `LineError` if an outcome so far was an unknown word. */
  rejectUnknownWords(): void {
    const all = [...this.#unknown.values()];
    const [first] = all;
    if (first === undefined) return;
    const words = [...this.#unknown.keys()];
    const others = words.length > 1 ? ` (also unknown: ${quotedNames(words.slice(1))})` : '';
    // Only `info` can cause no false alarm, but it leaves nothing to check if no other word says `ok`.
    const successes = this.#column(first.cell).saysOk ? [] : this.#usualWords();
    const outcomes = Object.fromEntries(
      words.map(
        (word) =>
          [/[,=]/.test(word) ? wordOf(word) : word, successes.includes(word) ? 'ok' : 'info'] as const,
      ),
    );
    const ignoreFields = [...new Set(all.map(({ cell }) => cell.path))];
    const choice = `pass ${asFlags({ outcomes })} (each may be ok, fail, info or absent), or ${asFlags({ ignoreFields })}`;
    throw new EarlierLineError(
      `${described(first.cell)}, which is not a known outcome${others}; ${choice}`,
      first.line,
    );
  }

  /** The most frequent unknown word of reads, and that of updates if they never have the former. */
  #usualWords(): (string | undefined)[] {
    const { reads, updates } = this.#unknownCounts;
    const [ofReads, ofUpdates] = [reads, updates].map(
      (counts) => [...counts].sort((a, b) => b[1] - a[1])[0]?.[0],
    );
    return updates.has(ofReads!) ? [ofReads] : [ofReads, ofUpdates];
  }

  #countError(f: unknown, error: unknown): void {
    this.#errors++;
    if (isRead(f)) this.#failedReads++;
    this.#firstError ??= error;
  }

  #addUnclear(f: unknown, cell: Cell): void {
    const word = flagOf(cell.value) === false ? 'false' : wordOf(cell.value);
    const unclear = this.#unclear.get(word) ?? {
      word,
      message: `${described(cell)}, which is ambiguous`,
      line: this.#line(),
      meanings: new Set(['info', 'fail']),
      literal: meaningOfWord(word) === 'fail' ? 'fail' : cell.isOmitted ? 'info' : undefined,
    };
    // In Go, `value, ok` says whether the key exists.
    if ((isRead(f) || f === 'delete') && word === 'false') unclear.meanings.add('absent');
    this.#unclear.set(word, unclear);
  }

  /** Returns what to report. Throws `LineError`. */
  finish(): string[] {
    // The status of a transaction may be in its last record only.
    for (const [path, { saysOk, blankLine }] of this.#columns)
      if (saysOk && blankLine !== undefined && !this.#mapping.has('transaction'))
        throw new EarlierLineError(
          `"${excerpt(path)}" is empty; it must be ok, fail, or info if unknown`,
          blankLine,
        );
    for (const [path, { suspect }] of this.#suspects()) {
      if (typeof suspect!.cell.value === 'boolean') continue;
      const choice = `pass ${asFlags({ fields: { error: path } })} if it does, or ${asFlags({ ignoreFields: [path] })}`;
      throw new EarlierLineError(
        `${described(suspect!.cell)}, and may hold the outcome; ${choice}`,
        suspect!.line,
      );
    }
    if (this.#errors === 0) return [];
    const example = excerpt(JSON.stringify(this.#firstError));
    return [
      `errors such as ${example} are taken as info: ${this.#errors}, of which ${this.#failedReads} are reads ` +
        'and so are not checked; --outcomes ERROR=fail or ERROR=absent makes one definite',
    ];
  }
}

function strongest(signals: readonly Signal[]): Signal | undefined {
  const rankOf = ({ meaning }: Signal) => PRECEDENCE.indexOf(meaning);
  return signals.length < 2 ? signals[0] : signals.toSorted((a, b) => rankOf(a) - rankOf(b))[0];
}

function described({ path, value }: Cell): string {
  return `"${excerpt(path)}" is ${excerpt(JSON.stringify(value))}`;
}

export function unknownEventType(cell: Cell): LineError {
  const word = quoted(excerpt(String(cell.value)));
  const choice =
    `pass --outcomes ${word}=invoke if it starts an operation, ` +
    `${word}=return, ok, fail or info if it ends one, or ${word}=skip`;
  return new LineError(`${described(cell)}; it must be one of invoke, ok, fail, info; ${choice}`);
}
