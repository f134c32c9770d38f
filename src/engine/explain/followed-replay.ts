/** Adds to a recorded replay what the experiments on its value show; see `rca/copies/follow-value.ts`. */
import { isInPackage, shortPosition } from '../../core/code-position.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { nodesOfScenario } from '../../core/scenario.ts';
import { diagnose } from '../../rca/conclusion/mechanisms/mechanism.ts';
import type { SiteOf } from '../../rca/copies/clauses.ts';
import { mayNeedCopies } from '../../rca/copies/conclusion.ts';
import { followValue, leaderTermsOf, type Recorder, type Variant } from '../../rca/copies/follow-value.ts';
import { suspectedWrites } from '../../rca/copies/suspects.ts';
import type { Explained } from '../../views/explained.ts';
import { type ObservedReplay, unshrunkRun } from './observed-replay.ts';
import type { ReplayRecord } from './record-replay.ts';
import { sourceLocator } from './source-frames.ts';

const UNFOLLOWED_CAVEAT =
  'This cause is not confirmed: the leader changed in this run, and the time did not suffice to find out ' +
  'which nodes had the write.';

export async function withFinding(
  replay: ObservedReplay,
  reproduction: Reproduction,
  record: Recorder,
  onDiverged?: (variant: Variant | undefined) => void,
): Promise<ObservedReplay> {
  const { anomaly, lines: logs } = replay;
  if (anomaly === undefined) return replay;
  const run = { ...replay, anomaly, logs, nodes: nodesOfScenario(reproduction.scenario) };
  const needsCopies =
    mayHaveFailover(replay, reproduction) ||
    mayNeedCopies(diagnose({ ...run, unshrunk: unshrunkRun(replay) }));
  if (!needsCopies) return replay;
  return { ...replay, finding: await followValue(reproduction, run, record, onDiverged) };
}

/**
 * Marks the cause from the decoded calls as unconfirmed, for a replay whose experiments were cut short. A
 * finding about a failover would have replaced that cause.
 */
export function withUnfollowedCaveat<T extends Pick<Explained['cause'], 'conclusion' | 'diagnosis'>>(
  cause: T,
  replay: ReplayRecord,
  reproduction: Reproduction,
): T {
  const isKnown = (cause.diagnosis?.stage ?? 'unknown') !== 'unknown';
  if (!isKnown || !mayHaveFailover(replay, reproduction)) return cause;
  if (suspectedWrites(replay.history, replay.anomaly!).length === 0) return cause;
  // The last sentence must say what the clients saw.
  return { ...cause, conclusion: cause.conclusion.toSpliced(-1, 0, UNFOLLOWED_CAVEAT) };
}

function mayHaveFailover(replay: ReplayRecord, { scenario }: Reproduction): boolean {
  return leaderTermsOf({ ...replay, logs: replay.lines, nodes: nodesOfScenario(scenario) }).length > 1;
}

/** The innermost line is often in a callback or a helper, so its caller is cited too. */
export function siteLocator(): SiteOf {
  const locate = sourceLocator();
  return (stack) => {
    const own = stack.filter((frame) => !isInPackage(frame));
    const positions = (own.length > 0 ? own : stack).slice(0, 2).map((frame) => shortPosition(locate(frame)));
    return positions.length === 0 ? undefined : positions.join(', called from ');
  };
}
