/** Adds to a recorded replay what the experiments on its value show; see `rca/copies/follow-value.ts`. */
import { isInPackage, shortPosition } from '../../core/code-position.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import { nodesOfScenario } from '../../core/scenario.ts';
import { diagnose } from '../../rca/conclusion/mechanisms/mechanism.ts';
import type { SiteOf } from '../../rca/copies/clauses.ts';
import { mayNeedCopies } from '../../rca/copies/conclusion.ts';
import { followValue, leaderTermsOf, type Recorder, type Variant } from '../../rca/copies/follow-value.ts';
import { type ObservedReplay, unshrunkRun } from './observed-replay.ts';
import { sourceLocator } from './source-frames.ts';

export async function withFinding(
  replay: ObservedReplay,
  reproduction: Reproduction,
  record: Recorder,
  onDiverged?: (variant: Variant | undefined) => void,
): Promise<ObservedReplay> {
  const { anomaly, lines: logs } = replay;
  if (anomaly === undefined) return replay;
  const run = { ...replay, anomaly, logs, nodes: nodesOfScenario(reproduction.scenario) };
  const mayHaveFailover = leaderTermsOf(run).length > 1;
  if (!mayHaveFailover && !mayNeedCopies(diagnose({ ...run, unshrunk: unshrunkRun(replay) }))) return replay;
  return { ...replay, finding: await followValue(reproduction, run, record, onDiverged) };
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
