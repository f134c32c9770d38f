/**
 * Checks whether the replicas converge. Only *final* reads count: those invoked after the last update
 * completed and the last fault was healed. The last final reads of all replicas (or of all processes, if
 * replicas are not reported) must agree. Convergence time is measured from the end of the last update or
 * fault. Disagreement alone proves nothing, because the replicas may need more time; the type-specific checks
 * decide that.
 */
import { type Key, NONE } from '../../src/index.ts';
import { keyPrefix } from '../lib/describe-op.ts';
import { someValues, without } from '../lib/difference.ts';
import { formatValue } from '../lib/findings.ts';
import { abridged, listed, msOf } from '../lib/wording.ts';
import { replicaText } from './explainer.ts';
import type { Read } from './operations.ts';

export interface AgreementContext {
  readonly key: Key | undefined;
  readonly healedNs: number;
  /** Canonical string: equal for equal values. */
  readonly textOf: (value: unknown) => string;
}

/** Replicas, or processes, whose last final reads agree. */
export interface AgreementClass {
  readonly value: unknown;
  readonly readers: readonly (string | number)[];
}

export interface Agreement {
  readonly classes: readonly AgreementClass[];
  /** Time from the last update or fault to the completion of the last final read that differed. */
  readonly tookMs: number | undefined;
}

export class Convergence {
  readonly #context: AgreementContext;
  #lastUpdateNs = Number.NEGATIVE_INFINITY;
  /** Index of the last update event, invocation or completion. */
  #lastUpdateAt = NONE;
  #reads: Read[] = [];

  constructor(context: AgreementContext) {
    this.#context = context;
  }

  updated(index: number, timeNs: number): void {
    this.#lastUpdateAt = index;
    this.#lastUpdateNs = timeNs;
    this.#reads = [];
  }

  read(read: Read): void {
    if (read.begin > this.#lastUpdateAt) this.#reads.push(read);
  }

  /** Returns a message if convergence cannot be determined. `replicas` are all that ever responded. */
  agreement(replicas: ReadonlySet<string | number>): Agreement | string {
    const { key, healedNs, textOf } = this.#context;
    const finals = this.#reads.filter(({ beginNs }) => beginNs >= healedNs);
    if (finals.length === 0) return `${keyPrefix(key)}no read began after the last update and the last fault`;
    const last = new Map<string | number, Read>();
    for (const read of finals) {
      const reader = read.replica ?? `process ${read.process}`;
      const before = last.get(reader);
      if (before === undefined || read.begin > before.begin) last.set(reader, read);
    }
    const silent = [...replicas].filter((replica) => !last.has(replica));
    if (silent.length > 0 && finals.some(({ replica }) => replica !== undefined)) {
      const who = silent.length === 1 ? 'replica' : 'replicas';
      return `${keyPrefix(key)}${who} ${listed(silent.map(formatValue))} has no final read`;
    }
    const classes = classesOf(last, textOf);
    return { classes, tookMs: classes.length === 1 ? this.#tookMs(finals, classes[0]!.value) : undefined };
  }

  #tookMs(finals: readonly Read[], value: unknown): number {
    const { healedNs, textOf } = this.#context;
    const sinceNs = Math.max(0, healedNs, this.#lastUpdateNs);
    const text = textOf(value);
    const others = finals.filter((read) => textOf(read.value) !== text);
    return msOf(others.reduce((latest, { endNs }) => Math.max(latest, endNs - sinceNs), 0));
  }
}

function classesOf(
  last: ReadonlyMap<string | number, Read>,
  textOf: (value: unknown) => string,
): AgreementClass[] {
  const classes = new Map<string, { value: unknown; readers: (string | number)[] }>();
  for (const [reader, { value }] of last) {
    const text = textOf(value);
    const known = classes.get(text);
    if (known === undefined) classes.set(text, { value, readers: [reader] });
    else known.readers.push(reader);
  }
  return [...classes.values()];
}

/** Compares the first two classes: `n1 and n3 returned 89 and 113, but n2 did not`. */
export function describeClasses(classes: readonly AgreementClass[]): string {
  const [a, b] = classes as readonly [AgreementClass, AgreementClass];
  const names = ({ readers }: AgreementClass) => abridged(readers.map(replicaText));
  const surplus = (own: AgreementClass, other: AgreementClass) => {
    const extra =
      Array.isArray(own.value) && Array.isArray(other.value) ? without(own.value, other.value) : [];
    return extra.length > 0 && `${names(own)} returned ${someValues(extra)}, but ${names(other)} did not`;
  };
  return (
    surplus(a, b) ||
    surplus(b, a) ||
    `${names(a)} returned ${formatValue(a.value)}, but ${names(b)} returned ${formatValue(b.value)}`
  );
}
