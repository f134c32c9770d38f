/** What to run: a target, a workload, faults and a deployment, with every option resolved. */

import type { FaultSchedule } from './faults/fault-schedule.ts';
import type { Hosts } from './hosts.ts';
import type { KubernetesAccess } from './kubernetes-access.ts';
import type { FailoverBound } from './liveness/declared-bounds.ts';
import type { NativeFallback } from './native-fallback.ts';
import type { NodeId } from './node.ts';
import type { Fork } from './random.ts';
import type { CheckAnomaly } from './resources.ts';
import type { ChosenSettings } from './setting.ts';
import type { WhatIf } from './what-if.ts';
import type { KeyPoolOptions } from './workload.ts';

/** The last `lengthS` seconds of every `everyS` are without faults, so that the system can recover. */
export interface QuietWindows {
  readonly lengthS: number;
  readonly everyS: number;
}

/** A recovery period, which counts from the last heal. */
export interface RecoveryPeriod {
  readonly recoveryS: number;
  readonly recoveryRate?: number;
  /** Set if final reads come between this period and the next. */
  readonly hasFinalReads?: true;
}

/** The forms in which a simulated failure runs on a real deployment; see `engine/transfer/forms.ts`. */
export const TRANSFER_FORMS = ['plan', 'faults', 'scenario'] as const;
export type TransferForm = (typeof TRANSFER_FORMS)[number];

