/**
 * Checks sets. A read of an OR-Set contains an element iff the replica has an add of it that none of the
 * replica's removes observed (add-wins; Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of
 * convergent and commutative replicated data types", 2011, 3.3.5). A G-Set is the case without removes. A
 * replica's state is unknown but bounded:
 *
 * - An element must be present if the read must have seen an add that no remove can have observed, because
 *   all removes completed before the add was invoked.
 * - It must be absent if the read must have seen a remove that must have observed all its adds. A remove
 *   has also observed an element's only add if its replica had returned the element before.
 * - If one read contained it after all its updates had settled, every other such read must contain it.
 */
import { NONE } from '../../src/index.ts';
import { canonicalText } from '../lib/canonical.ts';
import { Facts } from '../lib/facts.ts';
import { formatValue } from '../lib/findings.ts';
import { type Cover, type Element, Elements, type Reason, reasonFor } from './elements.ts';
import { explainAbsent, explainDisagreement, explainResurrected, explainUnwritten } from './explain-set.ts';
import type { ObjectChecker, ObjectContext } from './object-checker.ts';
import type { FailedUpdate, Read, Update } from './operations.ts';

type Fact =
  | { readonly element: Element; readonly update: Update; readonly cover?: Cover }
  | { readonly element: Element; readonly read: Read };

interface Missing {
  readonly element: Element;
  readonly reason: Reason;
}

/** Expectations computed at a read's invocation and checked at its completion. */
interface OpenRead {
  readonly elements: readonly Element[];
  /** Number of settled facts, or `NONE`. */
  readonly settled: number;
  readonly missing: readonly Missing[];
  readonly covered: readonly { readonly element: Element; readonly cover: Cover }[];
}

export class SetChecker implements ObjectChecker {
  readonly #context: ObjectContext;
  readonly #elements = new Elements();
  readonly #facts: Facts<Fact>;
  readonly #open = new Map<Read, OpenRead>();
  /** What each in-flight remove had observed. */
  readonly #covers = new Map<Update, Cover>();
  /** The completed read with the most settled facts. */
  #latest: { readonly read: Read; readonly settled: number } | undefined;
  #marks = 0;
  /** The element of each acknowledged add. */
  readonly #added: Element[] = [];

  constructor(context: ObjectContext) {
    this.#context = context;
    this.#facts = new Facts(context.settling);
  }

  beginUpdate(update: Update): undefined {
    const element = this.#elements.of(update.value);
    if (update.f === 'add') {
      element.firstAdd ??= update;
      element.adds++;
    } else {
      this.#settle(update);
      const cover = update.isOk ? coverOf(element, update) : undefined;
      if (cover !== undefined) this.#covers.set(update, cover);
      element.firstRemoval ??= update;
      element.removedUntil = Math.max(element.removedUntil, update.end);
    }
    element.updates++;
    element.observedBy = undefined;
    this.#elements.shown.delete(element);
  }

  endUpdate(update: Update): void {
    const element = this.#elements.of(update.value);
    const { replica } = update;
    const cover = this.#covers.get(update);
    this.#covers.delete(update);
    this.#facts.add(update.endNs, { element, update, ...(cover && { cover }) });
    if (update.f === 'add') this.#added.push(element);
    if (replica === undefined) return;
    if (cover?.adds === element.adds) element.ownCover.set(replica, cover);
    if (update.f !== 'add') return;
    element.ownAdds.set(replica, (element.ownAdds.get(replica) ?? 0) + 1);
    element.ownAdd.set(replica, later(update, element.ownAdd.get(replica)));
    this.#elements.own(replica).add(element);
  }

  failedUpdate(update: FailedUpdate): void {
    if (update.f === 'add') this.#elements.of(update.value).failedAdd ??= update;
  }

