/**
 * The in-memory log: the entries after `baseIndex`. Earlier entries have been compacted into a snapshot.
 * Indexes start at 1, as in the paper. Terms never decrease along the log, so they can be binary-searched.
 */
import { assert } from '../../../src/index.ts';
import type { Entry } from './entry.ts';
import { LogPage } from './log-page.ts';

export class Log {
  /** Only the last page can be empty. */
  #pages: LogPage[] = [];
  /** The most recently accessed page. */
  #cachedPage: LogPage | null = null;
  #baseIndex = 0;
  #baseTerm = 0;
  #lastIndex = 0;

  /** The last compacted index. */
  get baseIndex(): number {
    return this.#baseIndex;
  }

  get baseTerm(): number {
    return this.#baseTerm;
  }

  get lastIndex(): number {
    return this.#lastIndex;
  }

  get lastTerm(): number {
    return this.termAt(this.#lastIndex);
  }

  /** The index must lie in [baseIndex, lastIndex]. */
  termAt(index: number): number {
    return index === this.#baseIndex ? this.#baseTerm : this.#pageOf(index).termAt(index);
  }

  has(index: number): boolean {
    return index >= this.#baseIndex && index <= this.#lastIndex;
  }

  /** The index must lie in (baseIndex, lastIndex]. */
  at(index: number): Entry {
    return this.#pageOf(index).at(index);
  }

  #pageOf(index: number): LogPage {
    const cached = this.#cachedPage;
    if (cached !== null && index >= cached.first && index <= cached.last && index > this.#baseIndex)
      return cached;
    if (!(index > this.#baseIndex && index <= this.#lastIndex))
      assert(false, `no entry ${index}: the log has ${this.#baseIndex + 1} to ${this.#lastIndex}`);
    let low = 0;
    let high = this.#pages.length - 1;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (this.#pages[middle]!.first <= index) low = middle;
      else high = middle - 1;
    }
    const page = this.#pages[low]!;
    this.#cachedPage = page;
    return page;
  }

  append(entry: Entry): void {
    let page = this.#pages.at(-1);
    if (page === undefined || page.isFull) {
      page?.close();
      page = new LogPage(this.#lastIndex + 1, page);
      this.#pages.push(page);
    }
    page.append(entry);
    this.#lastIndex++;
  }

  /** Up to `max` entries, starting at `index`. */
  slice(index: number, max: number): Entry[] {
    const entries: Entry[] = [];
    const end = Math.min(this.#lastIndex, index + max - 1);
    for (let at = index; at <= end; at++) entries.push(this.at(at));
    return entries;
  }

  /** How many entries starting at `index` fit within the limits. An oversized first entry counts as one. */
  countWithin(index: number, limits: { readonly entries: number; readonly bytes: number }): number {
    const limit = Math.min(this.#lastIndex - index + 1, limits.entries);
    let bytes = 0;
    for (let count = 0; count < limit; count++) {
      bytes += this.#pageOf(index + count).sizeAt(index + count);
      if (bytes > limits.bytes) return Math.max(1, count);
    }
    return limit;
  }

  /** The lowest index such that the entries after it total at most `bytes`. */
  indexBefore(bytes: number): number {
    let left = bytes;
    for (let i = this.#pages.length - 1; i >= 0; i--) {
      const page = this.#pages[i]!;
      if (page.size > left) {
        let index = page.last;
        for (; index > this.#baseIndex; index--) {
          left -= page.sizeAt(index);
          if (left < 0) break;
        }
        return Math.max(index, this.#baseIndex);
      }
      left -= page.size;
    }
    return this.#baseIndex;
  }

  /** Drops all entries after `index`. */
  truncateAfter(index: number): void {
    assert(index >= this.#baseIndex, `cannot cut at ${index}: the log begins behind ${this.#baseIndex}`);
    if (index >= this.#lastIndex) return;
    while ((this.#pages.at(-1)?.first ?? 0) > index) this.#pages.pop();
    this.#pages.at(-1)?.truncateAfter(index);
    this.#lastIndex = index;
    this.#cachedPage = null;
  }

  /** Drops the entries up to `index`, which a snapshot covers. */
  compactTo(index: number): void {
    if (index <= this.#baseIndex) return;
    this.#baseTerm = this.termAt(index);
    this.#baseIndex = index;
    let count = 0;
    while (count < this.#pages.length && this.#pages[count]!.last <= index) count++;
    this.#pages.splice(0, count);
    this.#cachedPage = null;
  }

  /** Discards the whole log and restarts it after an installed snapshot. */
  reset(baseIndex: number, baseTerm: number): void {
    this.#pages = [];
    this.#baseIndex = baseIndex;
    this.#baseTerm = baseTerm;
    this.#lastIndex = baseIndex;
    this.#cachedPage = null;
  }

  /**
   * The highest index up to `index` whose term is at most `term`, or `baseIndex`. Leader and follower both
   * use it for fast backtracking: entries with a higher term cannot match, so each rejection skips a whole
   * term instead of one entry (paper, end of section 5.3).
   */
  lastIndexWithin(index: number, term: number): number {
    let low = this.#baseIndex;
    let high = Math.min(index, this.lastIndex);
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (this.termAt(middle) <= term) low = middle;
      else high = middle - 1;
    }
    assert(low === this.#baseIndex || this.termAt(low) <= term, 'the hint has a later term');
    assert(
      low >= Math.min(index, this.#lastIndex) || this.termAt(low + 1) > term,
      'the hint goes back too far',
    );
    return low;
  }
}
