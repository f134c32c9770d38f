/**
 * Compares a run with its replay under one renamed value. The simulator is deterministic, so while both runs
 * take the same actions at the same times, whatever differs in content depends on that value.
 */
import { type History, NONE } from '../../core/history/history.ts';
import type { FileLoss, ProgramAction } from '../../core/program-action.ts';
import { hasSameContent } from './same-content.ts';

export interface RecordedActions {
  readonly history: History;
  readonly actions: readonly ProgramAction[];
}

/** A range of bytes. */
export interface Extent {
  readonly from: number;
  readonly to: number;
}

/** A moment of a run is the position of an action. */
export class Differences {
  readonly actions: readonly ProgramAction[];
  readonly history: History;
  /** The first moment at which the two runs take different actions. Nothing is known from then on. */
  readonly end: number;
  readonly #results: History;
  readonly #other: RecordedActions;
  readonly #historyMoments: readonly number[];

  /** With a baseline, the contents of two replays are compared, and the run gives only the moments. */
  constructor(run: RecordedActions, other: RecordedActions, baseline: RecordedActions = run) {
    const parting = run.actions.findIndex(
      (action, at) => !isSameStep(action, other.actions[at]) || !isSameStep(action, baseline.actions[at]),
    );
    this.end = parting < 0 ? run.actions.length : parting;
    this.actions = [...baseline.actions.slice(0, this.end), ...run.actions.slice(this.end)];
    this.history = run.history;
    this.#results = baseline.history;
    this.#other = other;
    this.#historyMoments = run.actions.flatMap(({ kind }, at) => (kind === 'history' ? at : []));
  }

  /** Whether the size of this action's data depends on the value. A message on `Env` has no size. */
  isResizedAt(at: number): boolean {
    const [own, other] = this.#dataAt(at);
    return own?.length !== other?.length;
  }

  invokedAt(op: number): number {
    return this.#historyMoments[op]!;
  }

  /** Infinity if the operation never completed. */
  completedAt(op: number): number {
    const completion = this.history.pairOf(op);
    return completion === NONE ? Infinity : this.#historyMoments[completion]!;
  }

  msAt(at: number): number {
    return this.actions[Math.min(at, this.actions.length - 1)]!.timeNs / 1e6;
  }

  /** The last moment that is not later than this time. */
  momentAt(ms: number): number {
    return this.actions.findLastIndex(({ timeNs }) => timeNs / 1e6 <= ms);
  }

  /** Whether the data or the message of this action depends on the value. */
  differsAt(at: number): boolean {
    if (at >= this.end) return false;
    const [own, other] = [this.actions[at]!, this.#other.actions[at]!];
    if (own.kind === 'message') return !hasSameContent(own.message, (other as typeof own).message);
    return 'data' in own && Buffer.compare(own.data!, (other as typeof own).data!) !== 0;
  }

  /** The part of the action's data from its first to its last byte that depends on the value. */
  extentAt(at: number): Extent {
    const [own, other] = this.#dataAt(at);
    let [from, to] = [0, own.length];
    while (from < to - 1 && own[from] === other[from]) from++;
    while (to > from + 1 && own[to - 1] === other[to - 1 + other.length - own.length]) to--;
    return { from, to };
  }

  /**
   * Whether some bytes differ in the same way in the data of both actions. Both then hold the value itself,
   * whereas a checksum or a total that depends on the value differs in another way each time.
   */
  differAlike(one: number, other: number): boolean {
    const changes = new Set(this.#changesAt(one));
    return this.#changesAt(other).some((change) => changes.has(change));
  }

  /** Each run of differing bytes, in both versions. Empty if the sizes differ. */
  #changesAt(at: number): string[] {
    const [own, other] = this.#dataAt(at);
    const changes: string[] = [];
    for (let from = 0; from < own.length && own.length === other.length; from++) {
      let to = from;
      while (own[to] !== other[to]) to++;
      if (to > from) changes.push(`${own.subarray(from, to).join()} ${other.subarray(from, to).join()}`);
      from = to;
    }
    return changes;
  }

  /** The action's data in both runs, with one character for each byte. */
  textsAt(at: number): [own: string, other: string] {
    const [own, other] = this.#dataAt(at);
    return [Buffer.from(own).toString('latin1'), Buffer.from(other).toString('latin1')];
  }

  #dataAt(at: number): [own: Uint8Array, other: Uint8Array] {
    const dataOf = (action: ProgramAction | undefined) => (action as { readonly data: Uint8Array }).data;
    return [dataOf(this.actions[at]), dataOf(this.#other.actions[at])];
  }

  /** Whether what a power failure has left of a file depends on the value. */
  remainsIn({ path, after }: FileLoss, at: number): boolean {
    const other = this.#other.actions[at]!;
    const twin = other.kind === 'power-loss' ? other.losses.find((each) => each.path === path) : undefined;
    return after !== null && (!twin?.after || Buffer.compare(after, twin.after) !== 0);
  }

  /** Whether the operation has completed in both runs, with results that differ. */
  isInResultOf(op: number): boolean {
    if (this.completedAt(op) >= this.end || this.history.outcomeOf(op) !== 'ok') return false;
    const completion = this.history.pairOf(op);
    return !hasSameContent(this.#results.valueAt(completion), this.#other.history.valueAt(completion));
  }
}

/** Sizes are not compared, because compression and checksums of variable length change them. */
function isSameStep(own: ProgramAction, other: ProgramAction | undefined): boolean {
  if (own.kind !== other?.kind || own.node !== other.node || own.timeNs !== other.timeNs) return false;
  return STEP_FIELDS.every((field) => Reflect.get(own, field) === Reflect.get(other, field));
}

const STEP_FIELDS = ['call', 'error', 'file', 'peer', 'connection', 'isOpener'];
