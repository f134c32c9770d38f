/**
 * Decides how an operation ended, from every field that is not its data. A field counts by its name
 * (`status`, `found`) or by its values (`ok`, `timeout`). One that may hold the outcome but cannot be
 * interpreted makes the file rejected: dropping it would turn failures into successes.
 */
import { quoted } from '../core/escaping/shell-word.ts';
import type { CompletionType } from '../core/history/op.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import type { Cell, FieldNames } from './field-names.ts';
import type { Lessons } from './lessons.ts';
import { EarlierLineError } from './line-order.ts';
import {
  flagOf,
  isStrongWord,
  looksLikeError,
  type Meaning,
  meaningOfHttpStatus,
  meaningOfWord,
  type OutcomeName,
  type Role,
  roleOfName,
  saysInterrupted,
  saysNoKey,
  wordOf,
} from './outcome-words.ts';
import { isError, isRead, NO_REASON, notApplied } from './vocabulary.ts';

export interface Outcome {
  readonly type: CompletionType;
  /** The operation found no key, whatever its value says. */
  readonly isAbsent: boolean;
  /** No field says how the operation ended. */
  readonly isAssumed?: boolean;
  readonly error: unknown;
}

/** A word such as `failed`, which does not say whether the operation may have taken effect. */
export interface UnclearWord {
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
  readonly role: Role | undefined;
  saysOk?: true;
  /** The first record that passed as `ok` although this field was empty, or looked like a failure. */
  blankLine?: number;
  suspect?: { readonly cell: Cell; readonly line: number };
  /** Over the records that pass as `ok` by default. */
  count: number;
  first?: unknown;
  varies?: true;
  /** The functions for which this flag was true, and false. */
  readonly trueFor: Set<unknown>;
  readonly falseFor: Set<unknown>;
}

/** Where fields disagree, the first of these counts. */
const PRECEDENCE: readonly Meaning[] = ['info', 'absent', 'fail', 'error', 'refused', 'failed', 'ok'];
/** A file may use data as field names; the table must not grow with it. */
const COLUMNS_MAX = 1000;
const MISMATCH = /mismatch|casfailed|preconditionfailed|^412$/;

export interface OutcomeOptions {
  readonly words: ReadonlyMap<string, OutcomeName>;
  readonly names: FieldNames;
  readonly lessons: Lessons;
  line(): number;
}

export class Outcomes {
  readonly #options: OutcomeOptions;
  readonly #columns = new Map<string, Column>();
  readonly #unclear = new Map<string, UnclearWord>();
  readonly #used = new Set<string>();
  /** Operations that pass as `ok` only because nothing says otherwise. */
  #unstated = 0;
  #errors = 0;
  #readErrors = 0;
  #firstError: unknown;

  constructor(options: OutcomeOptions) {
    this.#options = options;
  }

