/** One key in the search across keys: its calls, its current state, and the writes that are worth trying. */
import type { OpKind } from '../../lib/models/model.ts';
import { type Call, isMandatory } from '../calls.ts';
import { DEAD, type Quotient } from '../quotient.ts';
import { ILLEGAL, type Semantics } from '../semantics.ts';
import { firstInvokedAfter } from '../window.ts';
import type { Projection } from './projection.ts';

/** `starvedReader` examines this many future readers. Fewer only prune less. */
const LOOKAHEAD = 8;
/** The search for a reader's latest source assumes that it has found one after this many writes. */
const SOURCES_MAX = 64;

/** A call, as one key sees it. `cls` is its class in the semantics of that key. */
export interface Access extends Call {
  readonly cell: Cell;
  /** The call's position in the searched calls. */
  readonly position: number;
  readonly kind: OpKind;
  /** No write that is invoked after this history index can supply the value that the call needs. */
  lastSource: number;
  group: Group | undefined;
}

/** Equivalent indeterminate writes. They never expire, so they can be used in invocation order. */
export interface Group {
  readonly members: Access[];
  used: number;
}

/** Immutable, so that the undo log and the recorded failures can share it. */
export interface CellState {
  readonly value: number;
  /** Pending calls that are not yet linearized, by deadline. Indeterminate calls are in groups instead. */
  readonly waiting: readonly Access[];
  /** Waiting blind writes that need no further effect: they can go just before an overwrite in the past. */
  readonly hidden: readonly Access[];
  /** While the search is at this history index, the value must be observed before it is overwritten. */
  readonly unseenAt: number;
}

export const SEEN = -1;

export class Cell {
  readonly key: number;
  readonly semantics: Semantics;
  /** In invocation order. */
  readonly accesses: Access[] = [];
  readonly groups: Group[] = [];
  state: CellState;
  /** The mandatory calls that need one value, in invocation order. */
  readonly #readers: Access[] = [];
  /** By value, the last return of a call that needs or denies it. */
  readonly #lastMention = new Map<number, number>();
  #hasDenials = false;
  /** Set if the key has appends. */
  #growth: Quotient | undefined;

  constructor(key: number, semantics: Semantics, value: number = semantics.init) {
    this.key = key;
    this.semantics = semantics;
    this.state = { value, waiting: [], hidden: [], unseenAt: SEEN };
  }

  /** Builds the indexes, once `accesses` is complete. */
  prepare(projection: Projection): void {
    const { semantics, accesses } = this;
    const setters: Access[] = [];
    for (const access of accesses) {
      const needs = semantics.needsOf(access.cls);
      const denies = semantics.deniesOf(access.cls);
      this.#mention(needs, access);
      this.#mention(denies, access);
      this.#hasDenials ||= denies !== ILLEGAL;
      if (needs !== ILLEGAL && isMandatory(access)) this.#readers.push(access);
      if (semantics.setsOf(access.cls) !== ILLEGAL) setters.push(access);
    }
    if (accesses.some(({ cls }) => !semantics.hasEffect(cls))) this.#growth = projection.growth(this.key);
    for (const reader of this.#readers) {
      let i = firstInvokedAfter(setters, reader.ret) - 1;
      const stop = Math.max(-1, i - SOURCES_MAX);
      while (i > stop && !this.#canSupply(setters[i]!, reader)) i--;
      reader.lastSource = i < 0 ? -1 : setters[i]!.call;
    }
    this.#groupIndeterminate();
  }

  #mention(value: number, { ret }: Access): void {
    if (value !== ILLEGAL && ret > (this.#lastMention.get(value) ?? -1)) this.#lastMention.set(value, ret);
  }

  #groupIndeterminate(): void {
    const { semantics } = this;
    const byEffect = new Map<string | number, Group>();
    for (const access of this.accesses) {
      if (isMandatory(access)) continue;
      const { cls, call } = access;
      const sets = this.#canonical(semantics.setsOf(cls), call);
      if (this.#isUseless(sets)) continue;
      const effect = semantics.hasEffect(cls) ? `${semantics.needsOf(cls)} ${sets}` : cls;
      access.group = byEffect.get(effect) ?? { members: [], used: 0 };
      byEffect.set(effect, access.group);
      if (access.group.members.push(access) === 1) this.groups.push(access.group);
    }
  }

  /** No remaining call can distinguish the values that none of them mentions, so these are all `DEAD`. */
  #canonical(value: number, now: number): number {
    return this.#growth !== undefined || (this.#lastMention.get(value) ?? -1) >= now ? value : DEAD;
  }

  /** True if only blind writes can follow the value, so that any other value is at least as good. */
  #isUseless(value: number): boolean {
    return value === DEAD && !this.#hasDenials;
  }

