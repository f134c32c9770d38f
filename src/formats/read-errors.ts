/**
 * Finds errors that may say that a key is missing, whatever their wording. Suppose that some gets end with
 * "no value stored", no put does, and no get succeeds without a value. Then that error may be how this
 * client reports a missing key, and taking it as `info` would hide every lost key.
 */
import { excerpt } from '../store/line-error.ts';
import type { Mapping } from './mapping/mapping.ts';
import { isBlank } from './mapping/profile.ts';
import type { Question } from './mapping/question.ts';
import { type Meaning, meaningOfWord, saysInterrupted, saysNoKey, wordOf } from './outcome-words.ts';
import { isOverwrite, isRead } from './vocabulary.ts';

/**
 * For `--outcomes`: every error of a read that may be a response. Errors that quote their key are too many to
 * list.
 */
const READ_ERROR = 'readerror';
const WORDS_LISTED_MAX = 3;
const WORDS_KEPT_MAX = 1000;
/** The status of a server that has failed, or the name of a system call's error, such as ECONNREFUSED. */
const SERVER_FAILURE = /(?<![\w/:.-])5\d\d\b|\bE(?!NOENT|RROR)[A-Z]{4,}\b/;

export class ReadErrors {
  readonly #mapping: Mapping;
  readonly #line: () => number;
  readonly #ofReads = new Map<string, { readonly error: unknown; readonly line: number }>();
  readonly #ofUpdates = new Set<string>();
  #hasEmptyReads = false;
  #failedLookup: Question | undefined;

  constructor(mapping: Mapping, line: () => number) {
    this.#mapping = mapping;
    this.#line = line;
  }

  /** Registers how a call ended. Returns `meaning`, unless the user has given one to the errors of reads. */
  meaningOf(f: unknown, meaning: Meaning, { error, result }: { error: unknown; result: unknown }): Meaning {
    if (isRead(f) && (meaning === 'absent' || (meaning === 'ok' && isBlank(result))))
      this.#hasEmptyReads = true;
    if (error === undefined || error === true || meaning === 'ok' || meaning === 'absent') return meaning;
    const [word, text] = [wordOf(error), typeof error === 'string' ? error : JSON.stringify(error)];
    const isKnown = this.#mapping.words.has(word) || meaningOfWord(word) !== undefined;
    if (isKnown || saysInterrupted(text) || SERVER_FAILURE.test(text)) return meaning;
    if (!isRead(f)) {
      if (this.#ofUpdates.size < WORDS_KEPT_MAX) this.#ofUpdates.add(word);
      return meaning;
    }
    const given = this.#mapping.words.get(READ_ERROR);
    if (given !== undefined) return given === 'absent' ? given : meaning;
    if (!this.#ofReads.has(word) && this.#ofReads.size < WORDS_KEPT_MAX)
      this.#ofReads.set(word, { error, line: this.#line() });
    return meaning;
  }

  /**
   * In Jepsen's form, a read of type `fail` has observed nothing. If its error says that a register is
   * missing, it may have observed just that. Returns whether the user has said so.
   */
  isAbsence(f: unknown, error: unknown): boolean {
    const mapping = this.#mapping;
    if (!isRead(f) || isBlank(error) || !mapping.hasJepsenForm || !saysNoKey(wordOf(error))) return false;
    const given = mapping.words.get(READ_ERROR);
    if (given === undefined && [...mapping.clientFunctions].some((each) => isOverwrite(mapping.kindOf(each))))
      this.#failedLookup ??= {
        message: `a read fails with ${excerpt(JSON.stringify(error))}, so it may have seen that the key is missing`,
        line: this.#line(),
        answers: [
          { options: { outcomes: { [READ_ERROR]: 'fail' } }, isLiteral: true, isAssumed: true },
          { options: { outcomes: { [READ_ERROR]: 'absent' } } },
        ],
      };
    return given === 'absent';
  }

  questions(): Question[] {
    if (this.#failedLookup !== undefined) return [this.#failedLookup];
    const own = [...this.#ofReads].filter(([word]) => !this.#ofUpdates.has(word));
    if (own.length === 0 || this.#hasEmptyReads) return [];
    const [[first, { error, line }]] = own as [(typeof own)[number]];
    const word = own.length > WORDS_LISTED_MAX || first === '' ? READ_ERROR : first;
    return [
      {
        message: `only reads have the error ${excerpt(JSON.stringify(error))}, so it may say that the key is missing`,
        line,
        answers: [
          { options: { outcomes: { [word]: 'absent' } } },
          { options: { outcomes: { [word]: 'info' } }, isLiteral: true, isAssumed: own.length === 1 },
        ],
      },
    ];
  }
}