export interface Scenario extends KeyPoolOptions {
  /** Name of a bundled target, or path of a module. */
  readonly target: string;
  /** The name of a workload, or the path of a module. */
  readonly workload: string;
  /** Set if `workload` names one of the target's own `workloads`. */
  readonly isWorkloadInTarget?: true;
  /** Checkers to run in addition to those of the workload. */
  readonly extraCheckers?: readonly string[];
  /** Overrides of the workload's checker options, by `NAME` or `CHECKER.NAME`. */
  readonly checkerOptions?: Readonly<Record<string, string | number | boolean>>;
  /** False if the target's state invariants are turned off, so that only the history is checked. */
  readonly invariants?: false;
  readonly nemeses: readonly string[];
  /** Selectors that narrow the nemeses' targets; empty for all. */
  readonly nemesisTargets: readonly string[];
  readonly nemesisIntervalS: number;
  /** Sizes and aims of the faults, by `NAME` or `NEMESIS.NAME`, as in `{ delay: '2s', from: 'api' }`. */
  readonly nemesisOptions?: Readonly<Record<string, string | number>>;
  /** Fault-free windows; if omitted, faults are continuous. */
  readonly quiet?: QuietWindows;
  /** Use one nemesis per round between two such windows, in turn, and then all together. */
  readonly rotates?: boolean;
  /** Faults at fixed times, instead of a random schedule. */
  readonly schedule?: FaultSchedule;
  /** Events at which further faults are injected; see `trigger.ts`. */
  readonly triggers?: readonly string[];
  /** Set if the faults follow the system's progress, and not the clock. Unless `brief`, so does the load. */
  readonly pace?: 'adaptive' | 'brief' | 'failover';
  /**
   * The faults and the load of each round; see docs/reference/search.md#rounds. `nemeses` then has those of
   * all rounds, and `timeLimitS` is the sum of their limits.
   */
  readonly rounds?: readonly ScenarioRound[];
  /** The capabilities that the cluster is also prepared for, because of rounds that never began. */
  readonly preparedFor?: readonly string[];
  /** Deployment: `sim`, `local`, … */
  readonly on: string;
  /** Set if the run is simulated although the target's default deployment is a real one. */
  readonly isRealByDefault?: true;
  /** Set if manifests came from standard input, which is not stored. */
  readonly hasPipedManifests?: true;
  /** A planted bug of the target, or null for the correct program. */
  readonly bug: string | null;
  /** All settings of the target. */
  readonly settings: ChosenSettings;
  readonly nodes: number;
  /** Only if the nodes are not named `n1`, `n2`, … */
  readonly nodeNames?: readonly NodeId[];
  /** Only if clients connect to some of the nodes. Thread t connects to entry t modulo the length. */
  readonly clientNodes?: readonly NodeId[];
  /** The hosts of the nodes, for deployments on existing machines. */
  readonly hosts?: Hosts;
  /** The cluster of a run on Kubernetes. */
  readonly kubernetes?: KubernetesAccess;
  readonly concurrency: number;
  /** Operations per second that all clients together attempt. */
  readonly rate: number;
  /** Real runs: `rate` is an upper limit, and the load falls below it while the machine is overloaded. */
  readonly fitsRate?: true;
  /** The rate after the time limit, if it differs. */
  readonly recoveryRate?: number;
  /** Seconds of load with faults; recovery and final reads come after. */
  readonly timeLimitS: number;
  /** Only without faults: the load ends after this many operations, if that is before the time limit. */
  readonly opLimit?: number;
  /** Seconds after the last heal within which the system must respond again. */
  readonly recoveryS: number;
  /** The periods that the run goes through before it is extended to `recoveryS` and `recoveryRate`. */
  readonly earlierRecoveries?: readonly RecoveryPeriod[];
  /** The recovery bound, from `--recover-within` or the target. */
  readonly recoverWithinS?: number;
  /** The failover bounds that the target declares. */
  readonly failoverBounds?: readonly FailoverBound[];
  /** Set if the load of a recovery period ends once the system has recovered. */
  readonly shortRecovery?: true;
  /** Seconds that the clients wait before their first operation, once the nodes are ready. */
  readonly loadDelayS?: number;
  readonly opTimeoutS: number;
  /** Seconds for a node to start and get ready, in place of the target's limits and the defaults. */
  readonly startTimeoutS?: number;
  /**
   * For servers. If false, their files are synced before the load. Runs of 0.3.0 and earlier lack the field,
   * and replay as they ran: without that sync.
   */
  readonly testsFirstStart?: boolean;
  /** The Node programs that run natively. A run finds them, and stores them for its replays. */
  readonly nativeFallbacks?: readonly NativeFallback[];
  readonly opsPerKey: number;
  /** Keys in use at a time; 0: the workload chooses. */
  readonly keyCount: number;
  /** Values that the `queue` workload enqueues before its first dequeue. By default the seed decides. */
  readonly backlog?: number;
  /** Counters get amounts up to 5, and no new key replaces them. */
  readonly smallCounters?: boolean;
  /** Consistency models that transactions must satisfy; empty for the workload's default. */
  readonly consistencyModels: readonly string[];
  /** For the workload `resources`: the complete description of each resource, with its placeholders. */
  readonly resources?: Readonly<Record<string, unknown>>;
  /** The digest of the descriptions from which `resources` was learned, and what that check has seen. */
  readonly learning?: {
    readonly digest: string;
    readonly notes: readonly string[];
    readonly anomalies?: readonly CheckAnomaly[] | undefined;
  };
  readonly seed: number;
  /** The reproduction file that is being replayed. */
  readonly file?: string;
  /** Set by `replay --on`: the path of the simulated failure, and the form in which it runs. */
  readonly transfer?: { readonly source: string; readonly form: TransferForm };
  /** Re-seeding points: the branches of a guided soak, and those of `shrink` and `explain`. */
  readonly forks?: readonly Fork[];
  /** Limits the `wait` of a described client for missing effects; set only while a run is being shrunk. */
  readonly effectsWaitS?: number;
  /** Counterfactual overrides; set only by `explain`. */
  readonly whatIf?: WhatIf;
}

export const ROUND_FIELDS = [
  'nemeses',
  'nemesisTargets',
  'nemesisIntervalS',
  'nemesisOptions',
  'schedule',
  'triggers',
  'pace',
  'rate',
  'timeLimitS',
] as const;

