/** Summarizes each round of a run, so that the search can account for its recipe. */
import { provesNemesis } from '../../core/faults/fault-record.ts';
import { roundIndexAt } from '../../core/scenario-rounds.ts';
import type { RunOutcome } from '../../run.ts';
import type { RoundResult } from '../../views/seed.ts';

/** Undefined for a run without rounds, and for the replay of a plan. */
export function roundResults(outcome: RunOutcome): RoundResult[] | undefined {
  const { scenario, faults, durationMs, eventsAtRounds = [], trace } = outcome;
  const spans = outcome.evidence.rounds;
  if (spans === undefined) return undefined;
  const effective = faults.filter(provesNemesis).map(({ atMs }) => roundIndexAt(spans, atMs));
  // The first round stays in the scenario even if the system never served, and has then tested nothing.
  return scenario.rounds?.map(({ recipe }, index) => {
    const { beginMs = durationMs, healedMs = durationMs } = spans[index] ?? {};
    const [eventsBefore, eventsAfter = trace?.length ?? 0] = eventsAtRounds.slice(index);
    return {
      ...(recipe !== undefined && { recipe }),
      durationMs: (spans[index + 1]?.beginMs ?? healedMs) - beginMs,
      effectiveFaults: effective.filter((each) => each === index).length,
      ...(eventsBefore !== undefined && { events: eventsAfter - eventsBefore }),
    };
  });
}
