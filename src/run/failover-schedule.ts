/**
 * The faults and the load that test failover bounds. The nodes go down in turn within one run, so the leader
 * is among them, whichever node that is.
 */
import { inlineSchedule } from '../core/faults/fault-schedule.ts';
import { SCENARIO_RANGES } from '../core/limits.ts';
import type { FailoverBound } from '../core/liveness/declared-bounds.ts';
import { DEFAULT_BOUND_MS } from '../core/liveness/excuses.ts';
import type { NodeId } from '../core/node.ts';
import { isSimulated, nodeIds, type Scenario } from '../core/scenario.ts';
import { sharedByRounds } from '../core/scenario-rounds.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { reproduceCommand } from './reproduce.ts';
import { DEFAULTS, defaultIntervalS } from './resolve.ts';

/** A killed node refuses connections at once, whereas only a timeout detects a paused node. */
export const FAILOVER_FAULTS: readonly string[] = ['kill', 'pause'];
/** A bound applies only to the functions and nodes that have served before the fault. */
const WARM_UP_S = 3;
/** The time that a restart may take before the system begins to settle. */
const RESTART_S = { simulated: 5, real: 10 } as const;
const RATE = { min: 10, max: 100, requestsPerBound: 20 } as const;
/** Some clients must be free while others wait for the node that is down. */
const CONCURRENCY = 24;

type FailoverTest = Required<Pick<Scenario, 'schedule' | 'timeLimitS' | 'recoveryS'>> &
  Pick<Scenario, 'rate' | 'concurrency'>;

/** The nodes whose failure the bound covers. There are none in a cluster that is too small. */
export function coveredNodes(scenario: Scenario, { nodes, nodeCountMin }: FailoverBound): readonly NodeId[] {
  return scenario.nodes < nodeCountMin ? [] : (nodes ?? scenario.nodeNames ?? nodeIds(scenario.nodes));
}

/** Returns undefined if no node can be tested, as when all clients connect to that node. */
export function failoverTest(
  scenario: Scenario,
  bounds: readonly FailoverBound[],
  faults: readonly string[],
): FailoverTest | undefined {
  const isProbed = scenario.workload === TEST_COMMANDS;
  const allNodes = scenario.nodeNames ?? nodeIds(scenario.nodes);
  const observers = isProbed ? allNodes : (scenario.clientNodes ?? allNodes);
  const timeoutS = isProbed ? DEFAULTS.opTimeoutS : scenario.opTimeoutS;
  const outages = faults.flatMap((fault) =>
    bounds.flatMap((bound) =>
      coveredNodes(scenario, bound)
        .filter((node) => observers.some((other) => other !== node))
        // A client may be blocked at the deadline, and its next request must have time to fail too.
        .map((node) => ({ fault, on: [node], forS: Math.ceil(bound.withinS + 2 * timeoutS) + 1 })),
    ),
  );
  const settleS = Math.ceil(scenario.recoverWithinS ?? DEFAULT_BOUND_MS / 1000);
  const gapS = settleS + RESTART_S[isSimulated(scenario) ? 'simulated' : 'real'];
  let timeLimitS = 0;
  const entries = outages.map((outage, i) => {
    const atS = i === 0 ? WARM_UP_S : timeLimitS + gapS;
    timeLimitS = atS + outage.forS;
    return { ...outage, atS };
  });
  if (entries.length === 0 || timeLimitS > SCENARIO_RANGES.timeLimitS.max) return undefined;
  const neededRate = Math.ceil(RATE.requestsPerBound / Math.min(...bounds.map(({ withinS }) => withinS)));
  // Exponential backoff can wait as long again after the heal, unless the target promises otherwise.
  const backoffS = scenario.recoverWithinS === undefined ? Math.max(...outages.map(({ forS }) => forS)) : 0;
  return {
    schedule: inlineSchedule(entries),
    timeLimitS,
    recoveryS: Math.min(Math.max(scenario.recoveryS, backoffS), SCENARIO_RANGES.recoveryS.max),
    rate: isProbed ? scenario.rate : Math.min(Math.max(RATE.min, neededRate), RATE.max),
    concurrency: isProbed ? scenario.concurrency : Math.max(CONCURRENCY, observers.length),
  };
}

/** The command that runs the scenario's system with a test of the bound, in place of its own faults. */
export function failoverCommand(scenario: Scenario, bound: FailoverBound): string | undefined {
  const test = failoverTest(scenario, [bound], FAILOVER_FAULTS);
  if (test === undefined) return undefined;
  const shared = sharedByRounds(scenario);
  const { pace: _pace, quiet: _quiet, recoveryRate: _rate, shortRecovery: _short, ...system } = shared;
  return reproduceCommand({
    ...system,
    ...test,
    nemeses: FAILOVER_FAULTS,
    nemesisIntervalS: defaultIntervalS(FAILOVER_FAULTS),
    nemesisTargets: [],
    nemesisOptions: {},
    rotates: false,
    triggers: [],
    forks: [],
    earlierRecoveries: [],
  });
}
