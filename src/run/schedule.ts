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
import { clients, nemesis as onNemesis } from '../core/generators/routing.ts';
import { sleep } from '../core/generators/sleep.ts';
import { stagger } from '../core/generators/stagger.ts';
import { synchronize } from '../core/generators/synchronize.ts';
import type { History } from '../core/history/history.ts';
import { type Plan, type PlannedLoad, planGenerator } from '../core/plan.ts';
import { type Scenario, withFirstRecovery } from '../core/scenario.ts';
import { NS_PER_S } from '../core/time.ts';
import { isServer, traitsOf } from '../target/kinds.ts';
import { adaptiveFaults } from './adaptive/faults.ts';
import { isDistortion } from './adaptive/kinds.ts';
import type { Parts } from './assemble.ts';
import { responseDueNs } from './awaited-response.ts';
import { briefFaults } from './brief-faults.ts';
import { repeatedFaults } from './elastic-plan.ts';
import type { FaultPacing } from './fault-pacing.ts';
import { heldFault } from './held-fault.ts';
import { type Injection, injections } from './injection.ts';
import { type LivePace, pacedLoad } from './load-pace.ts';
import { MAKE_UP_ATTEMPTS_MAX, type MainPhaseOptions, mainPhase } from './main-phase.ts';
import { needsOutageLimit, withOutageLimit } from './outage-limit.ts';
import { type Ending, RecoveryPeriods, withEnding } from './recovery-periods.ts';
import { repeatedHeals } from './repeated-heals.ts';
import type { RoundFaults } from './round-sequence.ts';
import { type Round, roundsOf } from './rounds.ts';
import { firstFault, scheduledFaults } from './scheduled-faults.ts';
import { triggeredFaults } from './triggered-faults.ts';

/** The longest make-up attempt: the fault lasts two thirds of it, and the system settles in the rest. */
const ATTEMPT_S_MAX = 3;
/** Under an adaptive pace, the nemeses that cannot follow it act this much less often, to allow progress. */
const ADAPTIVE_SLOWDOWN = 2;

/** What the schedule may read of the run in progress. */
export interface LiveRun extends LivePace, Pick<MainPhaseOptions, 'onRecovery' | 'hasFailed'> {
  /** The workload's final reads may depend on it. */
  readonly history: History;
  readonly triggers?: TriggerSource | undefined;
  readonly pacing?: FaultPacing | undefined;
  /** Receives the name of each nemesis for which the run is extended. */
  readonly extendedFor?: Set<string>;
  /** Called once no operation is in flight before the final reads, possibly several times. */
  readonly skipsFinalReads?: () => boolean;
  readonly stepDownDueNs?: Ending['stepDownDueNs'];
}

/** The faults of a `pattern` replace those that the nemeses would generate. */
export function scheduleOf(extended: Scenario, parts: Parts, live: LiveRun, pattern?: Plan): GeneratorLike {
  const scenario = withFirstRecovery(extended);
  const { history, rounds, periods = new RecoveryPeriods(extended) } = live;
  const { nemeses, workload } = parts;
  const workloadOptions = () => ({ ...parts.workloadOptions, recoveryS: periods.current.recoveryS });
  const target = parts.target.plugin;
  const recoveryS = nemeses.length === 0 || workload.recoversWithoutLoad ? 0 : scenario.recoveryS;
  const faultsOf = workload.recoversWithoutLoad ? faultsUntilLastUpdate : regularFaults;
  const injectionOf = injections(scenario, parts, live);
  const injection = injectionOf(scenario, nemeses);
  const { optionsOf, isRealTime } = injection;
  const untilHealed = (generator: GeneratorLike, own = injection): GeneratorLike => {
    const healingOf = (some: readonly Nemesis[]): GeneratorLike => healing({ ...own, nemeses: some });
    return isRealTime || isServer(target)
      ? concat(generator, repeatedHeals({ history, nemeses: own.nemeses, healing: healingOf }))
      : generator;
  };
  const isHeld = scenario.pace === 'failover' && pattern === undefined;
  const held = (beginNs: number): GeneratorLike => {
    const endNs = beginNs + scenario.timeLimitS * NS_PER_S;
    return heldFault({ history, nemeses, clientNodes: scenario.clientNodes ?? parts.nodes, beginNs, endNs });
  };
  const faults = (startNs: number) =>
    onNemesis(
      untilHealed(
        pattern
          ? concat(repeatedFaults(pattern, startNs + scenario.timeLimitS * NS_PER_S), healing(injection))
          : isHeld
            ? concat(held(startNs), healing(injection))
            : faultsOf(scenario, injection, startNs),
      ),
    );
  const roundFaults: RoundFaults = {
    regular(round) {
      const own = injectionOf(round.scenario, round.nemeses);
      return untilHealed(regularFaults(round.scenario, own, round.beginNs), own);
    },
    makeUp(round, nemesis) {
      const own = injectionOf(round.scenario, [nemesis]);
      const options = { ...own.optionsOf(nemesis), isMakeUp: true };
      return untilHealed(
        synchronize(
          lazy(({ timeNs }) => concat(sleep(0), makeUpFault(round.scenario, nemesis, options, timeNs))),
        ),
        own,
      );
    },
  };
  const faultPhase =
    rounds === undefined
      ? {
          loadNs: (scenario.timeLimitS + recoveryS) * NS_PER_S,
          faults: nemeses.length === 0 ? null : afterFirstSuccess(scenario.timeLimitS * NS_PER_S, faults),
          endsWithFaults: isHeld,
          // A schedule file lists exactly the faults that the user wants.
          required: (scenario.schedule ?? pattern) === undefined ? nemeses : [],
        }
      : {
          loadNs: Infinity,
          faults: afterFirstSuccess(firstSuccessNs(scenario), () => onNemesis(rounds.faults(roundFaults))),
          endsWithFaults: true,
          required: [],
        };
  const main = mainPhase({
    ...faultPhase,
    load: pacedLoad(scenario, workload.generator(workloadOptions()), { ...live, periods }),
    opLimit: scenario.opLimit,
    recoveryNs: recoveryS * NS_PER_S,
    waitsForHeals: isRealTime || traitsOf(target).isExternal || scenario.schedule !== undefined,
    short: recoveryS > 0 ? live.shortRecovery : undefined,
    onRecovery: live.onRecovery,
    hasFailed: live.hasFailed,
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
    stepDownDueNs: final && recoveryS > 0 ? live.stepDownDueNs : undefined,
  });
  const delayNs = Math.round((scenario.loadDelayS ?? 0) * NS_PER_S);
  return delayNs === 0 ? whole : concat(onNemesis(sleep(delayNs)), synchronize(whole));
}

