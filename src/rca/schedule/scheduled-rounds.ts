/** The rounds of a real run that may be enough for its failure, as schedules for a new cluster. */
import type { History } from '../../core/history/history.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { RoundSpan } from '../../core/scenario-rounds.ts';
import { findFailingRound } from '../../core/verdict/failing-round.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import { periodOfRounds, suspectRanges } from '../fewer-rounds.ts';
import type { SearchStart } from './shrink-schedule.ts';

interface RunWithRounds {
  readonly scenario: Scenario;
  readonly history: History;
  readonly spans: readonly RoundSpan[];
}

/** A schedule states its times to a tenth of a second, so a fault may seem to precede its round. */
const ROUNDING_S = 0.05;

/** The likeliest comes first. Empty for a run without rounds. */
export function scheduledRounds(whole: SearchStart, run: RunWithRounds, anomaly: Anomaly): SearchStart[] {
  const { scenario, history, spans } = run;
  const failing = findFailingRound(anomaly, history, spans);
  if (failing === undefined || spans.length !== scenario.rounds?.length) return [];
  const loadStartMs = history.timeNsAt(0) / 1e6;
  return suspectRanges(failing, spans.length).flatMap((range) => {
    const { fromMs, untilMs } = periodOfRounds(spans, range);
    const [fromS, untilS] = [(fromMs - loadStartMs) / 1000, (untilMs - loadStartMs) / 1000];
    // Whole tenths, so that the times stay round, and faults that end together still do.
    const shiftS = Math.floor(10 * Math.max(0, fromS - ROUNDING_S)) / 10;
    const faults = whole.original.faults
      .filter(({ atS }) => atS >= fromS - ROUNDING_S && atS < untilS - ROUNDING_S)
      .map((fault) => ({ ...fault, atS: Math.round(1000 * (fault.atS - shiftS)) / 1000 }));
    if (faults.length === 0) return [];
    const timeLimitS = Math.ceil(Math.max(...faults.map(({ atS, forS }) => atS + forS)));
    const rate = Math.max(...scenario.rounds!.slice(range.first, range.last + 1).map((round) => round.rate));
    const loadS = timeLimitS + whole.original.recoveryS;
    const moved = (seconds: number): number => Math.min(loadS, Math.max(0, seconds - shiftS));
    const witness = { fromS: moved(whole.witness.fromS), untilS: moved(whole.witness.untilS) };
    return [{ original: { ...whole.original, faults, timeLimitS, rate }, witness, loadS }];
  });
}
