/**
 * Facts about a whole file that decide how its first records are read, such as that a column holds only
 * outcomes. Files are streamed, so a pass that learns one is followed by another.
 */
type Lesson =
  | 'sort-by-time'
  | 'times-are-far-apart'
  | 'floats-are-text'
  | 'words-are-text'
  | 'quotes-are-text'
  | 'outcome-field'
  | 'cas-flag'
  | 'cas-returns-values'
  | 'add-returns-numbers'
  | 'returns-totals'
  | 'text-results'
  | 'sometimes-null'
  | 'written-word';

export class Lessons {
  readonly #known = new Set<string>();
  readonly #learned = new Set<string>();

  /** Whether an earlier pass has learned this. */
  has(lesson: Lesson, subject = ''): boolean {
    return this.#known.size > 0 && this.#known.has(`${lesson} ${subject}`);
  }

  learn(lesson: Lesson, subject = ''): void {
    if (!this.has(lesson, subject)) this.#learned.add(`${lesson} ${subject}`);
  }

  /** Ends a pass. True if it has learned something, so that its result is void. */
  endPass(): boolean {
    const hasLearned = this.#learned.size > 0;
    for (const each of this.#learned) this.#known.add(each);
    this.#learned.clear();
    return hasLearned;
  }
}