/** The options of one round. Each has the meaning that it has in a scenario without rounds. */
export interface ScenarioRound extends Pick<Scenario, (typeof ROUND_FIELDS)[number]> {
  /** The recipe from which a soak has drawn the round. It is only a label. */
  readonly recipe?: string;
}

/** The names of `count` nodes: `n1`, `n2`, … */
export function nodeIds(count: number): NodeId[] {
  return Array.from({ length: count }, (_, i) => `n${i + 1}`);
}

/** Length of the load in milliseconds of run time, excluding final reads. */
export function loadMsOf({ timeLimitS, recoveryS, nemeses }: Scenario): number {
  return (timeLimitS + (nemeses.length === 0 ? 0 : recoveryS)) * 1000;
}

/** Whether the load mostly ends long before its time limit: after its last operation, or after a failover. */
export function endsBeforeTimeLimit({ opLimit, pace }: Scenario): boolean {
  return opLimit !== undefined || pace === 'failover';
}

/** For a run whose verdict no longer run will confirm. */
export function withWholeRecovery(scenario: Scenario): Scenario {
  const { shortRecovery: _short, earlierRecoveries: _earlier, ...whole } = scenario;
  return whole;
}

/** The period with which a run ends, and by which it is checked. */
export function lastRecovery({ recoveryS, recoveryRate }: Scenario): RecoveryPeriod {
  return recoveryRate === undefined ? { recoveryS } : { recoveryS, recoveryRate };
}

/** The scenario with these periods in place of its own. There must be at least one. */
export function withRecoveryPeriods(scenario: Scenario, periods: readonly RecoveryPeriod[]): Scenario {
  const { recoveryRate: _rate, earlierRecoveries: _earlier, ...rest } = scenario;
  const { hasFinalReads: _, ...last } = periods.at(-1)!;
  return { ...rest, ...last, ...(periods.length > 1 && { earlierRecoveries: periods.slice(0, -1) }) };
}

/** The scenario as it was before its recovery was extended. The extended run starts exactly as this one. */
export function withFirstRecovery(scenario: Scenario): Scenario {
  const first = scenario.earlierRecoveries?.[0];
  return first === undefined ? scenario : withRecoveryPeriods(scenario, [first]);
}

/** The name of the deterministic deployment. */
export const SIMULATOR = 'sim';

/** For callers that have only a scenario or its summary. A deployment is asked for `deterministic`. */
export function isSimulated({ on }: Pick<Scenario, 'on'>): boolean {
  return on === SIMULATOR;
}

/** Whether the run replays a reproduction file, which has only the load and faults that a failure needs. */
export function isShrunk({ file }: Pick<Scenario, 'file'>): boolean {
  return file !== undefined;
}

/** The anomalies of the check that count for the run. A shrunk run or a what-if tests only one failure. */
export function checkAnomaliesOf(scenario: Scenario): readonly CheckAnomaly[] {
  return isShrunk(scenario) || scenario.whatIf !== undefined ? [] : (scenario.learning?.anomalies ?? []);
}

/** Names a run beside its shrunk form. `explain` shows a real and a simulated run, each with such a form. */
export function originalRunText(scenario: Pick<Scenario, 'on'>): string {
  return isSimulated(scenario) ? 'the original simulated run' : `the original run on ${scenario.on}`;
}

export function nodesOfScenario({ nodeNames, nodes }: Scenario): readonly string[] {
  return nodeNames ?? nodeIds(nodes);
}

/**
 * The number of a run's nodes, if shrinking has reduced it or may have done so. A reproduction file does not
 * record how many nodes the run had from which it was made.
 */
export function shrunkNodeCountOf(scenario: Scenario, original: Scenario = scenario): number | undefined {
  const count = nodesOfScenario(scenario).length;
  return isShrunk(original) || count < nodesOfScenario(original).length ? count : undefined;
}
