/** Finds the cheapest run that fails as the stored one does. The search for the smallest run starts there. */
import type { FaultPair } from '../../core/faults/nemesis.ts';
import type { Reproduction, Trial } from '../../core/reproduction.ts';
import { distinct, type FirstCandidates, firstCandidates } from '../../rca/first-candidates.ts';
import { keepsRecovery } from '../../rca/recovery-period.ts';
import { deriveShortWaits, longestRecoveryNs, type Proof } from '../../rca/short-waits.ts';
import { isSameExit } from '../../rca/trials.ts';
import { earliestProof } from '../../run/trial.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import { sizeOf, sizeText } from '../../text/shrink.ts';
import type { Context } from '../context.ts';
import type { ReplayRecord } from '../explain/record-replay.ts';
import { isolateFailingRounds } from './failing-rounds.ts';
import {
  type RecordedOriginal,
  recordedCandidates,
  recordOriginal,
  recordWithActions,
} from './recorded-original.ts';
import { type RecoveryWait, recoveryWaitOf } from './recovery-wait.ts';
import type { ShrinkSession } from './session.ts';

/**
 * Recording a run with more operations could take the whole budget. A time limit would make the search depend
 * on the machine's speed, and a repeated command could then not continue it.
 */
const RECORDED_OPS_MAX = 5000;

export interface StartRequest {
  readonly stored: StoredRun;
  /** With this function, a server's run is recorded before the search, which then starts from its calls. */
  onOriginal?(original: RecordedOriginal, tools: OriginalTools): Promise<void>;
  /** The run is recorded before its failing rounds are isolated, and again afterwards. */
  readonly recordsFirst?: boolean;
}

/** What further experiments on the original run need. */
export interface OriginalTools extends Pick<ShrinkSession, 'tracker'> {
  readonly record: (run: Reproduction) => Promise<ReplayRecord | null>;
  readonly pairs: readonly FaultPair[];
  /** Aborted once `record` has no time left. */
  readonly signal: AbortSignal;
}

interface StartSetting extends Omit<ShrinkSession, 'original'> {
  readonly original: Reproduction;
  readonly pairs: readonly FaultPair[];
  readonly hasFixedNodes: boolean;
  readonly signal: AbortSignal;
  /** Ends the work on the original run, which shows the cause and so may exceed the share for shrinking. */
  readonly recordingSignal: AbortSignal;
}

/** The candidates that derive from one run: the original, or its failing rounds. */
interface Basis extends FirstCandidates {
  readonly run: Reproduction;
  /** What was left of the budget before the first replay of these candidates. */
  readonly leftMs: number;
  readonly recorded?: RecordedOriginal | undefined;
}

export interface SearchStart extends RecoveryWait, Pick<Basis, 'prefixes' | 'leftMs' | 'recorded'> {
  /** If no candidate fails, this is the last one, and its trial has passed. */
  readonly reproduction: Reproduction;
  readonly trial: Trial;
  /** The mean duration of the replays so far. */
  readonly trialMs: number;
  /** Whether the failure is the exit of a node. */
  readonly isExit: boolean;
}

/** Null if the time is up. */
export async function findStart(
  request: StartRequest,
  setting: StartSetting,
  context: Context,
): Promise<SearchStart | null> {
  const { original, isOfServer, pool, budget, pairs, hasFixedNodes } = setting;
  const { history, result } = request.stored;
  const { results, faults } = result!;
  // The stored history says when the anomaly occurs, so the rest of the run is seldom replayed at all.
  const proof = earliestProof(original, { results, faults, history }, isOfServer);
  const isSought = ({ fails, exit }: Trial): boolean => fails && isSameExit(exit, proof.exit, hasFixedNodes);
  const wait = await recoveryWaitOf(original, proof, results, context.catalog);
  const candidates = new StartCandidates(request, setting, wait, context);
  const { slices, prefixes, leftMs, recorded } = await candidates.basis(proof, isSought);
  const suggested = recorded ? recordedCandidates(recorded, pairs) : [];
  const runs = distinct([...candidates.longEnough([...suggested, ...slices]), ...prefixes]);
  const first = await pool.begin(runs, isSought);
  if (first === null) return null;
  const { reproduction, trial } = first;
  const trialMs = (leftMs - budget.leftMs) / Math.max(1, pool.runs + Number(recorded !== undefined));
  const isExit = proof.exit !== undefined;
  return { ...wait, reproduction, trial, prefixes, leftMs, recorded, trialMs, isExit };
}

