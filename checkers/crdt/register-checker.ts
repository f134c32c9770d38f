/**
 * Checks registers. A read returns the replica's latest writes: the one with the highest timestamp for a
 * last-writer-wins register, or all that no other write observed for a multi-value register. Either way they
 * are maximal in some order that all replicas share. So if a read must have seen a write but omits its value,
 * that value is dominated by one that it returns, and a replica that has the dominating value never returns
 * the other again.
 *
 * For a multi-value register, a write also dominates everything its replica had at the time. Values written
 * twice prove nothing, because the source write of a read is ambiguous.
 */
import { NONE } from '../../src/index.ts';
import { canonicalText } from '../lib/canonical.ts';
import { formatValue } from '../lib/findings.ts';
import {
  explainBack,
  explainContradiction,
  explainEmpty,
  explainLast,
  explainOverwritten,
  explainUnwrittenValue,
} from './explain-register.ts';
import type { ObjectChecker, ObjectContext } from './object-checker.ts';
import { type FailedUpdate, isUpdate, type Read, type Update } from './operations.ts';
import { RegisterAgreement } from './register-agreement.ts';
import { RegisterKnowledge, type Replaced } from './register-knowledge.ts';
import {
  type Known,
  type RegisterReplica,
  type RegisterValue,
  RegisterValues,
  type Replacement,
} from './register-values.ts';

/** A value that must no longer be returned. */
interface Suspect {
  readonly value: RegisterValue;
  readonly type: 'resurrected' | 'non-monotonic-read' | 'divergent';
  /** A write that observed the value's write, or the read that showed the value to be replaced. */
  readonly by: Update | Replacement;
}

interface OpenRead {
  readonly values: readonly RegisterValue[];
  /** Number of settled facts, or `NONE`. */
  readonly settled: number;
  readonly suspects: readonly Suspect[];
  /**
   * Values that the read must have seen but omits: those known to its own replica, and those known to all.
   */
  readonly replaced: Replaced;
  readonly settledReplaced: Replaced;
  /** Why the read must not be empty. */
  readonly known: Known | undefined;
}

export class RegisterChecker implements ObjectChecker {
  readonly #context: ObjectContext;
  readonly #isMulti: boolean;
  readonly #values = new RegisterValues();
  readonly #knowledge: RegisterKnowledge;
  readonly #agreement = new RegisterAgreement();
  readonly #lastWrites = new LastWrites();
  readonly #open = new Map<Read, OpenRead>();
  /** Number of values written twice. */
  ambiguous = 0;

  constructor(context: ObjectContext, isMulti: boolean) {
    this.#context = context;
    this.#isMulti = isMulti;
    this.#knowledge = new RegisterKnowledge(context.settling);
  }

