/** Reference implementation for sets. */
import { type DefinedOp, Definition } from './definition.ts';

export class SetDefinition extends Definition {
  check(read: DefinedOp): void {
    const observed = read.value as unknown[];
    const elements = new Set([...this.may(read).map(({ value }) => value), ...observed]);
    for (const element of elements) {
      if (observed.includes(element)) this.#checkPresent(read, element);
      else this.#checkAbsent(read, element);
    }
  }

  #of(read: DefinedOp, f: string, element: unknown): DefinedOp[] {
    return this.may(read).filter((update) => update.f === f && update.value === element);
  }

  #checkPresent(read: DefinedOp, element: unknown): void {
    const adds = this.#of(read, 'add', element);
    if (adds.length === 0) this.types.add('unwritten-value');
    const wasShown = (removal: DefinedOp) =>
      adds.length === 1 &&
      this.reads.some(
        (other) =>
          this.own(other, removal) &&
          adds[0]!.begin < other.end &&
          (other.value as unknown[]).includes(element),
      );
    const isRemoved = this.#of(read, 'remove', element).some(
      (removal) =>
        this.must(removal, read) && (wasShown(removal) || adds.every((add) => this.must(add, removal))),
    );
    if (adds.length > 0 && isRemoved) this.types.add('resurrected');
  }

  #checkAbsent(read: DefinedOp, element: unknown): void {
    const adds = this.#of(read, 'add', element);
    const removals = this.#of(read, 'remove', element);
    const isSafe = ({ begin }: DefinedOp) => removals.every(({ end }) => end < begin);
    if (adds.some((add) => this.must(add, read) && isSafe(add))) this.types.add('lost-update');
    else if (adds.length > 0 && adds.every(isSafe)) {
      const showing = this.reads.filter(
        (other) => (other.value as unknown[]).includes(element) && this.#of(other, 'add', element).length > 0,
      );
      this.addEarlier(showing, read);
    }
  }

  checkPair(one: DefinedOp, other: DefinedOp): void {
    for (const element of new Set(this.updates.map(({ value }) => value))) {
      if ((one.value as unknown[]).includes(element) === (other.value as unknown[]).includes(element))
        continue;
      const end = Math.max(one.end, other.end);
      const all = this.updates.filter(({ begin, value }) => begin < end && value === element);
      const isSettled = all.every((update) => this.settled(update, one) && this.settled(update, other));
      const isLate = this.isLate(one) && this.isLate(other);
      if (isLate && isSettled && all.some(({ f }) => f === 'remove')) this.types.add('divergent');
    }
  }
}
