/**
 * Follows a written value through a simulated run by experiment, without knowing any protocol or file format.
 *
 * Suppose that a read has missed "write 17". A replay in which the client writes 18 takes the same actions at
 * the same times, and the messages and file writes that differ are those that hold the value. They show which
 * nodes received it, synced it and lost it. If the reader's node has heard from others during the read, a
 * further replay renames the value that the read returned, and thus shows whose copy that was.
 */
import { lastHealMs } from '../../core/faults/fault-record.ts';
import type { Plan } from '../../core/plan.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { type NodeSpan, nodeSpansOf } from '../../views/node-spans.ts';
import type { ConclusionInput } from '../conclusion/facts.ts';
import { Differences, type RecordedActions } from './differences.ts';
import { type Evidence, evidenceOf, lastMomentOf } from './evidence.ts';
import { type Finding, findingOf } from './finding.ts';
import { laterReadIn, withLaterRead } from './later-read.ts';
import { noticeTo } from './notice.ts';
import type { Leaf, Payload } from './payload.ts';
import { observedPath, pathOfRequest, pathOfResult, type ReadPath } from './read-path.ts';
import { type RenamedPlan, Renaming } from './renaming.ts';
import { statisticsOf } from './statistics.ts';
import { returnedWrite, type Suspect, suspectedWrites } from './suspects.ts';
import { Trail } from './trail.ts';
import { NEVER, type Transfer, transfersOf } from './transfers.ts';

type Replay = RecordedActions & Pick<ConclusionInput, 'leaderships'>;

/** Records a replay with its actions. Null if there is no time for it. */
export type Recorder = (run: Reproduction) => Promise<Replay | null>;

export type FollowedRun = RecordedActions &
  Pick<ConclusionInput, 'anomaly' | 'nodes' | 'logs' | 'faults' | 'outages' | 'leaderships'>;

/** A recorded reproduction in which a write has a value of another size. */
export interface Variant {
  readonly reproduction: Reproduction;
  readonly write: Payload;
  readonly value: Leaf;
}

interface ReplayOptions {
  /** The value that the plans rename, if it is an id. For an amount, even a total may be a copy. */
  readonly id?: Leaf | undefined;
  /** Adds operations to each plan. */
  readonly complete?: (plan: Plan) => Plan;
}

/** A value that selects a partition or a place in a sorted list changes the course of the run. */
const NAMES_MAX = 3;
const REPLAYS_MAX = 6;

/**
 * `run` is the recording of the reproduction. Undefined if no write of its anomaly can be followed. If that
 * is because the other values have changed the course of the run, `onDiverged` is called. It gets a
 * variant if the size of those values may be the reason.
 */
export async function followValue(
  reproduction: Reproduction,
  run: FollowedRun,
  record: Recorder,
  onDiverged?: (variant: Variant | undefined) => void,
): Promise<Finding | undefined> {
  const suspects = suspectedWrites(run.history, run.anomaly);
  if (suspects.length === 0) return undefined;
  const experiments = new Experiments(reproduction, run, record);
  for (const suspect of suspects) {
    if (suspect.symptom === 'unreadable' && !(await experiments.failsOnlyWithData(suspect))) continue;
    const evidence = await experiments.follow(suspect);
    if (evidence === undefined) continue;
    const path = await experiments.pathOf(evidence);
    return findingOf(evidence, path, leaderTermsOf({ ...run, leaderships: experiments.leaderships }));
  }
  if (experiments.hasDiverged) onDiverged?.(experiments.variant);
  return undefined;
}

/** Omits the terms that end before the first operation or fault, because they concern no write. */
export function leaderTermsOf(run: Omit<FollowedRun, 'anomaly' | 'actions'>): NodeSpan[] {
  const startMs = run.history.length === 0 ? 0 : run.history.timeNsAt(0) / 1e6;
  return nodeSpansOf({ ...run, endMs: Infinity }).filter(
    ({ kind, untilMs }) => kind === 'leader' && untilMs >= startMs,
  );
}

class Experiments {
  /** Those of the longest replay that has taken the same course. */
  leaderships: Replay['leaderships'];
  /** The last replay with another value has taken another course before the observer completed. */
  hasDiverged = false;
  /** That of the first such replay whose value has another size. */
  variant: Variant | undefined;
  readonly #reproduction: Reproduction;
  readonly #run: FollowedRun;
  readonly #record: Recorder;
  readonly #renaming: Renaming;
  readonly #transfers: readonly Transfer[];
  #replaysLeft = REPLAYS_MAX;

  constructor(reproduction: Reproduction, run: FollowedRun, record: Recorder) {
    this.leaderships = run.leaderships;
    this.#reproduction = reproduction;
    this.#run = run;
    this.#record = record;
    this.#renaming = new Renaming(reproduction.plan, run.history, reproduction.scenario.concurrency);
    this.#transfers = transfersOf(run.actions);
  }

