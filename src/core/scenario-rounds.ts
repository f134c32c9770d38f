/**
 * A run with rounds injects several kinds of faults in turn, on one cluster and into one history:
 *
 *   start | round 1 | heal, serve, check | round 2 | heal, serve, check | … | recovery | final reads
 *
 * The workload continues throughout. Only the faults and the rate change from round to round.
 */
import { ROUND_FIELDS, type Scenario, type ScenarioRound } from './scenario.ts';
import type { RoundSpan } from './verdict/run-evidence.ts';

export type { RoundSpan, ScenarioRound };

/** The limit on the rounds of one run. */
export const ROUNDS_MAX = 100;

/** The round that has the faults and the load of a scenario without rounds. */
export function roundOfScenario(scenario: Scenario, recipe?: string): ScenarioRound {
  const fields = ROUND_FIELDS.flatMap((name) =>
    scenario[name] === undefined ? [] : [[name, scenario[name]]],
  );
  return { ...(recipe !== undefined && { recipe }), ...Object.fromEntries(fields) };
}

/** The scenario that runs one round alone, on a new cluster. */
export function scenarioOfRound(scenario: Scenario, round: ScenarioRound): Scenario {
  const { recipe: _recipe, ...own } = round;
  return { ...sharedByRounds(scenario), ...own };
}

/** What is left of a scenario without its rounds, for a caller that gives it other faults. */
export function sharedByRounds({ rounds: _rounds, preparedFor: _prepared, ...shared }: Scenario): Scenario {
  return shared;
}

/** Each round as a scenario of its own, or the scenario itself if it has no rounds. */
export function roundScenarios(scenario: Scenario): Scenario[] {
  return scenario.rounds?.map((round) => scenarioOfRound(scenario, round)) ?? [scenario];
}

/**
 * The scenario with these rounds in place of its own faults. Its rate applies between and after the rounds.
 * Its `nemesisTargets` and `nemesisOptions` stay, because the cluster is prepared by them.
 */
export function withRounds(scenario: Scenario, rounds: readonly ScenarioRound[]): Scenario {
  const { schedule: _schedule, triggers: _triggers, pace: _pace, ...shared } = scenario;
  return {
    ...shared,
    rounds,
    nemeses: [...new Set(rounds.flatMap(({ nemeses }) => nemeses))],
    timeLimitS: rounds.reduce((sum, { timeLimitS }) => sum + timeLimitS, 0),
  };
}

/** The scenario that a run was given, without the rounds that the scenario of its outcome lacks. */
export function withRoundsOf(given: Scenario, { rounds, preparedFor }: Scenario): Scenario {
  if (rounds === undefined || rounds.length === given.rounds?.length) return given;
  return { ...withRounds(given, rounds), ...(preparedFor && { preparedFor }) };
}

/** The position of the round that was the last to begin at this time, or -1. */
export function roundIndexAt(spans: readonly RoundSpan[], timeMs: number): number {
  return spans.findLastIndex(({ beginMs }) => beginMs <= timeMs);
}