  get unclear(): readonly UnclearWord[] {
    return [...this.#unclear.values()];
  }

  /** Whether this value is an outcome wherever it stands. */
  isWord(value: unknown): boolean {
    if (typeof value !== 'string') return false;
    const word = wordOf(value);
    return this.#options.words.has(word) || meaningOfWord(word) !== undefined;
  }

  /** The outcome of an operation that has ended. Throws `LineError`. */
  of(f: unknown, cells: readonly Cell[]): Outcome {
    const signals = cells.flatMap((cell) => this.#signalOf(f, cell) ?? []);
    const error = cells.find((cell) => this.#roleOf(cell) === 'error' && isError(cell.value))?.value;
    // Some programs record a warning, or the last error before a retry, beside an explicit ok.
    const isDeclared = signals.some(({ meaning, cell }) => meaning === 'ok' && cell.isType);
    const counted = isDeclared ? signals.filter(({ cell }) => this.#roleOf(cell) !== 'error') : signals;
    const noKey = signals.find(({ meaning }) => meaning === 'absent' && isRead(f));
    const signal = this.#decisive(noKey === undefined ? counted : [...counted, noKey], error);
    const meaning = signal?.meaning ?? 'ok';
    if (meaning === 'ok') this.#inspectSuccess(f, cells, signal !== undefined);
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

  #decisive(signals: readonly Signal[], error: unknown): Signal | undefined {
    // `found` is also false if the operation did not get as far as looking.
    const others = signals.filter(({ cell }) => this.#roleOf(cell) !== 'found');
    const signal = strongest(others.some(({ meaning }) => meaning !== 'ok') ? others : signals);
    if (signal?.meaning !== 'fail' || signal.cell.path === 'type' || !saysInterrupted(error)) return signal;
    // Some programs write `fail` for every error, and an operation that timed out may have taken effect.
    const word = wordOf(signal.cell.value);
    const isVague = /^(fail|abort|aborted)$/.test(word) && !this.#options.words.has(word);
    return isVague ? { ...signal, meaning: 'failed' } : signal;
  }

  /**
   * For an event of type `ok`: whether it found no key. Throws `LineError` if a field says that it failed.
   */
  confirm(f: unknown, cells: readonly Cell[]): boolean {
    let isAbsent = false;
    for (const cell of cells) {
      const role = this.#roleOf(cell);
      // Anything may be nested in the debugging data of a Jepsen operation.
      const isRelevant = role !== 'error' && role !== 'code' && (cell.isOutput || !cell.path.includes('.'));
      const meaning = isRelevant ? this.#signalOf(f, cell)?.meaning : undefined;
      if (meaning === undefined) this.#options.names.ignore(cell.path);
      else if (meaning === 'absent' && (isRead(f) || f === 'delete')) isAbsent = true;
      else if (meaning !== 'ok') throw notApplied(f, described(cell));
    }
    return isAbsent;
  }

  /** For fields that cannot change an outcome, such as those of an invocation. */
  skip(cells: readonly Cell[]): void {
    for (const cell of cells) this.#options.names.ignore(cell.path);
  }

  /** Whether the field holds neither the outcome nor a label. */
  isData(cell: Cell): boolean {
    return this.#roleOf(cell) === undefined;
  }

  /**
   * The user's meaning of a word that has several. Without one it is the first, and the word is reported as
   * unclear. The second is the literal one.
   */
  choose(word: string, cell: Cell, meanings: readonly [OutcomeName, OutcomeName]): OutcomeName {
    const given = this.#options.words.get(word);
    if (given !== undefined) return given;
    const choice = `--outcomes ${meanings.map((meaning) => `${word}=${meaning}`).join(' or ')}`;
    const message = `${described(cell)}, which is ambiguous`;
    if (!this.#unclear.has(word))
      this.#unclear.set(word, {
        word,
        message,
        choice,
        line: this.#options.line(),
        meanings: new Set(meanings),
        literal: meanings[1],
      });
    return meanings[0];
  }

  isDefined(word: string): boolean {
    return this.#options.words.has(word);
  }

  isValue(word: string): boolean {
    return this.#options.words.get(word) === 'value';
  }

  #given(word: string): Meaning | undefined {
    const given = this.#options.words.get(word);
    return given === 'value' || given === 'invoke' || given === 'return' ? undefined : given;
  }

  #column({ path }: Cell): Column {
    const known = this.#columns.get(path);
    if (known !== undefined) return known;
    const name = path.slice(path.lastIndexOf('.') + 1);
    const role = this.#options.lessons.has('outcome-field', path) ? 'status' : roleOfName(name);
    const column = { role, count: 0, trueFor: new Set(), falseFor: new Set() };
    if (this.#columns.size < COLUMNS_MAX) this.#columns.set(path, column);
    return column;
  }

  #roleOf(cell: Cell): Role | undefined {
    return cell.role ?? this.#column(cell).role;
  }

  #signalOf(f: unknown, cell: Cell): Signal | undefined {
    const { names, lessons } = this.#options;
    const role = this.#roleOf(cell);
    const meaning = role === undefined ? undefined : this.#meaningOf(f, cell, role);
    if (role === undefined && typeof cell.value === 'string' && this.#columns.has(cell.path)) {
      const word = wordOf(cell.value);
      if (isStrongWord(word) || this.#options.words.has(word)) lessons.learn('outcome-field', cell.path);
    }
    const isUsed = meaning !== undefined || (role !== undefined && role !== 'label' && isNeutral(cell.value));
    if (!isUsed) names.ignore(cell.path);
    else if (!this.#used.has(cell.path) && this.#used.size < COLUMNS_MAX) {
      this.#used.add(cell.path);
      names.use(cell.path);
    }
    if (meaning === 'ok') this.#column(cell).saysOk = true;
    return meaning === undefined ? undefined : { meaning, cell };
  }

  #meaningOf(f: unknown, cell: Cell, role: Role): Meaning | undefined {
    const { value } = cell;
    if (role === 'label' || value === null || value === '') return undefined;
    const word = wordOf(typeof value === 'object' ? JSON.stringify(value) : value);
    const given = this.#given(word);
    if (role === 'error')
      return isError(value) ? (given ?? (saysNoKey(word) ? 'absent' : 'error')) : undefined;
    if (role === 'code' || role === 'status') {
      if (given !== undefined) return given;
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
    if (f !== 'cas' && (role === 'swapped' || this.#options.lessons.has('cas-flag', cell.path)))
      return undefined;
    const column = this.#column(cell);
    (flag ? column.trueFor : column.falseFor).add(isRead(f) ? 'read' : f === 'cas' ? f : 'update');
    if (flag) return 'ok';
    const isRefusal = role === 'swapped' || role === 'committed' || (f === 'cas' && cell.isOutput);
    if (isRefusal) return 'refused';
    return this.#given('false') ?? 'failed';
  }

  /** Looks at the fields of an operation that passes as `ok` for signs that it is not. */
  #inspectSuccess(f: unknown, cells: readonly Cell[], isStated: boolean): void {
    if (!isStated) this.#unstated++;
    for (const cell of cells) {
      const { value } = cell;
      const role = this.#roleOf(cell);
      const column = this.#column(cell);
      const isBlank = value === null || value === '';
      if (role === 'status' || role === 'code') {
        if (!isBlank && this.#meaningOf(f, cell, role) === undefined) throw unknownWord(cell);
      } else if (role === 'success' && !isBlank && flagOf(value) === undefined) throw unknownWord(cell);
      if (isStated) continue;
      if (isBlank && cell.isType) column.blankLine ??= this.#options.line();
      if (role !== undefined) continue;
      column.first ??= value ?? '';
      if (column.first !== (value ?? '')) column.varies = true;
      if (typeof value === 'boolean' || (typeof value === 'string' && looksLikeError(value)))
        column.suspect ??= { cell, line: this.#options.line() };
      column.count++;
    }
  }

  #countError(f: unknown, error: unknown): void {
    this.#errors++;
    if (isRead(f)) this.#readErrors++;
    this.#firstError ??= error;
  }

  #addUnclear(f: unknown, cell: Cell): void {
    const word = flagOf(cell.value) === false ? 'false' : wordOf(cell.value);
    const unclear = this.#unclear.get(word) ?? {
      word,
      message: `${described(cell)}, which is ambiguous`,
      line: this.#options.line(),
      meanings: new Set(['info', 'fail']),
      literal: meaningOfWord(word) === 'fail' ? 'fail' : undefined,
    };
    // In Go, `value, ok` says whether the key exists.
    if (isRead(f) && word === 'false') unclear.meanings.add('absent');
    this.#unclear.set(word, unclear);
  }

  /** Draws the conclusions that need the whole file. */
  learn(): void {
    for (const [path, { trueFor, falseFor }] of this.#columns) {
      const isForCas = trueFor.size === 1 && trueFor.has('cas');
      if (isForCas && falseFor.has('read') && falseFor.has('update'))
        this.#options.lessons.learn('cas-flag', path);
    }
  }

  /** Returns what to report. Throws `LineError`. */
  finish(): string[] {
    for (const [path, { saysOk, blankLine, suspect, varies, count }] of this.#columns) {
      const name = excerpt(path);
      if (saysOk && blankLine !== undefined)
        throw new EarlierLineError(`"${name}" is empty; it must be ok, fail, or info if unknown`, blankLine);
      if (suspect === undefined || (!varies && count === this.#unstated)) continue;
      const field = typeof suspect.cell.value === 'boolean' ? 'type' : 'error';
      const choice = `pass --fields ${field}=${name} if it does, or --ignore-fields ${name}`;
      throw new EarlierLineError(
        `${described(suspect.cell)}, and may hold the outcome; ${choice}`,
        suspect.line,
      );
    }
    if (this.#errors === 0) return [];
    const example = excerpt(JSON.stringify(this.#firstError));
    return [
      `errors such as ${example} are taken as info: ${this.#errors}, of which ${this.#readErrors} are reads ` +
        'and so are not checked; --outcomes ERROR=fail or ERROR=absent makes one definite',
    ];
  }
}

function strongest(signals: readonly Signal[]): Signal | undefined {
  const rankOf = ({ meaning }: Signal) => PRECEDENCE.indexOf(meaning);
  return signals.length < 2 ? signals[0] : signals.toSorted((a, b) => rankOf(a) - rankOf(b))[0];
}

/** A value with which a flag or an error field says that nothing happened. */
function isNeutral(value: unknown): boolean {
  return !isError(value) || flagOf(value) !== undefined;
}

function described({ path, value }: Cell): string {
  return `"${excerpt(path)}" is ${excerpt(JSON.stringify(value))}`;
}

export function unknownEventType(cell: Cell): LineError {
  const word = quoted(excerpt(String(cell.value)));
  const choice = `pass --outcomes ${word}=invoke if it starts an operation, or ${word}=return, ok, fail or info if it ends one`;
  return new LineError(`${described(cell)}; it must be one of invoke, ok, fail, info; ${choice}`);
}

function unknownWord(cell: Cell): LineError {
  if (cell.isEventType) return unknownEventType(cell);
  const word = quoted(excerpt(String(cell.value)));
  const choice = `pass --outcomes ${word}=ok, fail, info or absent, or --ignore-fields ${excerpt(cell.path)}`;
  return new LineError(`${described(cell)}, which is not a known outcome; ${choice}`);
}
