/**
 * The short seeds of a server target: bursts, step faults and brief faults. An operation costs CPU time and
 * waiting does not, so each of these seeds has a few hundred operations, however long it lasts.
 */
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Random } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import { isCrash, isCrashPoint } from '../../run/adaptive/kinds.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { Shape } from '../../views/shape.ts';
import { inTurn } from './in-turn.ts';
import { areOpen, type Choice } from './strategies.ts';

type Load = Required<Pick<ScenarioInput, 'rate' | 'timeLimitS'>> & Partial<ScenarioInput>;

/** Enough clients that some are free while others wait for a held reply or a dead node. */
const CONCURRENCY = '24';
/**
 * Many requests for the same keys are in flight at once, which shows races that need no fault. They are more
 * than a connection pool serves at a time.
 */
export const BURST_LOAD: Load = { rate: 2000, timeLimitS: 0.1, concurrency: '64', opTimeoutS: 10 };

/** A reset or a kill needs no time, so the seeds with long intervals have only the faults that do. */
const DELAYS = ['hold-step', 'pause-step'];
/** The longest delay is two intervals: enough for a race, for a query's timeout, and for a lease. */
const RACE_STEPS: Load = {
  nemesisIntervalS: 0.25,
  rate: 100,
  timeLimitS: 2,
  opTimeoutS: 5,
  nemesisTargets: [],
};
const TIMEOUT_STEPS: Load = {
  nemesisIntervalS: 3,
  rate: 15,
  timeLimitS: 12,
  opTimeoutS: 10,
  nemesisTargets: DELAYS,
};
const LEASE_STEPS: Load = {
  nemesisIntervalS: 18,
  rate: 3,
  timeLimitS: 36,
  opTimeoutS: 60,
  nemesisTargets: DELAYS,
};
const STEP_LOADS = [RACE_STEPS, RACE_STEPS, RACE_STEPS, TIMEOUT_STEPS, TIMEOUT_STEPS, LEASE_STEPS];

const BRIEF_LOAD: Load = { nemesisIntervalS: 1, rate: 40, timeLimitS: 5, opTimeoutS: 5 };
/** An operation of a single node is cheap, and a compaction or a snapshot comes only after many. */
const BUSY_BRIEF_LOAD: Load = { nemesisIntervalS: 0.5, rate: 150, timeLimitS: 5, opTimeoutS: 5 };
/** The outage outlasts the retries of a service. */
const SLOW_BRIEF_LOAD: Load = { nemesisIntervalS: 20, rate: 3, timeLimitS: 50, opTimeoutS: 10 };
const SERVICE_BRIEF_LOADS = [BRIEF_LOAD, BRIEF_LOAD, BRIEF_LOAD, SLOW_BRIEF_LOAD];

export function stepsLoad({ turn, isEarly }: Choice): Load {
  return { ...(isEarly ? RACE_STEPS : inTurn(STEP_LOADS, turn, 'steps')), concurrency: CONCURRENCY };
}

export function briefLoad({ turn, isEarly, shape }: Choice): Load {
  const ofServices = isEarly ? BRIEF_LOAD : inTurn(SERVICE_BRIEF_LOADS, turn, 'brief');
  const load = shape?.kind === 'services' ? ofServices : BUSY_BRIEF_LOAD;
  return { ...load, pace: 'brief', concurrency: CONCURRENCY, nemesisTargets: [] };
}

/**
 * One nemesis per seed, because a restart frees whatever a program has leaked under another fault. Every
 * second seed has a crash, unless the system is replicated: its adaptive seeds have crashes.
 */
export function briefNemesis(possible: readonly Nemesis[], { turn, shape }: Choice): readonly Nemesis[] {
  const crashes = possible.filter((each) => isCrash(each) || isCrashPoint(each));
  const others = possible.filter((each) => !crashes.includes(each));
  if (crashes.length === 0 || others.length === 0) return [inTurn(possible, turn, 'brief')];
  if (shape?.kind === 'replicated') return [inTurn(others, turn, 'brief')];
  return [turn % 2 === 0 ? inTurn(crashes, turn / 2, 'crash') : inTurn(others, (turn - 1) / 2, 'brief')];
}

/**
 * Aims the nemesis of a brief seed: a network fault at one link between two services, while the rest keeps
 * serving, and a disk fault at the nodes that everything needs, because the others tend to have no files.
 */
export function aimed(
  scenario: Scenario,
  { name, needs, parameters = {} }: Nemesis,
  { input, shape, random }: { input: ScenarioInput; shape: Shape | undefined; random: Random },
): Scenario {
  if (shape?.kind !== 'services' || !areOpen(input.nemesisTargets, input.nemesisOptions)) return scenario;
  if (needs[0]!.startsWith('disk.')) return { ...scenario, nemesisTargets: shape.neededNodes };
  if (parameters.from === undefined || shape.links.length === 0) return scenario;
  const [from, to] = random.shuffle(random.pick(shape.links));
  return { ...scenario, nemesisOptions: { [`${name}.from`]: from!, [`${name}.to`]: to! } };
}
