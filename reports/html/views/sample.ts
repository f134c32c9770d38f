/**
 * Samples the operations that the timeline draws if there are too many. The witness and its surroundings come
 * first, then indeterminate operations and those near the start or end of a fault, then the rest. Sampling is
 * deterministic and stratified, with known weights, so that rates and latencies of any selection can be
 * estimated.
 */
import type { FaultRecord, History } from '../../../src/index.ts';
import { NEMESIS_PROCESS, NONE, NS_PER_MS, TYPE } from '../../../src/index.ts';

export interface SampleOptions {
  /** Invocations that must be included. */
  readonly marks: readonly number[];
  readonly faults: readonly FaultRecord[];
  readonly max: number;
}

export interface Sample {
  /** Invocations of clients, ascending. */
  readonly chosen: readonly number[];
  /** How many there are. */
  readonly total: number;
  /** By class, the number of operations that each sampled one represents. */
  readonly weights: readonly number[];
  /** The class of each sampled operation; empty if all are included. */
  readonly classes: readonly number[];
}

/** Operations around each mark that are drawn with it. */
const NEAR_MARK_OPS = 500;
const NEAR_FAULT_MS = 250;

/** Classes in order of importance, each with the share of the room that it may take at most. */
const CLASS = { mark: 0, nearMark: 1, crashed: 2, nearFault: 3, other: 4 } as const;
const SHARES: readonly number[] = [1, 0.3, 0.3, 0.5, 1];

export function sampleOps(history: History, options: SampleOptions): Sample {
  const invocations = clientInvocations(history);
  if (invocations.length <= options.max)
    return { chosen: Array.from(invocations), total: invocations.length, weights: [1], classes: [] };
  const classes = classify(history, invocations, options);
  const strata = strataOf(classes, options.max);
  const chosen: number[] = [];
  const chosenClasses: number[] = [];
  for (let i = 0; i < invocations.length; i++) {
    if (!strata[classes[i]!]!.takesNext()) continue;
    chosen.push(invocations[i]!);
    chosenClasses.push(classes[i]!);
  }
  const weights = strata.map((stratum) => stratum.weight);
  return { chosen, total: invocations.length, weights, classes: chosenClasses };
}

/** A low-discrepancy step, which aliases with no period and leaves no gaps. */
const GOLDEN = 0.618_033_988_749_895;

/**
 * Splits a class into equal groups and takes one operation from each, at a varying offset: with ten threads
 * taking turns, every tenth operation would belong to one thread.
 */
class Stratum {
  readonly #count: number;
  readonly #quota: number;
  #seen = 0;
  #group = 0;
  #next: number;

  constructor(count: number, quota: number) {
    this.#count = count;
    this.#quota = quota;
    this.#next = this.#nextPosition();
  }

  get weight(): number {
    return this.#quota === 0 ? 0 : Math.round((1000 * this.#count) / this.#quota) / 1000;
  }

  takesNext(): boolean {
    if (this.#seen++ !== this.#next) return false;
    this.#group++;
    this.#next = this.#nextPosition();
    return true;
  }

  #nextPosition(): number {
    if (this.#group >= this.#quota) return NONE;
    const [from, until] = [this.#group, this.#group + 1].map((group) =>
      Math.floor((group * this.#count) / this.#quota),
    ) as [number, number];
    return from + Math.floor(((this.#group * GOLDEN) % 1) * (until - from));
  }
}

function clientInvocations(history: History): Int32Array {
  const { type, process } = history.columns();
  const found = new Int32Array(history.length);
  let count = 0;
  for (let i = 0; i < history.length; i++) {
    if (type[i] === TYPE.invoke && process[i] !== NEMESIS_PROCESS) found[count++] = i;
  }
  return found.subarray(0, count);
}

function classify(history: History, invocations: Int32Array, { marks, faults }: SampleOptions): Uint8Array {
  const { timeNs, pair, type } = history.columns();
  const marked = new Set(marks);
  const edges = faults
    .flatMap((fault) => [fault.atMs, fault.untilMs ?? fault.atMs])
    .map((ms) => ms * NS_PER_MS)
    .sort((a, b) => a - b);
  const classes = new Uint8Array(invocations.length).fill(CLASS.other);
  let edge = 0;
  for (let i = 0; i < invocations.length; i++) {
    const index = invocations[i]!;
    const end = pair[index]!;
    while (edge < edges.length && edges[edge]! < timeNs[index]! - NEAR_FAULT_MS * NS_PER_MS) edge++;
    const nearFault = edge < edges.length && edges[edge]! <= timeNs[index]! + NEAR_FAULT_MS * NS_PER_MS;
    if (nearFault) classes[i] = CLASS.nearFault;
    if (end === NONE || type[end] === TYPE.info) classes[i] = CLASS.crashed;
    if (!marked.has(index)) continue;
    const from = Math.max(0, i - NEAR_MARK_OPS);
    for (let j = from; j < i; j++) if (classes[j] !== CLASS.mark) classes[j] = CLASS.nearMark;
    classes[i] = CLASS.mark;
  }
  return withFollowers(classes);
}

/** What follows a mark is near it too. */
function withFollowers(classes: Uint8Array): Uint8Array {
  let near = 0;
  for (let i = 0; i < classes.length; i++) {
    if (classes[i] === CLASS.mark) near = NEAR_MARK_OPS;
    else if (near-- > 0) classes[i] = CLASS.nearMark;
  }
  return classes;
}

function strataOf(classes: Uint8Array, max: number): Stratum[] {
  const counts = SHARES.map(() => 0);
  for (const kind of classes) counts[kind]!++;
  let room = max;
  return counts.map((count, kind) => {
    const quota = Math.min(count, Math.floor(room * SHARES[kind]!));
    room -= quota;
    return new Stratum(count, quota);
  });
}
