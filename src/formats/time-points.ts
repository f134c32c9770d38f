/**
 * Points in the times of a CSV file. A spreadsheet that separates cells by semicolons may write 1100 as
 * `1.100`. Beside a time such as `900`, the meaning of that point decides the order of the events.
 */
import { excerpt, LineError } from '../store/line-error.ts';

export const TIME_POINTS = ['decimal', 'thousands'] as const;
export type TimePointsOption = (typeof TIME_POINTS)[number];

const GROUPED = /^[1-9]\d{0,2}(?:\.\d{3})+$/;
const BELOW_THOUSAND = /^\d{1,3}$/;

/** The times so far can be read with either meaning of the point. */
export class AmbiguousPointError extends LineError {}

export class TimePoints {
  #meaning: TimePointsOption | undefined;
  #firstGrouped: string | undefined;
  #hasIntegers = false;

  constructor(meaning: TimePointsOption | undefined) {
    this.#meaning = meaning;
  }

  /** Returns the cell of a time column without thousands separators. Throws `LineError`. */
  ungrouped(cell: string): string {
    if (this.#meaning === 'decimal' || !/^[\d.]+$/.test(cell)) return cell;
    if (this.#meaning === 'thousands') {
      if (GROUPED.test(cell) || !cell.includes('.')) return cell.replaceAll('.', '');
      throw new LineError(`the point in the time ${excerpt(cell)} does not separate thousands`);
    }
    if (GROUPED.test(cell)) this.#firstGrouped ??= cell;
    else if (BELOW_THOUSAND.test(cell)) this.#hasIntegers = true;
    else this.#meaning = 'decimal';
    const hasSeveralPoints = Number.isNaN(Number(cell));
    if (this.#firstGrouped === undefined || !(this.#hasIntegers || hasSeveralPoints)) return cell;
    const choice = 'pass --time-points thousands if it does, or --time-points decimal';
    throw new AmbiguousPointError(
      `a point in the time ${excerpt(this.#firstGrouped)} may separate thousands; ${choice}`,
    );
  }
}