  beginUpdate(update: Update): string | undefined {
    if (!this.#isMulti && update.value === null) return 'takes null, which is reserved for an empty register';
    const value = this.#values.of(update.value);
    value.write ??= update;
    if (++value.writes === 2) this.ambiguous++;
    this.#lastWrites.add(update);
    return undefined;
  }

  endUpdate(update: Update): void {
    this.#knowledge.written(this.#values.of(update.value), update);
  }

  failedUpdate(update: FailedUpdate): void {
    this.#values.of(update.value).failedWrite ??= update;
  }

  beginRead(read: Read): string | undefined {
    const list = this.#listOf(read.value);
    if (list === undefined) return `returned ${formatValue(read.value)}, which is not a list of values`;
    const settled = this.#knowledge.settle(read.beginNs);
    const values = list.map((value) => this.#values.of(value));
    const replica = this.#knowledge.replica(read);
    const isLate = settled !== NONE;
    const late = isLate ? this.#knowledge.settled : undefined;
    this.#open.set(read, {
      values,
      settled,
      suspects: values.flatMap((value) => this.#suspect(value, read, isLate) ?? []),
      replaced: this.#knowledge.lackedBy(values, replica),
      settledReplaced: this.#knowledge.lackedBy(values, late),
      known: knownWrite(replica) ?? knownWrite(late) ?? replica?.observation ?? late?.observation,
    });
    return undefined;
  }

  endRead(read: Read): void {
    const open = this.#open.get(read)!;
    this.#open.delete(read);
    const { findings } = this.#context;
    for (const suspect of open.suspects) {
      if (suspect.value.isPlain) findings.add(suspect.type, () => this.#explainSuspect(read, suspect));
    }
    if (open.values.length > 0) this.#checkValues(read, open);
    else if (open.known !== undefined) this.#checkEmpty(read, open.known);
    if (this.#isMulti) this.#checkLast(read, open);
  }

  textOf(value: unknown): string {
    return [...new Set((this.#listOf(value) ?? []).map(canonicalText))].sort().join();
  }

  #listOf(value: unknown): readonly unknown[] | undefined {
    if (this.#isMulti) return Array.isArray(value) ? value : undefined;
    return value === null || value === undefined ? [] : [value];
  }

  /** Why the value must not be returned, as known at the read's invocation. */
  #suspect(value: RegisterValue, read: Read, isLate: boolean): Suspect | undefined {
    const over = this.#isMulti ? this.#overwriter(value, read, isLate) : undefined;
    if (over !== undefined) return { value, type: 'resurrected', by: over };
    const { settledReplaced } = value;
    if (isLate && settledReplaced !== undefined) {
      const isOwn = read.replica !== undefined && settledReplaced.read.replica === read.replica;
      return { value, type: isOwn ? 'non-monotonic-read' : 'divergent', by: settledReplaced };
    }
    const own = read.replica === undefined ? undefined : value.replaced.get(read.replica);
    return own && { value, type: 'non-monotonic-read', by: own };
  }

  /** A write that the read must have seen and that must itself have seen the value's write. */
  #overwriter({ write }: RegisterValue, read: Read, isLate: boolean): Update | undefined {
    if (write?.replica === undefined || !write.isOk || write.end > read.begin) return undefined;
    const { lastWrite, settledLastWrite } = this.#knowledge.replica(write)!;
    const isOwn = write.replica === read.replica;
    return [isOwn ? lastWrite : undefined, isLate ? settledLastWrite : undefined].find(
      (last) => last !== undefined && last.begin > write.end,
    );
  }

  #checkValues(read: Read, open: OpenRead): void {
    // A value that was never written replaces nothing.
    if (open.values.every(({ writes }) => writes > 0)) this.#replace(read, open);
    for (const value of open.values) {
      if (value.writes === 0) {
        const explain = () => explainUnwrittenValue(this.#context, read, value);
        this.#context.findings.add('unwritten-value', explain);
      } else if (value.isPlain) this.#knowledge.seen(value, read);
    }
    if (open.settled !== NONE && open.values.every(({ isPlain }) => isPlain)) this.#compare(read, open);
  }

  #replace(read: Read, { values, replaced, settledReplaced }: OpenRead): void {
    for (const [value, known] of replaced) {
      if (value.isPlain) this.#knowledge.replaceOwn(value, { read, values, known });
    }
    for (const [value, known] of settledReplaced) {
      if (value.isPlain) this.#knowledge.replace(value, { read, values, known });
    }
  }

  /** Compares the read with the other reads invoked after convergence. */
  #compare(read: Read, { values, settled }: OpenRead): void {
    for (const before of this.#agreement.add({ read, values, settled })) {
      const explain = () =>
        explainContradiction(this.#context, [before.read, read], [...before.values, ...values]);
      this.#context.findings.add('divergent', explain);
    }
  }

  #checkEmpty(read: Read, known: Known): void {
    const isOwn = read.replica !== undefined && known.by.replica === read.replica;
    const type = isUpdate(known.by) ? 'lost-update' : isOwn ? 'non-monotonic-read' : 'divergent';
    this.#context.findings.add(type, () => explainEmpty(this.#context, read, known));
  }

  /**
   * A write invoked after all others completed dominates, or is concurrent with, those that its replica had.
   */
  #checkLast(read: Read, { values, settled }: OpenRead): void {
    const last = this.#lastWrites.alone();
    if (last === undefined || last.end > read.begin) return;
    const value = this.#values.of(last.value);
    const isOwn = read.replica !== undefined && read.replica === last.replica;
    const isSettled = value.settledAt <= settled;
    if (!value.isPlain || values.includes(value) || !(isOwn || isSettled) || values.length === 0) return;
    const known = isOwn ? last : value.settled!.by;
    this.#context.findings.add('lost-update', () => explainLast(this.#context, { read, last, known }));
  }

  #explainSuspect(read: Read, { value, by }: Suspect) {
    if ('read' in by) return explainBack(this.#context, { read, value, replaced: by });
    return explainOverwritten(this.#context, { read, value, by });
  }
}

function knownWrite(replica: RegisterReplica | undefined): Known | undefined {
  const write = replica?.lastWrite;
  return write && { write, by: write };
}

/**
 * Finds an uncontended last write: one invoked after every other write that may have taken effect had
 * completed.
 */
class LastWrites {
  /** The two writes that completed last, or may never complete. */
  #last: Update | undefined;
  #second: Update | undefined;

  add(write: Update): void {
    if (this.#last === undefined || write.end >= this.#last.end) {
      this.#second = this.#last;
      this.#last = write;
    } else if (this.#second === undefined || write.end > this.#second.end) this.#second = write;
  }

  /** The uncontended write, if it was acknowledged; otherwise undefined. */
  alone(): Update | undefined {
    if (!this.#last?.isOk) return undefined;
    return (this.#second?.end ?? -1) < this.#last.begin ? this.#last : undefined;
  }
}
