/**
 * Shrinks the fault schedule of a run on a real deployment. A rerun takes seconds and its outcome is only a
 * sample, so the search tries the likeliest small schedules first. Its reruns were selected for failing; the
 * rates that are reported come from fresh ones.
 */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { ScheduledFault } from '../../core/faults/fault-schedule.ts';
import { minimize } from '../delta-debugging.ts';
import { NO_RUNS, pValue, SIGNIFICANCE, type Tally, withOutcome } from '../tally.ts';
import {
  compacted,
  halved,
  type Schedule,
  withFewerNodes,
  withLighterLoad,
  withShortRecovery,
} from './schedule.ts';

/** `inconclusive`: it did not start, its verdict is unknown, or it failed in another way. */
export type RerunOutcome = 'fails' | 'passes' | 'inconclusive';

export interface Reruns {
  /** Null if there is no time left for it in this phase. */
  run(schedule: Schedule, phase: 'search' | 'measure'): Promise<RerunOutcome | null>;
}

/** A schedule that is known or likely to fail, with the times of its failure. */
export interface SearchStart {
  readonly original: Schedule;
  /** When the first operation of the witness started and the last completed, in seconds. */
  readonly witness: { readonly fromS: number; readonly untilS: number };
  /** The length of the original run's load, including recovery. */
  readonly loadS: number;
}

export interface ScheduleInput extends SearchStart {
  /** Parts of the run, such as its failing round. The search starts from the first that fails by itself. */
  readonly parts?: readonly SearchStart[];
  /** The anomaly is one of availability, which a shorter recovery period would cause by itself. */
  readonly isLiveness: boolean;
  /** The names of the original's nodes. */
  readonly nodes: readonly string[];
  readonly reruns: Reruns;
  /** Whether the fault's nemesis has the selector `leader`. */
  canAimAtLeader(fault: ScheduledFault): boolean;
  onSmaller?(schedule: Schedule): void;
}

export interface ShrunkSchedule {
  readonly schedule: Schedule;
  /** The search tried all of its candidates. */
  readonly isComplete: boolean;
  readonly rate: Tally;
  /** The rate without each fault, in their order; empty if there are too many to measure. */
  readonly without: readonly Tally[];
  /** Measuring reruns that count for neither side. */
  readonly inconclusive: number;
}

/** Reruns per reported rate. */
const SAMPLES = 5;
/** A lighter load saves no time and lowers the failure rate, so it needs more failures in a row. */
const LIGHTER_LOAD_FAILURES = 3;
const SINGLES_MAX = 3;
const CONTROLS_MAX = 3;

export async function shrinkSchedule(input: ScheduleInput): Promise<ShrunkSchedule> {
  const search = new Search({ ...input, ...(await failingPart(input)) });
  await search.run();
  const { best: schedule, isComplete } = search;
  return { schedule, isComplete, ...(await measure(schedule, input)) };
}

async function failingPart({
  parts = [],
  reruns,
  onSmaller,
}: ScheduleInput): Promise<SearchStart | undefined> {
  // A rerun is only a sample, and the likeliest part costs far less than the search without it.
  for (const part of [...parts.slice(0, 1), ...parts]) {
    if ((await reruns.run(part.original, 'search')) !== 'fails') continue;
    onSmaller?.(part.original);
    return part;
  }
  return undefined;
}

/** Whether significantly more reruns fail with a fault than in its control, which lacks the fault. */
export function isSignificant(rate: Tally, control: Tally): boolean {
  return pValue(rate, control) <= SIGNIFICANCE + Number.EPSILON;
}

/** The faults of a rerun of the schedule that the controls have confirmed. */
export function confirmedFaults(
  { schedule, rate, without }: Pick<ShrunkSchedule, 'schedule' | 'rate' | 'without'>,
  injected: readonly FaultRecord[],
): FaultRecord[] {
  // Both lists are in time order, so they correspond unless the rerun has skipped a fault.
  if (injected.length !== schedule.faults.length) return [];
  return injected.filter((_, i) => i < without.length && isSignificant(rate, without[i]!));
}

class Search {
  best: Schedule;
  isComplete = true;
  readonly #input: ScheduleInput;

  constructor(input: ScheduleInput) {
    this.#input = input;
    this.best = input.original;
  }

