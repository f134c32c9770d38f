/** Counts the lines that are not operations, and decides which records are such lines. */
import type { OpFields } from '../store/op-parser.ts';
import type { Mapping } from './mapping/mapping.ts';
import { isBlank } from './mapping/profile.ts';
import type { Question } from './mapping/question.ts';
import { meaningOfWord, wordOf } from './outcome-words.ts';
import { isRead, usualFunction } from './vocabulary.ts';
import { holdsOperations } from './wrapper.ts';

/** For `--outcomes`: the last line, if it was cut off. */
const CUT_LINE = 'cutline';

export class SkippedLines {
  readonly #mapping: Mapping;
  readonly #line: () => number;
  #count = 0;
  #firstLine: number | undefined;
  #cutLine: number | undefined;
  #mayCutUpdate = false;

  constructor(mapping: Mapping, line: () => number) {
    this.#mapping = mapping;
    this.#line = line;
  }

  /**
   * Whether the user skips the record, or it can be no part of an operation, as a header or a stage of the
   * test.
   */
  isMarker(record: OpFields): boolean {
    const mapping = this.#mapping;
    const { words, shape, hasProcesses } = mapping;
    const isSkipped = (field: 'type' | 'f') => words.get(wordOf(mapping.get(field, record))) === 'skip';
    if (words.size > 0 && (isSkipped('type') || isSkipped('f'))) return true;
    if (!isBlank(mapping.get('process', record)) || !isBlank(mapping.get('key', record))) return false;
    const [f, word] = [mapping.functionIn(record), mapping.get('type', record)];
    const type = mapping.eventType(word);
    const mayBeEvent = hasProcesses
      ? (type ?? 'info') !== 'info'
      : (type ?? meaningOfWord(wordOf(word))) !== undefined;
    if ((shape === 'events' && mayBeEvent) || Object.values(record).some(holdsOperations)) return false;
    // A call of an unknown function, such as a reset, may have changed the state.
    const isCall = !isBlank(mapping.get('end', record)) || !isBlank(mapping.get('duration', record));
    if (isCall || (!hasProcesses && mapping.clientFunctions.has(f))) return false;
    if (isBlank(f)) return isBlank(mapping.get('value', record)) && isBlank(mapping.get('output', record));
    return !mapping.clientFunctions.has(f) && usualFunction(f) === undefined;
  }

  add(): void {
    this.#count++;
    this.#firstLine ??= this.#line();
  }

  addCut(text: string): void {
    this.#cutLine = this.#line();
    const { clientFunctions } = this.#mapping;
    const words = text.split(/[^\w-]+/).slice(0, -1);
    const fs = words.filter((word) => clientFunctions.has(word) || clientFunctions.has(word.toLowerCase()));
    this.#mayCutUpdate ||= fs.length === 0 || !fs.every((f) => isRead(this.#mapping.kindOf(f)));
  }

  /** Unless the lines are events in their true order, reads above a cut line may have seen its update. */
  question(isInEventOrder: boolean): Question | undefined {
    if (!this.#mayCutUpdate || isInEventOrder || this.#mapping.words.get(CUT_LINE) === 'skip')
      return undefined;
    return {
      message: `the last line was cut off, and may be an update that other operations saw; --outcomes ${CUT_LINE}=skip skips it`,
      line: this.#cutLine!,
      answers: [{ options: { outcomes: { [CUT_LINE]: 'skip' } }, isLossy: true, isAssumed: true }],
    };
  }

  notes(): string[] {
    const notes: string[] = [];
    if (this.#count > 0)
      notes.push(`comments and markers were skipped: ${this.#count}, the first at line ${this.#firstLine}`);
    if (this.#cutLine !== undefined) notes.push('the last line was cut off, and was skipped');
    return notes;
  }
}