  beginRead(read: Read): string | undefined {
    if (!Array.isArray(read.value))
      return `returned ${formatValue(read.value)}, which is not a list of elements`;
    const settled = this.#settle(read);
    const mark = ++this.#marks;
    const elements = read.value.map((value) => this.#elements.of(value));
    for (const element of elements) element.mark = mark;
    const missing = this.#missing(read, settled, mark);
    this.#open.set(read, { elements, settled, missing, covered: coveredOf(elements, read, settled) });
    return undefined;
  }

  endRead(read: Read): void {
    const open = this.#open.get(read)!;
    this.#open.delete(read);
    for (const each of open.missing) this.#checkMissing(read, each);
    for (const { element, cover } of open.covered) {
      if (element.adds !== cover.adds) continue;
      const wrong = { read, element, cover };
      this.#context.findings.add('resurrected', () => explainResurrected(this.#context, wrong));
    }
    for (const element of open.elements) this.#observation(read, element);
    if (open.settled !== NONE) this.#compare(read, open);
  }

  textOf(value: unknown): string {
    return [...new Set((value as unknown[]).map(canonicalText))].sort().join();
  }

  /** Counts the adds of elements that no read showed, and that an indeterminate remove may have removed. */
  excusedUpdates(): number {
    return this.#added.filter(({ isSeen, removedUntil }) => !isSeen && removedUntil === Infinity).length;
  }

  #settle({ beginNs }: Read | Update): number {
    return this.#facts.settle(beginNs, (fact, number) => {
      const { element } = fact;
      if ('read' in fact) {
        element.settledObservation = fact.read;
        this.#elements.settled.add(element);
        return;
      }
      element.settledUpdates++;
      element.settledAt = number;
      if (fact.update.f === 'add') this.#settleAdd(element, fact.update);
      else if (fact.cover?.adds === element.adds) element.settledCover = fact.cover;
    });
  }

  #settleAdd(element: Element, add: Update): void {
    const { replica } = add;
    element.settledAdds++;
    if (replica !== undefined) {
      element.ownSettledAdds.set(replica, (element.ownSettledAdds.get(replica) ?? 0) + 1);
    }
    element.settledAdd = later(add, element.settledAdd);
    this.#elements.settled.add(element);
  }

  #missing(read: Read, settled: number, mark: number): Missing[] {
    const viewpoint = { replica: read.replica, isLate: settled !== NONE };
    const missing: Missing[] = [];
    const lists = [
      ...(read.replica === undefined ? [] : [this.#elements.own(read.replica)]),
      ...(viewpoint.isLate ? [this.#elements.settled] : []),
    ];
    for (const list of lists) {
      for (const element of list) {
        if (element.mark === mark) continue;
        const reason = reasonFor(element, viewpoint);
        // Removes only accumulate, so an uncertain element stays uncertain until it is added again.
        if (reason === undefined) list.delete(element);
        else missing.push({ element, reason });
        element.mark = mark;
      }
    }
    return missing;
  }

  #checkMissing(read: Read, { element, reason }: Missing): void {
    if (reason.addedAt <= element.removedUntil) return;
    const { known, type } = reason;
    this.#context.findings.add(type, () => explainAbsent(this.#context, { read, element, known }));
    // Report once per reason; otherwise a set that loses many elements would be rescanned repeatedly.
    const { replica } = read;
    if (reasonFor(element, { replica, isLate: true })?.known !== known) return;
    if (known === element.settledAdd || known === element.settledObservation)
      this.#elements.settled.delete(element);
    if (replica !== undefined && replica === known.replica) this.#elements.own(replica).delete(element);
  }

  /** Records that a read contained the element. */
  #observation(read: Read, element: Element): void {
    if (element.adds === 0) {
      this.#context.findings.add('unwritten-value', () => explainUnwritten(this.#context, read, element));
      return;
    }
    const { replica } = read;
    if (replica !== undefined && !element.ownObservation.has(replica)) {
      element.ownObservation.set(replica, read);
      this.#elements.own(replica).add(element);
    }
    if (element.isSeen) return;
    element.isSeen = true;
    this.#facts.add(read.endNs, { element, read });
  }

  /** Compares the read with the other reads invoked after all updates of an element had settled. */
  #compare(read: Read, { elements, settled }: OpenRead): void {
    const mark = ++this.#marks;
    for (const element of elements) {
      element.mark = mark;
      if (!isStill(element, settled) || element.observedBy !== undefined) continue;
      element.observedBy = read;
      this.#elements.shown.add(element);
      const before = this.#latest;
      if (before !== undefined && before.settled >= element.settledAt)
        this.#disagree(element, { showing: read, lacking: before.read });
    }
    for (const element of this.#elements.shown) {
      if (element.mark === mark || !isStill(element, settled)) continue;
      this.#disagree(element, { showing: element.observedBy!, lacking: read });
      this.#elements.shown.delete(element);
    }
    if (this.#latest === undefined || settled >= this.#latest.settled) this.#latest = { read, settled };
  }

  #disagree(element: Element, reads: { readonly showing: Read; readonly lacking: Read }): void {
    const wrong = { element, ...reads };
    this.#context.findings.add('divergent', () => explainDisagreement(this.#context, wrong));
  }
}

/** Undefined if the remove may have missed an add of the element. */
function coverOf(element: Element, removal: Update): Cover | undefined {
  const { adds, ownObservation } = element;
  if (sawAll(element, removal)) return { removal, adds };
  const shownBy =
    adds === 1 && removal.replica !== undefined ? ownObservation.get(removal.replica) : undefined;
  return shownBy && { removal, adds, shownBy };
}

/** True if the remove must have observed every add of the element that may have taken effect. */
function sawAll(element: Element, { replica }: Update): boolean {
  if (element.adds === 0) return false;
  const own = replica === undefined ? 0 : (element.ownAdds.get(replica) ?? 0);
  const both = replica === undefined ? 0 : (element.ownSettledAdds.get(replica) ?? 0);
  return element.settledAdds + own - both === element.adds;
}

/** The read's elements for which it must have seen a remove that observed all adds. */
function coveredOf(elements: readonly Element[], { replica }: Read, settled: number): OpenRead['covered'] {
  const covered: { element: Element; cover: Cover }[] = [];
  for (const element of elements) {
    if (element.firstRemoval === undefined) continue;
    const own = replica === undefined ? undefined : element.ownCover.get(replica);
    const covers = [own, settled === NONE ? undefined : element.settledCover];
    const cover = covers.find((each) => each?.adds === element.adds);
    if (cover !== undefined) covered.push({ element, cover });
  }
  return covered;
}

/** True if all its updates had settled at the read's invocation. If none is a remove, absence means loss. */
function isStill(element: Element, settled: number): boolean {
  return (
    element.firstRemoval !== undefined &&
    element.updates === element.settledUpdates &&
    element.settledAt <= settled
  );
}

function later(a: Update, b: Update | undefined): Update {
  return b === undefined || a.begin > b.begin ? a : b;
}
