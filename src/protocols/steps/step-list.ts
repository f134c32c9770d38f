/**
 * Lists the distinct steps of a run, and observes which of them recur. A decoder cannot tell a value from a
 * name in every request, so a service may produce new steps for ever:
 *
 *   POST /users/ann-lee/orders   COMMIT   POST /users/bo-chen/orders   COMMIT   …
 *
 * A fault that waits for the request of ann-lee waits in vain, so that step is *transient*, and `COMMIT` is
 * not. Because many names differ in the same word, the list also gets the *pattern*
 * `POST /users/{name}/orders`, and shows that in place of those of its steps that are transient.
 *
 * Time is counted in requests, so the list does not depend on a clock or on the rate.
 */
import type { ProtocolStep } from '../../core/faults/protocol-step.ts';
import { matchesPattern, patternOf } from './step-pattern.ts';

/** When the list is full, a new step replaces a transient one. */
const STEPS_MAX = 200;
/** A step recurs if it has outlasted this many requests, or a share of all if the run has had few. */
const LIFE = { requestsMin: 200, ratioOfRun: 1 / 4 } as const;
/** It stops recurring once it has been absent for this multiple of its life. */
const ABSENCE_FACTOR = 2;
/** A few tables or paths differ in one word too, and need no pattern. */
const PATTERN_NAMES_MIN = 8;

interface Entry {
  step: ProtocolStep;
  /** The numbers of its first and its latest request. */
  readonly first: number;
  latest: number;
}

interface PatternEntry extends Entry {
  nameCount: number;
}

interface NameEntry extends Entry {
  pattern: PatternEntry | undefined;
}

export class StepList {
  readonly #names = new Map<string, NameEntry>();
  #patterns: PatternEntry[] = [];
  #requestCount = 0;

  /** In the order in which they first occurred, with the patterns last. */
  get steps(): readonly ProtocolStep[] {
    const patterns = this.#patterns.filter((each) => this.#isShown(each));
    const steps = [...this.#names.values()].flatMap((entry): ProtocolStep | [] => {
      const { step, pattern } = entry;
      if (pattern !== undefined && patterns.includes(pattern))
        return this.#recurs(entry) ? { ...step, pattern: pattern.step.name } : [];
      return this.#recurs(entry) ? step : { ...step, isTransient: true };
    });
    return [...steps, ...patterns.map(({ step }) => step)];
  }

  clear(): void {
    this.#names.clear();
    this.#patterns = [];
    this.#requestCount = 0;
  }

  /** Takes each request. */
  add(step: ProtocolStep, formerName?: string): void {
    this.#requestCount++;
    const key = `${step.node} ${step.isFromClient} ${step.name}`;
    const entry = this.#names.get(key) ?? this.#addName(key, step);
    if (entry === undefined) return;
    entry.latest = this.#requestCount;
    if (entry.pattern !== undefined) entry.pattern.latest = this.#requestCount;
    if (formerName === undefined) return;
    const { formerNames = new Set<string>() } = entry.step;
    if (formerNames.size < STEPS_MAX && !formerNames.has(formerName))
      entry.step = { ...entry.step, formerNames: new Set(formerNames).add(formerName) };
  }

  #recurs({ first, latest }: Entry): boolean {
    const life = latest - first;
    const lifeMin = Math.min(LIFE.requestsMin, LIFE.ratioOfRun * this.#requestCount);
    return life >= lifeMin && this.#requestCount - latest <= ABSENCE_FACTOR * life;
  }

  #isShown(pattern: PatternEntry): boolean {
    return pattern.nameCount >= PATTERN_NAMES_MIN && this.#recurs(pattern);
  }

  /** Undefined if the list is full of steps that recur. */
  #addName(key: string, step: ProtocolStep): NameEntry | undefined {
    const pattern = this.#patternFor(step);
    if (this.#names.size >= STEPS_MAX && !this.#evict()) return undefined;
    const entry = { step, first: this.#requestCount, latest: this.#requestCount, pattern };
    this.#names.set(key, entry);
    return entry;
  }

  /** A rare step needs its entry until it occurs again, so the steps that a pattern stands for go first. */
  #evict(): boolean {
    const transient = [...this.#names].filter(([, entry]) => !this.#recurs(entry));
    const [key] =
      transient.find(([, { pattern }]) => pattern && this.#isShown(pattern)) ?? transient[0] ?? [];
    return key !== undefined && this.#names.delete(key);
  }

  /** Counts a new name for the pattern that it fits, or that it forms with an earlier name. */
  #patternFor(step: ProtocolStep): PatternEntry | undefined {
    const isAlike = ({ step: other }: Entry): boolean =>
      other.node === step.node &&
      other.isFromClient === step.isFromClient &&
      other.protocol === step.protocol;
    const fitting = this.#patterns.filter(
      (each) => isAlike(each) && matchesPattern(each.step.name, step.name),
    );
    for (const each of fitting) {
      each.nameCount++;
      each.latest = this.#requestCount;
    }
    if (fitting.length > 0) return fitting.reduce((a, b) => (b.nameCount > a.nameCount ? b : a));
    for (const earlier of [...this.#names.values()].reverse()) {
      const name = isAlike(earlier) ? patternOf(earlier.step.name, step.name) : undefined;
      if (name === undefined) continue;
      const pattern = {
        step: { ...step, name },
        first: earlier.first,
        latest: this.#requestCount,
        nameCount: 2,
      };
      if (this.#patterns.length >= STEPS_MAX)
        this.#patterns = this.#patterns.filter((each) => this.#isShown(each));
      if (this.#patterns.length < STEPS_MAX) this.#patterns.push(pattern);
      earlier.pattern ??= pattern;
      return pattern;
    }
    return undefined;
  }
}
