/**
 * Chooses the nearest passing run among runs that differ by one change. A run without responses
 * passes for lack of evidence, so one with different responses is preferred; then one that avoids a fault
 * over one that adds a fault; then the one that diverges last.
 */
import type { History } from '../core/history/history.ts';
import { NONE } from '../core/history/history.ts';
import type { Key, OpType } from '../core/history/op.ts';
import type { Change } from './change.ts';
import { divergenceNs, type RecordedReplay } from './recorded-replay.ts';

export interface PassingRun {
  readonly change: Change;
  /** When the two diverge. */
  readonly divergesNs: number;
  readonly replay: RecordedReplay;
  /** Operations with different outcomes. */
  readonly differences: readonly Difference[];
}

/** A client operation in both runs. */
export interface Difference {
  readonly f: string;
  readonly key?: Key;
  readonly argument: unknown;
  /** The key and the argument in the notation of the workload, if it has one. */
  readonly text?: string;
  readonly client: number;
  readonly fails: Outcome;
  readonly passes: Outcome;
}

export interface Outcome {
  readonly type: OpType | 'none';
  readonly value: unknown;
  /** The value in the notation of the workload, if it has one. */
  readonly text?: string;
}

interface Candidate {
  readonly change: Change;
  readonly replay: RecordedReplay;
}

/** Null if none passes. `threads` is the number of client threads. */
export function nearestPassingRun(
  run: RecordedReplay,
  candidates: readonly Candidate[],
  threads: number,
): PassingRun | null {
  const passingRuns = candidates
    .filter(({ replay }) => replay.valid !== false)
    .map(({ change, replay }) => {
      const differences = differencesOf(run.history, replay.history, threads);
      return { change, replay, differences, divergesNs: divergenceNs(run, replay) ?? 0 };
    });
  return passingRuns.toSorted((a, b) => score(b) - score(a) || b.divergesNs - a.divergesNs)[0] ?? null;
}

function score({ change, differences }: PassingRun): number {
  const answered = differences.filter(({ fails }) => fails.type === 'ok');
  const silent = answered.filter(({ passes }) => passes.type !== 'ok').length;
  const isCorrected = answered.length > silent;
  return 4 * -silent + (isCorrected ? 2 : 0) + (FAULT_AVOIDING.includes(change.kind) ? 1 : 0);
}

const FAULT_AVOIDING: readonly Change['kind'][] = ['delivered', 'durable', 'true-clocks'];

function differencesOf(failing: History, passing: History, threads: number): Difference[] {
  const there = clientOpsOf(passing, threads);
  return [...clientOpsOf(failing, threads)].flatMap(([index, here]) => {
    const other = there.get(index);
    const passes = other === undefined ? NOTHING : outcomeOf(passing, other);
    const fails = outcomeOf(failing, here);
    if (fails.type === passes.type && JSON.stringify(fails.value) === JSON.stringify(passes.value)) return [];
    const key = failing.keyAt(here);
    const wording = failing.wordingAt(here);
    return [
      {
        f: failing.fAt(here),
        ...(key === undefined ? {} : { key }),
        argument: failing.valueAt(here),
        ...(wording && { text: wording.argument }),
        client: failing.processAt(here) as number,
        fails,
        passes,
      },
    ];
  });
}

const NOTHING: Outcome = { type: 'none', value: null };

/** Thread and ordinal identify the same operation in both runs. */
function clientOpsOf(history: History, threads: number): Map<string, number> {
  const counts = new Map<number, number>();
  const found = new Map<string, number>();
  for (let i = 0; i < history.length; i++) {
    const process = history.processAt(i);
    if (process === 'nemesis' || history.typeAt(i) !== 'invoke') continue;
    const thread = process % threads;
    const count = counts.get(thread) ?? 0;
    counts.set(thread, count + 1);
    found.set(`${thread} ${count}`, i);
  }
  return found;
}

function outcomeOf(history: History, invocation: number): Outcome {
  const completion = history.pairOf(invocation);
  if (completion === NONE) return NOTHING;
  const wording = history.wordingAt(invocation);
  return {
    type: history.typeAt(completion),
    value: history.valueAt(completion) ?? null,
    ...(wording && { text: wording.result }),
  };
}
