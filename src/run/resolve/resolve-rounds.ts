/** Resolves a scenario with rounds. Each round must be a valid scenario by itself. */
import { BadInputError } from '../../core/errors.ts';
import type { Scenario } from '../../core/scenario.ts';
import { ROUNDS_MAX, roundOfScenario, type ScenarioRound, withRounds } from '../../core/scenario-rounds.ts';
import type { ScenarioInput } from '../resolve.ts';

type Resolver = (input: ScenarioInput) => Promise<Scenario>;

/** The options that only a round may have, or that would time the faults in another way. */
const EXCLUDED = {
  schedule: '--schedule',
  triggers: '--trigger',
  pace: '--pace',
  quiet: '--fault-free-period',
  rotates: '--rotate',
} as const;

function reject(message: string): never {
  throw new BadInputError('bad-option', message);
}

/** Names the round in the message of a `BadInputError`. */
export function inRound<T>(index: number, work: () => Promise<T>): Promise<T> {
  return work().catch((error: unknown) => {
    if (!(error instanceof BadInputError)) throw error;
    throw new BadInputError(error.code, `round ${index + 1}: ${error.message}`, error);
  });
}

/** `resolve` completes a scenario without rounds. The other options of `input` are the rounds' defaults. */
export async function resolveRounds(input: ScenarioInput, resolve: Resolver): Promise<Scenario> {
  const { rounds: given = [], preparedFor = [], nemeses, timeLimitS, ...shared } = input;
  if (given.length === 0 || given.length > ROUNDS_MAX) reject(`--rounds must have 1 to ${ROUNDS_MAX} rounds`);
  for (const [field, option] of Object.entries(EXCLUDED))
    if (shared[field as keyof typeof EXCLUDED] !== undefined)
      reject(`${option} cannot be combined with --rounds`);
  const rounds: ScenarioRound[] = [];
  for (const [index, round] of given.entries())
    rounds.push(await inRound(index, () => resolveRound(round, shared, resolve)));
  // One resolution with all nemeses rejects those that must not meet on one cluster.
  const all = await resolve({ ...shared, nemeses: rounds.flatMap((round) => round.nemeses) });
  const scenario = withRounds(all, rounds);
  // A stored scenario has both fields, with the values that its rounds imply.
  if (nemeses !== undefined && nemeses.join() !== scenario.nemeses.join())
    reject('--rounds says which faults there are; leave --nemesis out');
  if (timeLimitS !== undefined && timeLimitS !== scenario.timeLimitS)
    reject('each round has its own time limit; leave --time-limit out');
  return preparedFor.length === 0 ? scenario : { ...scenario, preparedFor };
}

async function resolveRound(
  { recipe, nemeses, ...round }: Partial<ScenarioRound>,
  shared: ScenarioInput,
  resolve: Resolver,
): Promise<ScenarioRound> {
  if (round.timeLimitS === undefined) reject('"time-limit" is missing');
  if (round.pace === 'failover') reject('the pace "failover" needs a run of its own');
  const resolved = await resolve({ ...shared, ...round, ...(nemeses && !round.schedule && { nemeses }) });
  if (resolved.nemeses.length === 0) reject('it has no faults; give it "nemesis" or "schedule"');
  return roundOfScenario(resolved, recipe);
}
