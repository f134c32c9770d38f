/** The first step of shrinking a simulated run with rounds: it finds the rounds that the failure needs. */
import type { Reproduction, Trial } from '../../core/reproduction.ts';
import { findFailingRound, roundName } from '../../core/verdict/failing-round.ts';
import { fewerRounds } from '../../rca/fewer-rounds.ts';
import { anomaliesLike } from '../../run/trial.ts';
import type { StoredRun } from '../../store/stored-run.ts';

export interface FailingRounds {
  readonly reproduction: Reproduction;
  readonly trial: Trial;
  /** `round 4 of 4 (leader-kills)`, or `rounds 1 to 2 of 4` */
  readonly name: string;
}

/**
 * Undefined if the run has no rounds, or if no candidate with fewer fails. `replay` returns null if the time
 * is up.
 */
export async function isolateFailingRounds(
  { history, result }: StoredRun,
  original: Reproduction,
  replay: (candidate: Reproduction) => Promise<Trial | null>,
  isSought: (trial: Trial) => boolean,
): Promise<FailingRounds | undefined> {
  const spans = result!.evidence?.rounds ?? [];
  if (spans.length !== original.scenario.rounds?.length) return undefined;
  const [anomaly] = anomaliesLike(original.failure, result!.results);
  const failing = anomaly && findFailingRound(anomaly, history, spans);
  if (failing === undefined) return undefined;
  for (const { reproduction, first, last } of fewerRounds(original, spans, failing)) {
    const trial = await replay(reproduction);
    if (trial === null) return undefined;
    if (!isSought(trial)) continue;
    const several = `rounds ${first + 1} to ${last + 1} of ${spans.length}`;
    return { reproduction, trial, name: first === last ? roundName(original.scenario, first) : several };
  }
  return undefined;
}
