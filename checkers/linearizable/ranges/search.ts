/**
 * Just-in-time linearization, as in `engine.ts`, for keys that are joined only by reads. That engine treats
 * the map as one value, and so tries every interleaving of writes to different keys. This search keeps one
 * state per key (`cell.ts`), and uses the fact that calls without a common key commute:
 * - at a return, it tries only the writes of a stubborn set of keys (see `#candidates`);
 * - each failure names a set of keys that have no linearization even if all other keys are ignored. A write
 *   to another key is not to blame, so the search skips its alternatives (conflict-directed backjumping);
 * - a recorded failure rules out every configuration that is no better on those keys.
 *
 * A legal read is linearized at once, because it changes nothing and waiting cannot help.
 */
import { type Call, isMandatory, NEVER } from '../calls.ts';
import { eventsOf } from '../events.ts';
import type { Outcome } from '../search-result.ts';
import { ILLEGAL } from '../semantics.ts';
import { type Access, Cell, type CellState, type Group, SEEN } from './cell.ts';
import type { Projection } from './projection.ts';

/** A move costs several steps of the general search, whose budget this search shares. */
const MOVE_STEPS = 8;
/** The recorded failures are dropped when they hold this many states, which only causes re-exploration. */
const RECORDED_MAX = 1 << 20;

/** The returning write is hidden, and returns without a further effect. */
const PASS = 'pass';
type Move = Access | typeof PASS;

/** What a failure depends on. */
interface Conflict {
  readonly cells: Cell[];
  /** The groups that ran out. The failure holds however many writes the other groups have left. */
  readonly exhausted: Group[];
}

interface Failure extends Conflict {
  /** Parallel to `cells` and to `exhausted`. */
  readonly states: readonly CellState[];
  readonly used: readonly number[];
}

/** A choice point. Its conflict accumulates those of the moves that have failed. */
interface Frame extends Conflict {
  readonly at: number;
  readonly undoLength: number;
  readonly appliedLength: number;
  moves: Move[];
  /** The number of moves tried. */
  tried: number;
  /** False while `moves` has only the moves of the returning call, which usually suffice. */
  isListed: boolean;
}

export interface RangeInput {
  /** In invocation order. */
  readonly calls: readonly Call[];
  /** If given, all other keys are ignored. */
  readonly keys?: ReadonlySet<number>;
  /** The calls at which keys start, at most one per key (see `excerpt.ts`). */
  readonly barriers?: readonly Call[];
}

export class RangeSearch {
  steps = 0;
  /** After the outcome `illegal`, keys that have no linearization by themselves. */
  conflictKeys: readonly number[] = [];
  readonly #calls: Call[] = [];
  /** Parallel to `#calls`. */
  readonly #accesses: Access[][] = [];
  readonly #events: Int32Array;
  #at = 0;
  /** The history index of the return at `#at`. */
  #now = 0;
  #deepest = 0;
  readonly #frames: Frame[] = [];
  readonly #undoCells: Cell[] = [];
  readonly #undoStates: CellState[] = [];
  /** Positions of calls in linearization order; `~position` marks a hidden write. */
  readonly #applied: number[] = [];
  /** By event. */
  readonly #failures = new Map<number, Failure[]>();
  #recorded = 0;
  /** For each call that could not be linearized, the latest event at which that showed. */
  readonly #blamedAt = new Map<number, number>();

  constructor(projection: Projection, { calls, keys, barriers = [] }: RangeInput) {
    const starts = projection.startValues(barriers);
    const cells = new Map<number, Cell>();
    for (const whole of calls) {
      const { call, ret } = whole;
      const kind = projection.part.semantics.kindOf(whole.cls);
      if (kind === 'pure' && !isMandatory(whole)) continue;
      const position = this.#calls.length;
      const accesses: Access[] = [];
      for (const { key, cls } of projection.classes[whole.cls]!) {
        if (keys !== undefined && !keys.has(key)) continue;
        if (!cells.has(key)) cells.set(key, new Cell(key, projection.semantics[key]!, starts.get(key)));
        const cell = cells.get(key)!;
        const access: Access = { call, ret, cls, cell, position, kind, lastSource: NEVER, group: undefined };
        cell.accesses.push(access);
        accesses.push(access);
      }
      if (accesses.length === 0) continue;
      this.#calls.push(whole);
      this.#accesses.push(accesses);
    }
    for (const cell of cells.values()) cell.prepare(projection);
    this.#events = eventsOf(this.#calls).events;
    this.steps = calls.length;
  }

  /**
   * Searches until `steps` passes `stepsMax`, or until `stallMax` steps have not reached a new event. After
   * the outcome `unknown`, another call resumes the search.
   */
  run(stepsMax: number, stallMax = Infinity): Outcome {
    let progressAt = this.steps;
    while (this.#advance()) {
      if (this.#at > this.#deepest) {
        this.#deepest = this.#at;
        progressAt = this.steps;
      }
      if (this.steps > stepsMax || this.steps - progressAt > stallMax) return 'unknown';
      let conflict: Conflict | undefined = this.#knownFailure();
      if (conflict === undefined) this.#open();
      do {
        if (conflict !== undefined && !this.#backjump(conflict)) {
          this.conflictKeys = conflict.cells.map(({ key }) => key);
          return 'illegal';
        }
        conflict = this.#tryNext();
      } while (conflict !== undefined);
    }
    return 'legal';
  }

