/** Resolves a scenario with rounds. Each round must be a valid scenario by itself. */
import { BadInputError } from '../../core/errors.ts';
import type { Scenario } from '../../core/scenario.ts';
import { ROUNDS_MAX, roundOfScenario, type ScenarioRound, withRounds } from '../../core/scenario-rounds.ts';

type RoundInput = Partial<ScenarioRound>;

/** The part of a scenario's input that concerns its rounds. */
interface RoundsInput
  extends Omit<RoundInput, 'recipe'>,
    Pick<Scenario, 'quiet' | 'rotates' | 'preparedFor'> {
  readonly rounds?: readonly RoundInput[];
}

/** Completes the input without its rounds and its own faults, but with these options. */
type Resolver = (options: RoundInput) => Promise<Scenario>;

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

export async function resolveRounds(input: RoundsInput, resolve: Resolver): Promise<Scenario> {
  const { rounds: given = [], preparedFor = [], nemeses, timeLimitS } = input;
  if (given.length === 0 || given.length > ROUNDS_MAX) reject(`--rounds must have 1 to ${ROUNDS_MAX} rounds`);
  for (const [field, option] of Object.entries(EXCLUDED))
    if (input[field as keyof typeof EXCLUDED] !== undefined)
      reject(`${option} cannot be combined with --rounds`);
  const rounds: ScenarioRound[] = [];
  for (const [index, round] of given.entries())
    rounds.push(await inRound(index, () => resolveRound(round, resolve)));
  // One resolution with all nemeses rejects those that must not meet on one cluster.
  const all = await resolve({ nemeses: rounds.flatMap((round) => round.nemeses) });
  const scenario = withRounds(all, rounds);
  // A stored scenario has both fields, with the values that its rounds imply.
  if (nemeses !== undefined && nemeses.join() !== scenario.nemeses.join())
    reject('--rounds says which faults there are; leave --nemesis out');
  if (timeLimitS !== undefined && timeLimitS !== scenario.timeLimitS)
    reject('each round has its own time limit; leave --time-limit out');
  return preparedFor.length === 0 ? scenario : { ...scenario, preparedFor };
}

async function resolveRound(
  { recipe, nemeses, ...round }: RoundInput,
  resolve: Resolver,
): Promise<ScenarioRound> {
  if (round.timeLimitS === undefined) reject('"time-limit" is missing');
  if (round.pace === 'failover') reject('the pace "failover" needs a run of its own');
  const resolved = await resolve({ ...round, ...(nemeses && !round.schedule && { nemeses }) });
  if (resolved.nemeses.length === 0) reject('it has no faults; give it "nemesis" or "schedule"');
  return roundOfScenario(resolved, recipe);
}