  async run(): Promise<void> {
    const { original, witness, loadS, isLiveness } = this.#input;
    const calm = { ...original, faults: [], timeLimitS: Math.min(loadS, Math.ceil(witness.untilS + 1)) };
    if (original.faults.length > 0 && !(await this.#adopt([calm]))) await this.#fewerFaults();
    // An anomaly in the final reads may only mean that the system had no time to recover.
    if (!isLiveness && witness.untilS <= original.timeLimitS)
      await this.#adoptIfReliable(withShortRecovery(this.best));
    await this.#adoptIfReliable(withFewerNodes(this.best, this.#input.nodes));
    await this.#adoptIfReliable([
      this.best.faults.length === 0 ? { ...calm, nodes: this.best.nodes } : compacted(this.best),
    ]);
    while (await this.#adoptIfReliable(halved(this.best)));
    while (await this.#adopt(withLighterLoad(this.best), LIGHTER_LOAD_FAILURES));
  }

  async #fewerFaults(): Promise<void> {
    const { original, witness } = this.#input;
    if (original.faults.length === 1 || (await this.#adopt(this.#singles()))) return;
    const early = original.faults.filter(({ atS }) => atS <= witness.untilS);
    if (early.length > 0 && early.length < original.faults.length)
      await this.#adopt([{ ...original, faults: early }]);
    await minimize(this.best.faults, async (lists) => {
      for (const [index, faults] of [...lists].entries())
        if (faults.length > 0 && (await this.#adopt([compacted(original, faults)]))) return index;
      return null;
    });
  }

  /** The faults nearest to the witness, each alone. A single victim may have mattered as the leader. */
  #singles(): Schedule[] {
    const { original, witness, nodes, canAimAtLeader } = this.#input;
    const distanceS = ({ atS, forS }: ScheduledFault) =>
      Math.max(0, atS - witness.fromS, witness.fromS - atS - forS);
    const nearest = original.faults
      .filter(({ atS }) => atS <= witness.untilS)
      .toSorted((a, b) => distanceS(a) - distanceS(b))
      .slice(0, SINGLES_MAX);
    const onLeader = nearest
      .filter((fault) => fault.on.length === 1 && nodes.includes(fault.on[0]!) && canAimAtLeader(fault))
      .map((fault) => ({ ...fault, on: ['leader'] }));
    // A fault that works on whichever node leads reproduces better than one that must hit it by chance.
    return [...onLeader.slice(0, 1), ...nearest, ...onLeader.slice(1)].map((fault) =>
      compacted(original, [fault]),
    );
  }

  /** Continues from the first candidate that fails this many times in a row. */
  async #adopt(candidates: readonly Schedule[], times = 1): Promise<boolean> {
    for (const candidate of candidates) {
      if (JSON.stringify(candidate) === JSON.stringify(this.best)) continue;
      let failures = 0;
      while (failures < times && (await this.#fails(candidate))) failures++;
      if (failures < times) continue;
      this.best = candidate;
      this.#input.onSmaller?.(candidate);
      return true;
    }
    return false;
  }

  /** Fewer nodes or seconds are not worth a schedule that seldom reproduces. */
  #adoptIfReliable(candidates: readonly Schedule[]): Promise<boolean> {
    return this.#adopt(candidates, 2);
  }

  async #fails(candidate: Schedule): Promise<boolean> {
    const outcome = await this.#input.reruns.run(candidate, 'search');
    if (outcome === null) this.isComplete = false;
    return outcome === 'fails';
  }
}

/** Alternates between the schedule and its controls, so that both are measured under the same conditions. */
async function measure(schedule: Schedule, { reruns }: ScheduleInput) {
  const { faults, timeLimitS, recoveryS } = schedule;
  // A run without faults has no recovery period, so its control gets that time as load.
  const controlS = faults.length === 1 ? timeLimitS + recoveryS : timeLimitS;
  const controls = faults.map((_, i) => ({
    ...schedule,
    faults: faults.toSpliced(i, 1),
    timeLimitS: controlS,
  }));
  const arms = [schedule, ...(controls.length > CONTROLS_MAX ? [] : controls)];
  const tallies = arms.map(() => NO_RUNS);
  let inconclusive = 0;
  for (let i = 0; i < SAMPLES * arms.length; i++) {
    const arm = i % arms.length;
    const outcome = await reruns.run(arms[arm]!, 'measure');
    if (outcome === null) break;
    if (outcome === 'inconclusive') inconclusive++;
    else tallies[arm] = withOutcome(tallies[arm]!, outcome === 'fails');
  }
  return { rate: tallies[0]!, without: tallies.slice(1), inconclusive };
}