  /** Another name is tried only if the runs have parted ways before the observer completed. */
  async follow(suspect: Suspect): Promise<Evidence | undefined> {
    const plans = this.#renaming.ofValue(suspect, suspect.isId);
    for await (const [trail, , renamed] of this.#replays(plans, {
      id: suspect.isId ? suspect.value : undefined,
    })) {
      const evidence = evidenceOf(suspect, trail);
      this.hasDiverged = trail.differences.end <= lastMomentOf(trail, suspect.observer);
      if (evidence !== undefined || !this.hasDiverged) return evidence;
      const reproduction = { ...this.#reproduction, plan: renamed.plan };
      if (renamed.isResized) this.variant ??= { reproduction, write: suspect, value: renamed.value! };
    }
    return undefined;
  }

  /**
   * Whether the failed read succeeds for a key that nothing has written. Otherwise the outage is not about
   * the write, whatever has become of its copies. Only a crash since the write is worth this replay.
   */
  async failsOnlyWithData({ op, observer }: Suspect): Promise<boolean> {
    const { history, outages = [] } = this.#run;
    const [writtenMs, readMs] = [history.timeNsAt(op) / 1e6, history.timeNsAt(observer!) / 1e6];
    if (!outages.some(({ fromMs }) => fromMs > writtenMs && fromMs < readMs)) return false;
    const [renamed] = this.#renaming.ofKey(observer!);
    const replay = renamed && (await this.#record({ ...this.#reproduction, plan: renamed.plan }));
    return replay?.history.outcomeOf(observer!) === 'ok';
  }

  /** The same replay repeats the read later. A poll may only then notice who led during the read. */
  async pathOf(evidence: Evidence): Promise<ReadPath | undefined> {
    const { suspect, trail, at } = evidence;
    const { history, faults } = this.#run;
    const { observer } = suspect;
    const path = observer === undefined ? undefined : observedPath(trail, observer);
    if (path === undefined || suspect.symptom !== 'missing') return path;
    const holders = trail.holders(Math.min(at, path.response.sent));
    const isRead = history.accessAt(observer!) === 'read';
    const readMs = trail.differences.msAt(path.response.sent);
    const isHealed = lastHealMs(faults) <= readMs;
    const { from } = path.response;
    // If the node has heard of the write, it matters where the node has kept the older value.
    const isNotified = (noticeTo(from, evidence)?.received ?? NEVER) < path.request.received;
    const isUnreached = path.isLocal && !holders.includes(from) && !isNotified;
    // Without a copy to choose from, the path of the read does not matter.
    if (holders.length === 0 || (isUnreached && !(isRead && isHealed))) return path;
    const returned = isUnreached ? undefined : returnedWrite(history, suspect);
    const { plan, scenario } = this.#reproduction;
    const ofRequest = path.isLocal ? [{ plan, isResized: false }] : this.#renaming.ofKey(observer!);
    const extended = (each: Plan): Plan =>
      isRead ? withLaterRead(each, history, observer!, scenario.concurrency) : each;
    const plans = returned ? this.#renaming.ofValue(returned, false) : ofRequest;
    for await (const [other, replay] of this.#replays(plans, { complete: extended })) {
      if (other.differences.end <= path.response.sent) continue;
      this.leaderships = replay.leaderships;
      const found = returned ? pathOfResult(path, returned.op, other) : pathOfRequest(path, other);
      return { ...found, later: isRead ? laterReadIn(replay.history, suspect, isHealed) : undefined };
    }
    return path;
  }

  /**
   * A longer name moves the offsets of all later data, and each message that has such an offset would seem to
   * hold the value. The replay with that name then serves as the baseline for one with another long name.
   */
  async *#replays(
    plans: Iterable<RenamedPlan>,
    { id, complete = (plan) => plan }: ReplayOptions,
  ): AsyncGenerator<readonly [Trail, Replay, RenamedPlan]> {
    const { nodes } = this.#run;
    let [names, baseline]: [number, Replay | undefined] = [0, undefined];
    let ownId = id;
    for (const renamed of plans) {
      const { plan, isResized } = renamed;
      if (names++ === NAMES_MAX || this.#replaysLeft-- <= 0) return;
      const replay = await this.#record({ ...this.#reproduction, plan: complete(plan) });
      if (replay === null) {
        this.#replaysLeft = 0;
        return;
      }
      const differences = new Differences(this.#run, replay, baseline);
      const statistics =
        id === undefined
          ? undefined
          : statisticsOf(differences, this.#transfers, nodes, [String(ownId), String(renamed.value)]);
      const trail = new Trail(differences, this.#transfers, nodes, statistics);
      if (isResized && baseline === undefined && trail.isResized) [baseline, ownId] = [replay, renamed.value];
      else yield [trail, replay, renamed];
    }
  }
}
