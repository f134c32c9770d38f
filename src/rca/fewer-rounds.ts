/**
 * Smaller runs from a run with rounds. Most failures need only the round in which they appeared. That round
 * on a new cluster costs a fraction of the whole run, and so does every later replay of the search.
 */
import type { Reproduction } from '../core/reproduction.ts';
import type { Scenario } from '../core/scenario.ts';
import { type RoundSpan, scenarioOfRound, withRounds } from '../core/scenario-rounds.ts';
import { NS_PER_MS } from '../core/time.ts';
import type { FailingRound } from '../core/verdict/failing-round.ts';
import { forked } from './change.ts';
import { withoutPeriod } from './shorten-pauses.ts';

/** A new cluster may elect another leader, which the recorded faults would miss. */
const RESEEDED_ATTEMPTS = 2;

/** The rounds from `first` to `last`, by their positions. */
export interface RoundRange {
  readonly first: number;
  readonly last: number;
}

/** The ranges that may be enough for the failure, the likeliest first. None has all rounds. */
export function suspectRanges({ index, isAfterRounds }: FailingRound, count: number): RoundRange[] {
  const last = count - 1;
  const ranges = [
    { first: index, last: index },
    // An operation of an early round may be lost in a fault of a later one.
    ...(isAfterRounds && index < last ? [{ first: last, last }] : []),
    ...(index > 0 ? [{ first: 0, last: index }] : []),
    ...(isAfterRounds && index < last ? [{ first: index, last }] : []),
  ];
  return ranges.filter((range) => range.last - range.first < last);
}

/** The period from the start of one round until the start of another, or until the last round was healed. */
export function periodOfRounds(
  spans: readonly RoundSpan[],
  { first, last }: RoundRange,
): { readonly fromMs: number; readonly untilMs: number } {
  return {
    fromMs: spans[first]!.beginMs,
    untilMs: spans[last + 1]?.beginMs ?? spans[last]!.healedMs ?? Infinity,
  };
}

/** Each candidate retains the load before the first round, the recovery period and the final reads. */
export function fewerRounds(
  run: Reproduction,
  spans: readonly RoundSpan[],
  failing: FailingRound,
): (RoundRange & { readonly reproduction: Reproduction })[] {
  return suspectRanges(failing, spans.length).flatMap((range, i) => {
    const candidate = onlyRounds(run, spans, range);
    const attempts = i === 0 && range.first > 0 ? RESEEDED_ATTEMPTS : 0;
    // The new randomness begins with the run, so that it also decides the first election.
    const reseeded = Array.from({ length: attempts }, (_, n) => forked(candidate, 0, -1 - n));
    return [candidate, ...reseeded].map((reproduction) => ({ ...range, reproduction }));
  });
}

function onlyRounds(run: Reproduction, spans: readonly RoundSpan[], range: RoundRange): Reproduction {
  // The later rounds go first, so that the times of the earlier ones still apply.
  const others = [
    { first: range.last + 1, last: spans.length - 1 },
    { first: 0, last: range.first - 1 },
  ].filter(({ first, last }) => first <= last);
  const { scenario, plan } = others.reduce((rest, other) => withoutRange(rest, spans, other), run);
  const rounds = scenario.rounds!.slice(range.first, range.last + 1);
  // The cluster is prepared as before. The shrunk file drops the nemeses that it does not use.
  return { ...run, plan, scenario: { ...withRounds(scenario, rounds), nemeses: scenario.nemeses } };
}

/** Every fault of a round is healed within the round, so the faults go with their heals. */
function withoutRange(run: Reproduction, spans: readonly RoundSpan[], range: RoundRange): Reproduction {
  const { fromMs, untilMs } = periodOfRounds(spans, range);
  const { ops, endNs = 0 } = run.plan;
  const fromNs = Math.round(fromMs * NS_PER_MS);
  // The last heal may be invoked at the very time at which the last round counts as healed.
  const marginNs = range.last === spans.length - 1 ? 1 : 0;
  const untilNs = Math.min(Math.round(untilMs * NS_PER_MS), endNs) + marginNs;
  const outside = ops.filter(({ timeNs }) => timeNs < fromNs || timeNs >= untilNs);
  return withoutPeriod({ ...run, plan: { ...run.plan, ops: outside } }, fromNs, untilNs - fromNs);
}

/**
 * The scenario of the latest round that has all of these nemeses, or else that of the last round with these
 * nemeses at random times. Its generators make the variants of a failure, which need no other round.
 */
export function withoutRounds(scenario: Scenario, nemeses: readonly string[]): Scenario {
  if (scenario.rounds === undefined) return scenario;
  const round = scenario.rounds.findLast((each) => nemeses.every((name) => each.nemeses.includes(name)));
  if (round !== undefined) return scenarioOfRound(scenario, round);
  const { nemesisIntervalS, rate, timeLimitS } = scenario.rounds.at(-1)!;
  return scenarioOfRound(scenario, { nemeses, nemesisTargets: [], nemesisIntervalS, rate, timeLimitS });
}