  /** The fraction of the events that some order explains. */
  get reachedRatio(): number {
    return this.#deepest / Math.max(1, this.#events.length);
  }

  /** The history index of the furthest return at which the search has had to choose. */
  get deepestIndex(): number {
    return this.#returning(this.#deepest).ret;
  }

  /** The calls that have made the search backtrack, starting with those at its deepest point. */
  suspects(): Call[] {
    return [...this.#blamedAt].sort((a, b) => b[1] - a[1]).map(([position]) => this.#calls[position]!);
  }

  /** After the outcome `legal`, the linearization. A hidden write precedes the write that hid it. */
  order(): Call[] {
    const slots: Call[][] = [];
    const lastOverwrite = new Map<Cell, Call[]>();
    for (const entry of this.#applied) {
      const position = entry < 0 ? ~entry : entry;
      const { cell, cls } = this.#accesses[position]![0]!;
      const slot = entry < 0 ? lastOverwrite.get(cell)! : [];
      slot.unshift(this.#calls[position]!);
      if (entry < 0) continue;
      slots.push(slot);
      if (cell.semantics.overwrites(cls)) lastOverwrite.set(cell, slot);
    }
    return slots.flat();
  }

  /** Advances to the next return of a call that is not yet linearized; false if there is none. */
  #advance(): boolean {
    for (; this.#at < this.#events.length; this.#at++) {
      this.steps++;
      const event = this.#events[this.#at]!;
      const access = this.#accesses[event < 0 ? ~event : event]![0]!;
      if (event >= 0) this.#invoke(access);
      else if (access.cell.state.waiting[0] === access) {
        this.#now = access.ret;
        return true;
      }
    }
    return false;
  }

  #invoke({ position, kind, ret }: Access): void {
    if (ret === NEVER) return;
    const accesses = this.#accesses[position]!;
    if (kind === 'pure' && !accesses.some(isBlocked)) {
      this.#applied.push(position);
      return;
    }
    for (const access of accesses) {
      const { value, waiting, hidden } = access.cell.state;
      let i = waiting.length;
      while (i > 0 && waiting[i - 1]!.ret > ret) i--;
      this.#set(access.cell, { value, waiting: waiting.toSpliced(i, 0, access), hidden, unseenAt: SEEN });
    }
  }

