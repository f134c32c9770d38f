/**
 * The schedule of a run. Clients generate load throughout. Once the first operation has succeeded, the
 * nemeses inject faults until the time limit, in rounds or at fixed times. Then they heal all faults while
 * the load continues for the recovery period. Make-up faults (see `main-phase.ts`) and final reads follow.
 */

import type { Nemesis, NemesisOptions } from '../core/faults/nemesis.ts';
import { areTriggeredFaultsLong, type TriggerSource } from '../core/faults/trigger.ts';
import type { GeneratorLike } from '../core/generator.ts';
import { afterFirstSuccess } from '../core/generators/after-first-success.ts';
import { any } from '../core/generators/any.ts';
import { between } from '../core/generators/between.ts';
import { concat } from '../core/generators/concat.ts';
import { lazy } from '../core/generators/lazy.ts';
import type { Gap } from '../core/generators/paced.ts';
import { clients, nemesis as onNemesis } from '../core/generators/routing.ts';
import { sleep } from '../core/generators/sleep.ts';
import { spaced } from '../core/generators/spaced.ts';
import { stagger } from '../core/generators/stagger.ts';
import { synchronize } from '../core/generators/synchronize.ts';
import type { History } from '../core/history/history.ts';
import { type Plan, type PlannedLoad, planGenerator } from '../core/plan.ts';
import { type Scenario, withFirstRecovery } from '../core/scenario.ts';
import { settingsInForce } from '../core/setting.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { NS_PER_S } from '../core/time.ts';
import { isServer, traitsOf } from '../target/kinds.ts';
import { clientNodesOf } from '../target/server-target.ts';
import { Activity } from './adaptive/activity.ts';
import { adaptiveFaults } from './adaptive/faults.ts';
import { isDistortion } from './adaptive/kinds.ts';
import { adaptiveLoad } from './adaptive/load.ts';
import type { Parts } from './assemble.ts';
import { responseDueNs } from './awaited-response.ts';
import { briefFaults } from './brief-faults.ts';
import { declaredOperations } from './declared-operations.ts';
import { repeatedFaults } from './elastic-plan.ts';
import type { FittedRate } from './fitted-rate.ts';
import { heldFault, loadSlowdown } from './held-fault.ts';
import { MAKE_UP_ATTEMPTS_MAX, mainPhase } from './main-phase.ts';
import { needsOutageLimit, withOutageLimit } from './outage-limit.ts';
import { RecoveryPeriods, withEnding } from './recovery-periods.ts';
import { repeatedHeals } from './repeated-heals.ts';
import { optionsFor, parametersOf } from './resolve/fault-parameters.ts';
import { selectorsAmong } from './resolve/node-targets.ts';
import { type Round, roundsOf } from './rounds.ts';
import { firstFault, type OptionsOf, scheduledFaults } from './scheduled-faults.ts';
import type { ShortRecovery } from './short-recovery.ts';
import { triggeredFaults } from './triggered-faults.ts';

/** The longest make-up attempt: the fault lasts two thirds of it, and the system settles in the rest. */
const ATTEMPT_S_MAX = 3;
/** Under an adaptive pace, the nemeses that cannot follow it act this much less often, to allow progress. */
const ADAPTIVE_SLOWDOWN = 2;

/** What the schedule may read of the run in progress. */
export interface LiveRun {
  /** The workload's final reads may depend on it. */
  readonly history: History;
  readonly triggers?: TriggerSource | undefined;
  /** Set if the run has a pace. */
  readonly activity?: Activity | undefined;
  /** Receives the name of each nemesis for which the run is extended. */
  readonly extendedFor?: Set<string>;
  readonly shortRecovery?: ShortRecovery | undefined;
  readonly fittedRate?: FittedRate | undefined;
  readonly periods?: RecoveryPeriods;
  /** Called once no operation is in flight before the final reads, possibly several times. */
  readonly skipsFinalReads?: () => boolean;
}