class StartCandidates {
  readonly #request: StartRequest;
  readonly #setting: StartSetting;
  readonly #keptNs: number;
  readonly #context: Context;

  constructor(request: StartRequest, setting: StartSetting, { keptNs }: RecoveryWait, context: Context) {
    this.#request = request;
    this.#setting = setting;
    this.#keptNs = keptNs;
    this.#context = context;
  }

  longEnough(runs: readonly Reproduction[]): Reproduction[] {
    return runs.filter((run) => this.#keptNs === 0 || keepsRecovery(run, this.#keptNs));
  }

  /** The failing rounds of the run if they suffice, and otherwise all of it. */
  async basis(proof: Proof, isSought: (trial: Trial) => boolean): Promise<Basis> {
    const { stored, recordsFirst } = this.#request;
    const { original, isOfServer, tracker, pairs } = this.#setting;
    const ofWhole = async (): Promise<Basis> => this.#recorded(await this.#derivedFrom(original, proof));
    const whole = recordsFirst && isOfServer ? await ofWhole() : undefined;
    const rounds = await isolateFailingRounds(stored, original, this.#replay, isSought);
    const isolated = rounds && (await this.#derivedFrom(rounds.reproduction, rounds.trial));
    if (!rounds || !isolated?.prefixes.length) return whole ?? ofWhole();
    this.#context.observer.note(`the failure recurs on a new cluster with only ${rounds.name}`);
    tracker.smaller(sizeText(sizeOf(isolated.run, pairs)));
    return this.#recorded(isolated);
  }

  readonly #replay = (run: Reproduction): Promise<Trial | null> =>
    this.#setting.pool.replay(run, this.#setting.signal);

  async #derivedFrom(run: Reproduction, proof: Proof): Promise<Basis> {
    const { history, result } = this.#request.stored;
    const { leftMs } = this.#setting.budget;
    const waits = await deriveShortWaits(
      run,
      proof,
      longestRecoveryNs(history, result!.faults),
      this.#replay,
    );
    const all = firstCandidates(run, proof, this.#setting.pairs, waits);
    return { ...all, prefixes: this.longEnough(all.prefixes), run, leftMs };
  }

  async #recorded(basis: Basis): Promise<Basis> {
    const { stored, onOriginal } = this.#request;
    const { original, isOfServer, pool, recordingSignal: signal, tracker, pairs } = this.#setting;
    if (!isOfServer || onOriginal === undefined) return basis;
    tracker.phase('recording the simulated run');
    const record = (run: Reproduction) => recordWithActions(run, pool, signal, this.#context.catalog);
    const isWhole = basis.run === original;
    const affordable = basis.prefixes.filter(({ plan }) => plan.ops.length <= RECORDED_OPS_MAX);
    const made = await recordOriginal(isWhole ? stored : undefined, affordable, record);
    const recorded = made && { ...made, change: changeOf(made.prefix, basis, isWhole) };
    if (recorded !== undefined) await onOriginal(recorded, { record, pairs, tracker, signal });
    tracker.smaller(sizeText(sizeOf(basis.run, pairs)));
    return { ...basis, recorded };
  }
}

function changeOf(prefix: Reproduction, { exact }: Basis, isWhole: boolean): RecordedOriginal['change'] {
  if (!isWhole) return 'fewer-rounds';
  return exact.includes(prefix) ? undefined : 'shorter-waits';
}