  #set(cell: Cell, state: CellState): void {
    this.steps++;
    this.#undoCells.push(cell);
    this.#undoStates.push(cell.state);
    cell.state = state;
  }

  /** The first access of the call that returns at the event. */
  #returning(at = this.#at): Access {
    return this.#accesses[~this.#events[at]!]![0]!;
  }

  #knownFailure(): Failure | undefined {
    return this.#failures.get(this.#at)?.findLast(({ cells, states, exhausted, used }) => {
      this.steps++;
      return (
        cells.every((cell, i) => cell.isDominatedBy(states[i]!, this.#now)) &&
        exhausted.every((group, i) => group.used >= used[i]!)
      );
    });
  }

  #open(): void {
    const forced = this.#returning();
    const moves: Move[] = forced.kind !== 'pure' && this.#isAllowed(forced) ? [forced] : [];
    if (forced.cell.state.hidden.includes(forced)) moves.push(PASS);
    this.#frames.push({
      at: this.#at,
      undoLength: this.#undoCells.length,
      appliedLength: this.#applied.length,
      moves,
      tried: 0,
      isListed: false,
      cells: [],
      exhausted: [],
    });
  }

  /** An early write that is overwritten unobserved could have been hidden or omitted instead. */
  #isAllowed(write: Access): boolean {
    const { state, semantics } = write.cell;
    return !isBlocked(write) && !(state.unseenAt === this.#now && semantics.overwrites(write.cls));
  }

  /** Makes the innermost frame's next move. Returns a conflict if the move fails, or if none is left. */
  #tryNext(): Conflict | undefined {
    const frame = this.#frames.at(-1)!;
    if (frame.tried === frame.moves.length && !frame.isListed) {
      frame.isListed = true;
      frame.moves = frame.moves.concat(this.#candidates(frame));
    }
    if (frame.tried === frame.moves.length) return this.#close(frame);
    const move = frame.moves[frame.tried++]!;
    const write = move === PASS ? this.#returning() : move;
    this.steps += MOVE_STEPS;
    if (move === PASS) this.#pass(write);
    else this.#write(write);
    const exhausted: Group[] = [];
    const starved = write.cell.starvedReader(this.#now, exhausted);
    if (starved === undefined) return undefined;
    this.#blame(starved);
    return { cells: [write.cell], exhausted };
  }

  /**
   * The writes of a stubborn set of keys, apart from the returning call. The set has a key that must be
   * written before that call can return. For each waiting read of a key in the set that can be written, the
   * set also has a key that blocks the read. In any valid order, the first write to the set therefore follows
   * no call on its key, and can be moved to the front. The argument uses no key outside the set.
   */
  #candidates(frame: Frame): Access[] {
    const returning = this.#returning();
    const forced = this.#accesses[returning.position]!.find(isBlocked) ?? returning;
    const cells = [forced.cell];
    const writes: Access[] = [];
    for (const cell of cells) {
      this.steps += MOVE_STEPS + cell.groups.length;
      const own = cell.candidates(this.#now, frame.exhausted);
      if (own.length === 0) continue;
      for (const write of own) if (write !== forced && this.#isAllowed(write)) writes.push(write);
      for (const read of cell.state.waiting) {
        if (read.kind !== 'pure' || isBlocked(read)) continue;
        const blocked = this.#accesses[read.position]!.filter(isBlocked);
        if (!blocked.some((access) => cells.includes(access.cell))) cells.push(blocked[0]!.cell);
      }
    }
    addMissing(frame.cells, cells);
    if (writes.length < 2) return writes;
    // Indeterminate writes come last, because a much later read may need them.
    const rank = (write: Access): number => {
      const { cell } = write;
      const helps = cell === forced.cell && cell.valueAfter(forced, cell.valueAfter(write)) !== ILLEGAL;
      return (isMandatory(write) ? 0 : 2) + (helps ? 0 : 1);
    };
    return writes.sort((a, b) => rank(a) - rank(b));
  }

  #pass(write: Access): void {
    const { value, waiting, hidden, unseenAt } = write.cell.state;
    this.#set(write.cell, {
      value,
      waiting: without(waiting, write),
      hidden: without(hidden, write),
      unseenAt,
    });
    this.#applied.push(~write.position);
  }

  #write(write: Access): void {
    const { cell, group } = write;
    const waiting = without(cell.state.waiting, write);
    const hidden = cell.semantics.overwrites(write.cls)
      ? waiting.filter(({ kind }) => kind === 'blind')
      : without(cell.state.hidden, write);
    // A completed cas is itself an observation, and cannot be hidden.
    const unseenAt = write.kind === 'strict' && isMandatory(write) ? SEEN : this.#now;
    this.#set(cell, { value: cell.valueAfter(write), waiting, hidden, unseenAt });
    if (group !== undefined) group.used++;
    this.#applied.push(write.position);
    for (const read of waiting) if (read.kind === 'pure' && !isBlocked(read)) this.#readIfLegal(read);
  }

  #readIfLegal({ position }: Access): void {
    const accesses = this.#accesses[position]!;
    if (accesses.some(isBlocked)) return;
    for (const access of accesses) {
      const { value, waiting, hidden } = access.cell.state;
      this.#set(access.cell, { value, waiting: without(waiting, access), hidden, unseenAt: SEEN });
    }
    this.#applied.push(position);
  }

  #blame({ position, kind }: Access): void {
    if (kind !== 'blind') this.#blamedAt.set(position, Math.max(this.#at, this.#blamedAt.get(position) ?? 0));
  }

  /** Removes the innermost frame, whose moves have all failed, and records the failure. */
  #close({ at, cells, exhausted }: Frame): Failure {
    this.#frames.pop();
    this.#blame(this.#returning());
    this.#recorded += cells.length;
    if (this.#recorded > RECORDED_MAX) {
      this.#failures.clear();
      this.#recorded = 0;
    }
    const states = cells.map(({ state }) => state);
    const failure = { cells, states, exhausted, used: exhausted.map(({ used }) => used) };
    if (!this.#failures.has(at)) this.#failures.set(at, []);
    this.#failures.get(at)!.push(failure);
    return failure;
  }

  /**
   * Restores the latest frame whose move was on a key of the conflict; false if there is none. A move on
   * another key affects these keys only by letting reads be linearized, so they were no better off before it.
   */
  #backjump({ cells, exhausted }: Conflict): boolean {
    for (; this.#frames.length > 0; this.#frames.pop()) {
      const frame = this.#frames.at(-1)!;
      const move = frame.moves[frame.tried - 1]!;
      const { cell, group } = move === PASS ? this.#returning(frame.at) : move;
      if (group !== undefined) group.used--;
      if (!cells.includes(cell)) continue;
      while (this.#undoCells.length > frame.undoLength)
        this.#undoCells.pop()!.state = this.#undoStates.pop()!;
      this.#applied.length = frame.appliedLength;
      this.#at = frame.at;
      this.#now = this.#returning().ret;
      addMissing(frame.cells, cells);
      addMissing(frame.exhausted, exhausted);
      return true;
    }
    return false;
  }
}

function isBlocked(access: Access): boolean {
  return access.cell.valueAfter(access) === ILLEGAL;
}

function without(accesses: readonly Access[], access: Access): readonly Access[] {
  const i = accesses.indexOf(access);
  return i < 0 ? accesses : accesses.toSpliced(i, 1);
}

function addMissing<T>(list: T[], items: readonly T[]): void {
  for (const item of items) if (!list.includes(item)) list.push(item);
}