export function plannedSchedule(plan: Plan, load: PlannedLoad | undefined, parts: Parts): GeneratorLike {
  if (load === undefined) return planGenerator(plan);
  const generated = stagger(load.meanGapNs, parts.workload.generator(parts.workloadOptions));
  return any(planGenerator(plan), clients(between(load, generated)));
}

/** A round may be much shorter than the first election, so the wait includes a recovery period. */
function firstSuccessNs({ rounds, recoveryS }: Scenario): number {
  return (rounds![0]!.timeLimitS + recoveryS) * NS_PER_S;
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
  { triggers, activity, optionsOf, isRealTime, pacing }: Injection,
): GeneratorLike {
  const intervalNs = Math.min(intervalMs * 1e6, (endNs - beginNs) / 4);
  const areReplaced = triggers !== undefined && areTriggeredFaultsLong(intervalMs);
  const triggerable = triggerableOf(nemeses, optionsOf);
  const adaptive = activity === undefined ? [] : nemeses.filter((each) => each.triggered !== undefined);
  const regular = nemeses.filter(
    (each) =>
      (!adaptive.includes(each) || isDistortion(each)) && !(areReplaced && triggerable.includes(each)),
  );
  // Staggered starts: otherwise every run would open with the same burst of simultaneous faults.
  const faultsFrom = (fromNs: number): GeneratorLike[] =>
    regular.map((each, i) => {
      const firstNs = fromNs + Math.round(intervalNs * (1 + i / nemeses.length));
      const slowed = activity !== undefined && { intervalMs: ADAPTIVE_SLOWDOWN * intervalMs };
      const options = { ...optionsOf(each), ...slowed };
      return between({ beginNs: firstNs, endNs }, each.generator(options));
    });
  const aimed = (): GeneratorLike =>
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
  const allFrom = (fromNs: number): GeneratorLike => any(...faultsFrom(fromNs), aimed());
  const faults =
    pacing === undefined || !needsOutageLimit(nemeses)
      ? allFrom(beginNs)
      : withOutageLimit({
          round: { beginNs, endNs },
          intervalNs,
          pacing,
          nemeses,
          isAdaptive: activity !== undefined,
          faultsFrom: (fromNs) => allFrom(Math.round(fromNs)),
          healing: (some) => healing({ nemeses: some, optionsOf }),
        });
  return concat(between({ beginNs, endNs }, faults), healing({ nemeses, optionsOf }));
}

function briefFaultsOfRound(
  { beginNs, endNs, nemeses }: Round,
  intervalMs: number,
  { triggers, activity, optionsOf, pacing }: Injection,
): GeneratorLike {
  const areReplaced = triggers !== undefined && areTriggeredFaultsLong(intervalMs);
  const triggerable = triggerableOf(nemeses, optionsOf);
  const regular = nemeses.filter((each) => !(areReplaced && triggerable.includes(each)));
  const brief = briefFaults({
    activity: activity!,
    nemeses: regular,
    optionsOf,
    intervalNs: intervalMs * 1e6,
    onWait: (isWithheld, nowNs) => pacing?.setDelay(isWithheld ? 'withheld' : undefined, nowNs, endNs),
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

function healing({ nemeses, optionsOf }: Pick<Injection, 'nemeses' | 'optionsOf'>): GeneratorLike {
  const inOrder = nemeses.toSorted((a, b) => Number(a.endsLast ?? false) - Number(b.endsLast ?? false));
  return concat(...inOrder.map((each) => each.finalGenerator(optionsOf(each))));
}