/** The faults of a `pattern` replace those that the nemeses would generate. */
export function scheduleOf(extended: Scenario, parts: Parts, live: LiveRun, pattern?: Plan): GeneratorLike {
  const scenario = withFirstRecovery(extended);
  const { history, triggers, activity, periods = new RecoveryPeriods(extended) } = live;
  const { nemeses, workload } = parts;
  const workloadOptions = () => ({ ...parts.workloadOptions, recoveryS: periods.current.recoveryS });
  const target = parts.target.plugin;
  const hasLateDuplicates = target.kind === 'env' && parts.capabilities.includes('net.late-duplicates');
  const settings = settingsInForce(target.settings, scenario.settings);
  const lateDuplicatesMs = hasLateDuplicates ? (target.lateDuplicatesMs?.(settings) ?? 0) : 0;
  const recoveryS = nemeses.length === 0 || workload.recoversWithoutLoad ? 0 : scenario.recoveryS;
  const faultsOf = workload.recoversWithoutLoad ? faultsUntilLastUpdate : regularFaults;
  const declared = declaredOperations(target, parts.layout);
  const optionsOf: OptionsOf = (nemesis, given) => ({
    intervalMs: scenario.nemesisIntervalS * 1000,
    targets: selectorsAmong(scenario.nemesisTargets, parts.layout),
    parameters: parametersOf(
      nemesis,
      { ...optionsFor(nemesis.name, scenario.nemesisOptions), ...given },
      parts.layout,
    ),
    capabilities: parts.capabilities,
    lateDuplicatesMs,
    ...(isServer(target) && { clientNodes: clientNodesOf(target, scenario.nodes) }),
    ...(declared && { declared }),
  });
  const isRealTime = parts.deployment.deterministic !== true;
  // A pace limits outages by itself. A test command may run for long, which is no outage.
  const limitsOutages = isRealTime && activity === undefined && workload.name !== TEST_COMMANDS;
  const service = limitsOutages
    ? new Activity(history, scenario.clientNodes ?? parts.nodes, scenario.concurrency)
    : undefined;
  const healingOf = (some: readonly Nemesis[]): GeneratorLike => healing({ nemeses: some, optionsOf });
  const untilHealed = (generator: GeneratorLike): GeneratorLike =>
    isRealTime || isServer(target)
      ? concat(generator, repeatedHeals({ history, nemeses, healing: healingOf }))
      : generator;
  const isHeld = scenario.pace === 'failover' && pattern === undefined;
  const held = (beginNs: number): GeneratorLike => {
    const endNs = beginNs + scenario.timeLimitS * NS_PER_S;
    return heldFault({ history, nemeses, clientNodes: scenario.clientNodes ?? parts.nodes, beginNs, endNs });
  };
  const faults = (startNs: number) =>
    onNemesis(
      untilHealed(
        pattern
          ? concat(repeatedFaults(pattern, startNs + scenario.timeLimitS * NS_PER_S), healingOf(nemeses))
          : isHeld
            ? concat(held(startNs), healingOf(nemeses))
            : faultsOf(scenario, { nemeses, triggers, activity, optionsOf, isRealTime, service }, startNs),
      ),
    );
  const main = mainPhase({
    load: loadOf(scenario, workload.generator(workloadOptions()), { ...live, periods }),
    loadNs: (scenario.timeLimitS + recoveryS) * NS_PER_S,
    opLimit: scenario.opLimit,
    faults: nemeses.length === 0 ? null : afterFirstSuccess(scenario.timeLimitS * NS_PER_S, faults),
    recoveryNs: recoveryS * NS_PER_S,
    waitsForHeals: isRealTime || traitsOf(target).isExternal || scenario.schedule !== undefined,
    endsWithFaults: isHeld,
    short: recoveryS > 0 ? live.shortRecovery : undefined,
    // A schedule file lists exactly the faults that the user wants.
    required: (scenario.schedule ?? pattern) === undefined ? nemeses : [],
    faultMsMin: (1000 * attemptSOf(scenario)) / 2,
    makeUpFault: (nemesis, nowNs) => {
      live.extendedFor?.add(nemesis.name);
      return untilHealed(makeUpFault(scenario, nemesis, { ...optionsOf(nemesis), isMakeUp: true }, nowNs));
    },
  });
  const readsBack = traitsOf(target).isExternal && nemeses.length > 0;
  const final = workload.finalGenerator ?? (readsBack ? workload.readBack : undefined);
  const whole = withEnding(main, {
    periods,
    finalReads: final
      ? lazy(() =>
          live.skipsFinalReads?.() ? null : clients(final.call(workload, workloadOptions(), history)),
        )
      : null,
    areReadsRepeatable: workload.hasRepeatableFinalReads === true,
    responseDueNs: isRealTime && recoveryS > 0 ? () => responseDueNs(history) : undefined,
  });
  const delayNs = Math.round((scenario.loadDelayS ?? 0) * NS_PER_S);
  return delayNs === 0 ? whole : concat(onNemesis(sleep(delayNs)), synchronize(whole));
}