  /** The value after the call, or `ILLEGAL`. */
  valueAfter({ cls }: Access, value = this.state.value): number {
    return this.#growth ? this.#growth.step(value, cls) : this.semantics.step(value, cls);
  }

  /** Whether the reader can follow the value, directly or after appends. */
  #canLeadTo(value: number, reader: Access): boolean {
    const { semantics } = this;
    const needs = semantics.needsOf(reader.cls);
    if (value === needs) return true;
    if (this.#growth === undefined || value < 0) return false;
    const { model } = semantics;
    return model.growthText!(semantics.valueOf(needs)).startsWith(
      model.growthText!(semantics.valueOf(value)),
    );
  }

  #canSupply(write: Access, reader: Access): boolean {
    return this.#canLeadTo(this.semantics.setsOf(write.cls), reader);
  }

  /**
   * A call that can no longer be linearized: neither the current value nor any write that can still precede
   * the call leads to the value that it needs. Adds the groups that would have helped to `exhausted`.
   */
  starvedReader(now: number, exhausted: Group[]): Access | undefined {
    for (const access of this.state.waiting) if (this.#isStarved(access, now, exhausted)) return access;
    const readers = this.#readers;
    const first = firstInvokedAfter(readers, now);
    for (let i = first; i < readers.length && i < first + LOOKAHEAD; i++)
      if (this.#isStarved(readers[i]!, now, exhausted)) return readers[i];
    return undefined;
  }

  #isStarved(reader: Access, now: number, exhausted: Group[]): boolean {
    if (reader.lastSource > now || this.#canLeadTo(this.state.value, reader)) return false;
    for (const write of this.state.waiting) if (this.#canSupply(write, reader)) return false;
    return !this.groups.some(
      (group) => this.#canSupply(group.members[0]!, reader) && unusedMember(group, now, exhausted),
    );
  }

  /**
   * The writes that can be this key's next one before the return at `now`. A write that may wait is listed
   * only if a pending call can observe it. Otherwise it is either overwritten before `now`, which `hidden`
   * covers, or it is the key's last call before `now`, and can as well come just after it.
   */
  candidates(now: number, exhausted: Group[]): Access[] {
    const { waiting, hidden } = this.state;
    const writes: Access[] = [];
    for (const write of waiting) {
      if (write.kind === 'pure' || this.valueAfter(write) === ILLEGAL) continue;
      const isHidden = hidden.includes(write);
      // Equivalent writes can swap places, so the one that returns first goes first.
      if (writes.some((other) => other.cls === write.cls && hidden.includes(other) === isHidden)) continue;
      if (write.ret === now || write.kind === 'strict' || this.#isWanted(write, now, isHidden))
        writes.push(write);
    }
    for (const group of this.groups) {
      const write = this.#isWanted(group.members[0]!, now, true) && unusedMember(group, now, exhausted);
      if (write) writes.push(write);
    }
    return writes;
  }

  #isWanted(write: Access, now: number, isOptional: boolean): boolean {
    const { value, waiting, hidden } = this.state;
    const next = write.call < now ? this.valueAfter(write) : ILLEGAL;
    if (next === ILLEGAL || (isOptional && this.#isUseless(next))) return false;
    // An optional write that changes nothing can only serve to hide another write.
    if (isOptional && next === value && waiting.every((w) => w.kind !== 'blind' || hidden.includes(w)))
      return false;
    const observes = (other: Access) =>
      other.call < now && !this.semantics.overwrites(other.cls) && this.valueAfter(other, next) !== ILLEGAL;
    return waiting.some(observes) || this.groups.some(({ members }) => observes(members[0]!));
  }

  /** True if every way to continue from the current state is also open to `other`, at the same index. */
  isDominatedBy(other: CellState, now: number): boolean {
    const own = this.state;
    if (own === other) return true;
    if (own.value !== other.value) {
      const value = this.#canonical(own.value, now);
      if (!this.#isUseless(value) && value !== this.#canonical(other.value, now)) return false;
    }
    const isUnseen = other.unseenAt === now;
    if (isUnseen && own.unseenAt !== now) return false;
    for (const access of other.waiting) {
      const isRequired = own.waiting.includes(access) && !own.hidden.includes(access);
      if (!isRequired && !other.hidden.includes(access)) return false;
    }
    // A further waiting read is only a burden, unless it can be the observer of an unseen value.
    return own.waiting.every((each) => (each.kind === 'pure' && !isUnseen) || other.waiting.includes(each));
  }
}

/** The group's next write, if it was invoked before `now`. Records a group whose writes are used up. */
function unusedMember(group: Group, now: number, exhausted: Group[]): Access | undefined {
  const member = group.members[group.used];
  if (member !== undefined && member.call < now) return member;
  if (group.used > 0 && !exhausted.includes(group)) exhausted.push(group);
  return undefined;
}
