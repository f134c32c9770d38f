/**
 * Compares the order of a file's lines with its times and indices. Where they disagree, one of them must be
 * shown to be the order of events; otherwise the order is an open question.
 */
import { LineError } from '../store/line-error.ts';
import type { Question } from './mapping/question.ts';
import type { Times } from './times.ts';

/** Jepsen takes a timestamp slightly before it records the operation. */
const LAG_NS_MAX = 1e8;

/** An error about a line other than the one that the reader has reached. */
export class EarlierLineError extends LineError {
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.line = line;
  }
}

interface Inversion {
  readonly time: number;
  readonly after: number;
  readonly line: number;
}

/** What a format says about the order of its lines. */
export interface LineRule {
  /** Lines are in the order of events even if their times lag. */
  readonly isJepsen: boolean;
  readonly isJepsenOnly: boolean;
}

export class LineOrder {
  readonly #line: () => number;
  #latest = 0;
  #inversions = 0;
  #worst: Inversion | undefined;
  #worstCompletion: Inversion | undefined;
  /** The process of the last client line, if that was an invocation, and its time. */
  #invoker: unknown;
  #invokedAt = 0;
  #isPaired = true;
  #pairs = 0;
  /** The first and last index of each run of consecutive indices. */
  readonly #runs: [first: number, last: number][] = [];
  #run: [first: number, last: number] | undefined;
  #firstFall: EarlierLineError | undefined;
  readonly #lastOfProcess = new Map<unknown, number>();

  constructor(line: () => number) {
    this.#line = line;
  }

  /** Returns the time, raised to that of the lines above. */
  monotonic(time: number, isCompletion: boolean): number {
    if (time >= this.#latest) {
      this.#latest = time;
      return time;
    }
    this.#inversions++;
    const lag = this.#latest - time;
    if (lag > lagOf(isCompletion ? this.#worstCompletion : this.#worst)) {
      const inversion = { time, after: this.#latest, line: this.#line() };
      if (lag > lagOf(this.#worst)) this.#worst = inversion;
      if (isCompletion) this.#worstCompletion = inversion;
    }
    return this.#latest;
  }

  addClientEvent(process: unknown, isCompletion: boolean, time: number): void {
    if (!this.#isPaired) return;
    if (isCompletion) {
      this.#isPaired = process === this.#invoker && time >= this.#invokedAt;
      this.#pairs++;
    } else if (this.#invoker !== undefined && this.#pairs === 0) this.#isPaired = false;
    this.#invoker = isCompletion ? undefined : process;
    this.#invokedAt = time;
  }

  /** In a file of completions, only the order within a process has a meaning. */
  addSessionIndex(process: unknown, index: number): void {
    const last = this.#lastOfProcess.get(process) ?? -1;
    this.#lastOfProcess.set(process, index);
    if (index >= last) return;
    const choice = 'sort the lines, or ignore indices with --fields index=';
    throw new LineError(`"index" ${index} comes after ${last} in the same process; ${choice}`);
  }

  addIndex(index: number): void {
    const run = this.#run;
    if (run !== undefined && index === run[1] + 1) {
      run[1] = index;
      return;
    }
    if (run !== undefined && index <= run[1]) {
      const message = `"index" ${index} comes after ${run[1]}; sort the lines, or ignore indices with --fields index=`;
      this.#firstFall ??= new EarlierLineError(message, this.#line());
    }
    this.#run = [index, index];
    this.#runs.push(this.#run);
  }

  /**
   * Times overlap although each completion directly follows its invocation: the lines of an operation were
   * written together, so their order says nothing about concurrency. But Jepsen too writes such lines if only
   * invocations lag, and there the lines count.
   */
  #needsSorting({ isJepsen, isJepsenOnly }: LineRule): boolean {
    const followsLines = isJepsenOnly || (isJepsen && this.#isIndexed);
    return this.#hasPairedLines && !(followsLines && this.#worstCompletion === undefined);
  }

  get #hasPairedLines(): boolean {
    return this.#inversions > 0 && this.#isPaired && this.#pairs > 0;
  }

  get #isIndexed(): boolean {
    return this.#run !== undefined && this.#firstFall === undefined;
  }

  /** Undefined if the lines are in the order of the events. */
  question(rule: LineRule, unitNs: number, times: Pick<Times, 'textOf'>): Question | undefined {
    const { isJepsen } = rule;
    const byTimes = { options: { sortByTime: true } };
    if (this.#needsSorting(rule))
      return {
        message: 'the lines of each operation were written together',
        answers: [{ ...byTimes, isLiteral: true }],
      };
    // In an indexed Jepsen history, an invocation has the time for which the generator scheduled it.
    const decisive =
      isJepsen && (this.#isIndexed || this.#hasPairedLines) ? this.#worstCompletion : this.#worst;
    if (decisive === undefined || (isJepsen && lagOf(decisive) * unitNs <= LAG_NS_MAX)) return undefined;
    const choice = '--ignore-times takes the order of the lines, --sort-by-time that of the times';
    return {
      message: `time runs backwards: ${times.textOf(decisive.time)} comes after ${times.textOf(decisive.after)} (${choice})`,
      line: decisive.line,
      answers: [{ options: { ignoreTimes: true } }, byTimes],
      needsAllAnswers: true,
    };
  }

  /** Accepts the order of the lines and returns what to report, or throws `LineError`. */
  accept(unitNs: number): string[] {
    const notes = this.#acceptIndices();
    if (this.#worst === undefined) return notes;
    const lagMs = Math.max(0.001, (lagOf(this.#worst) * unitNs) / 1e6).toFixed(3);
    const lag = `times earlier than the line above: ${this.#inversions}, by at most ${lagMs} ms`;
    const other = this.#hasPairedLines ? ' (--sort-by-time takes that of the times)' : '';
    return [...notes, `${lag}; the order of the lines counts, as in Jepsen${other}`];
  }

  /** Indices that repeat are labels. Distinct ones are positions, so they must rise. */
  #acceptIndices(): string[] {
    const runs = this.#runs.toSorted(([a], [b]) => a - b);
    const gaps = runs.slice(1).map(([first], i) => first - runs[i]![1] - 1);
    if (gaps.some((gap) => gap < 0)) return ['indices repeat, so they are ignored'];
    if (this.#firstFall !== undefined) throw this.#firstFall;
    const missing = gaps.reduce((sum, gap) => sum + gap, 0);
    return missing === 0 ? [] : [`indices have gaps, so lines may be missing: ${missing}`];
  }
}

function lagOf(inversion: Inversion | undefined): number {
  return inversion === undefined ? 0 : inversion.after - inversion.time;
}