export function plannedSchedule(plan: Plan, load: PlannedLoad | undefined, parts: Parts): GeneratorLike {
  if (load === undefined) return planGenerator(plan);
  const generated = stagger(load.meanGapNs, parts.workload.generator(parts.workloadOptions));
  return any(planGenerator(plan), clients(between(load, generated)));
}

function loadOf(scenario: Scenario, load: GeneratorLike, live: LiveRun): GeneratorLike {
  const activity = scenario.pace === 'adaptive' ? live.activity : undefined;
  if (activity === undefined && scenario.recoveryRate === undefined)
    return paced(scenario, Infinity, load, live);
  // The time limit counts from the first operation, which waits until the servers are ready.
  return lazy(({ timeNs, random }) => {
    const endNs = timeNs + scenario.timeLimitS * NS_PER_S;
    const paceRest = (rest: GeneratorLike): GeneratorLike => paced(scenario, endNs, rest, live);
    if (activity === undefined) return paceRest(load);
    const meanGapNs = NS_PER_S / scenario.rate;
    return adaptiveLoad({ activity, meanGapNs, fittedRate: live.fittedRate, endNs, paceRest }, load, random);
  });
}

function paced(
  { rate: rateMax, recoveryRate, pace }: Scenario,
  endNs: number,
  load: GeneratorLike,
  { shortRecovery, fittedRate, periods, activity }: LiveRun,
): GeneratorLike {
  const gapNsMax = (timeNs: number): number => {
    const rate = fittedRate?.current ?? rateMax;
    const gapNsAt = (wanted: number): number =>
      (2 * NS_PER_S) / Math.min(wanted, fittedRate?.overloadLimit ?? Infinity);
    if (periods?.isExtended) return gapNsAt(periods.current.recoveryRate ?? rate);
    if (recoveryRate === undefined) return Math.round((2 * NS_PER_S) / rate);
    return gapNsAt(timeNs < endNs ? rate : Math.max(recoveryRate, shortRecovery?.rateMin ?? 0));
  };
  const slowedGapNsMax = (timeNs: number): number =>
    Math.round(gapNsMax(timeNs) * loadSlowdown(activity!, timeNs));
  const slows = (): boolean => pace === 'failover' && activity !== undefined && !periods?.isExtended;
  const gapNs: Gap = (random, { timeNs }) => random.int((slows() ? slowedGapNsMax : gapNsMax)(timeNs));
  // At a constant rate, the gaps are exactly those of `stagger`, on which recorded seeds depend.
  return spaced({ firstNs: recoveryRate === undefined ? -Infinity : 0, gapNs }, load);
}

/** The nemeses, and what they are run with. */
interface Injection extends Pick<Parts, 'nemeses'>, Pick<LiveRun, 'triggers' | 'activity'> {
  readonly optionsOf: OptionsOf;
  readonly isRealTime?: boolean;
  /** Set if the nemeses must not keep the system down. */
  readonly service?: Activity | undefined;
}

function regularFaults(scenario: Scenario, injection: Injection, startNs: number): GeneratorLike {
  const { schedule } = scenario;
  if (schedule !== undefined)
    return concat(scheduledFaults(schedule.faults, injection, startNs), healing(injection));
  const intervalMs = scenario.nemesisIntervalS * 1000;
  const rounds = roundsOf(scenario, injection.nemeses, startNs);
  const ofRound = scenario.pace === 'brief' ? briefFaultsOfRound : faultsOfRound;
  return concat(...rounds.map((round) => ofRound(round, intervalMs, injection)));
}

/** Ends with one fault of each nemesis, so that only a system that retries by itself can converge. */
function faultsUntilLastUpdate(scenario: Scenario, injection: Injection, startNs: number): GeneratorLike {
  const { schedule, quiet, timeLimitS, nemesisIntervalS } = scenario;
  if (schedule !== undefined || quiet !== undefined) return regularFaults(scenario, injection, startNs);
  const { nemeses, optionsOf } = injection;
  const regularS = timeLimitS - Math.min(nemesisIntervalS, timeLimitS / 4);
  const [beginNs, endNs] = [Math.round(startNs + regularS * NS_PER_S), startNs + timeLimitS * NS_PER_S];
  return concat(
    regularFaults({ ...scenario, timeLimitS: regularS }, injection, startNs),
    between({ beginNs, endNs }, any(...nemeses.map((each) => firstFault(each, optionsOf(each))))),
    between({ beginNs: endNs, endNs: Infinity }, healing(injection)),
  );
}

/** A trigger chooses the size and the aim of its fault, and so would override the user's parameters. */
function triggerableOf(nemeses: readonly Nemesis[], optionsOf: Injection['optionsOf']): Nemesis[] {
  return nemeses.filter(
    (each) => each.triggered !== undefined && Object.keys(optionsOf(each).parameters ?? {}).length === 0,
  );
}

function faultsOfRound(
  { beginNs, endNs, nemeses }: Round,
  intervalMs: number,
  { triggers, activity, optionsOf, isRealTime = false, service }: Injection,
): GeneratorLike {
  const intervalNs = Math.min(intervalMs * 1e6, (endNs - beginNs) / 4);
  const areReplaced = triggers !== undefined && areTriggeredFaultsLong(intervalMs);
  const triggerable = triggerableOf(nemeses, optionsOf);
  const adaptive = activity === undefined ? [] : nemeses.filter((each) => each.triggered !== undefined);
  const regular = nemeses.filter(
    (each) =>
      (!adaptive.includes(each) || isDistortion(each)) && !(areReplaced && triggerable.includes(each)),
  );
  const faultyNodes = regular.map(() => new Set<string>());
  // Staggered starts: otherwise every run would open with the same burst of simultaneous faults.
  const faultsFrom = (fromNs: number): GeneratorLike[] =>
    regular.map((each, i) => {
      const firstNs = fromNs + Math.round(intervalNs * (1 + i / nemeses.length));
      const slowed = activity !== undefined && { intervalMs: ADAPTIVE_SLOWDOWN * intervalMs };
      const options = { ...optionsOf(each), ...slowed, faultyNodes: faultyNodes[i]! };
      return between({ beginNs: firstNs, endNs }, each.generator(options));
    });
  const faults =
    service === undefined || !needsOutageLimit(regular)
      ? faultsFrom(beginNs)
      : [
          withOutageLimit({
            round: { beginNs, endNs },
            intervalNs,
            service,
            faultsFrom: (fromNs) => any(...faultsFrom(Math.round(fromNs))),
            healing: () => healing({ nemeses, optionsOf }),
          }),
        ];
  const aimed =
    activity !== undefined
      ? adaptiveFaults({
          activity,
          nemeses: adaptive,
          optionsOf,
          triggers,
          intervalNs: Math.round(intervalNs),
          isRealTime,
        })
      : triggers === undefined
        ? null
        : triggeredFaults(triggers, triggerable, intervalMs);
  return concat(between({ beginNs, endNs }, any(...faults, aimed)), healing({ nemeses, optionsOf }));
}

function briefFaultsOfRound(
  { beginNs, endNs, nemeses }: Round,
  intervalMs: number,
  { triggers, activity, optionsOf }: Injection,
): GeneratorLike {
  const areReplaced = triggers !== undefined && areTriggeredFaultsLong(intervalMs);
  const triggerable = triggerableOf(nemeses, optionsOf);
  const regular = nemeses.filter((each) => !(areReplaced && triggerable.includes(each)));
  const brief = briefFaults({
    activity: activity!,
    nemeses: regular,
    optionsOf,
    intervalNs: intervalMs * 1e6,
  });
  // Right after a heal, a trigger would meet only the retries of the previous outage.
  const isReady = (): boolean => !areReplaced || activity!.refresh().progressNs.length > 0;
  const triggered =
    triggers === undefined ? null : triggeredFaults(triggers, triggerable, intervalMs, isReady);
  return concat(between({ beginNs, endNs }, any(brief, triggered)), healing({ nemeses, optionsOf }));
}

/** Attempts are sized so that a nemesis that cannot take effect costs about one more time limit at most. */
function attemptSOf({ timeLimitS }: Scenario): number {
  return Math.min(ATTEMPT_S_MAX, timeLimitS / MAKE_UP_ATTEMPTS_MAX);
}

function makeUpFault(
  scenario: Scenario,
  nemesis: Nemesis,
  options: NemesisOptions,
  nowNs: number,
): GeneratorLike {
  const attemptNs = attemptSOf(scenario) * NS_PER_S;
  return concat(
    between({ beginNs: nowNs, endNs: nowNs + Math.ceil(attemptNs) }, firstFault(nemesis, options)),
    sleep((2 * attemptNs) / 3),
    nemesis.finalGenerator(options),
    sleep(attemptNs / 3),
  );
}

function healing({ nemeses, optionsOf }: Injection): GeneratorLike {
  const inOrder = nemeses.toSorted((a, b) => Number(a.endsLast ?? false) - Number(b.endsLast ?? false));
  return concat(...inOrder.map((each) => each.finalGenerator(optionsOf(each))));
}
