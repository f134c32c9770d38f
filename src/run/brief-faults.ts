/**
 * Paces faults for a system without replicas, which most faults stop. A system that is down shows no anomaly,
 * so a fault is healed soon after updates have ceased. The next fault waits until the system has served for
 * twice as long as it was down. The system is therefore down for at most a third of the run.
 */
import type { Context } from '../core/context.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { Generator, GeneratorLike } from '../core/generator.ts';
import { nextOp } from '../core/generators/ask.ts';
import type { Random } from '../core/random.ts';
import type { Activity } from './adaptive/activity.ts';
import { isCrashPoint } from './adaptive/kinds.ts';
import { DELAY_NS, drawWait, dueNs } from './adaptive/wait.ts';
import { firstFault, type OptionsOf } from './scheduled-faults.ts';

export interface BriefFaultsOptions {
  readonly activity: Activity;
  /** The nemeses take turns. */
  readonly nemeses: readonly Nemesis[];
  readonly optionsOf: OptionsOf;
  readonly intervalNs: number;
  /** Called while the next fault waits, with whether that is because of an outage. */
  onWait?(isWithheld: boolean, nowNs: number): void;
}

const UPTIME_PER_DOWNTIME = 2;
/** In nemesis intervals: how long a fault lasts if the system keeps serving, and after it has stopped. */
const DURATIONS = [0.02, 0.4, 0.4, 1] as const;
const OUTAGE = 0.4;
/** A crash point does nothing until the node reaches its file operation, which may take many updates. */
const CRASH_POINT_DURATION = 3;
/** A crash point that waits long must not keep its node down for long, or no retry would reach the node. */
const CRASH_POINT_OUTAGE_NS_MAX = 2e9;

/** Yields nothing before the time that `timeNs` returns, which may change with each event. */
export function at(
  timeNs: (context: Context) => number,
  next: (context: Context) => GeneratorLike,
): Generator {
  const generator: Generator = {
    op(context) {
      const atNs = timeNs(context);
      if (context.freeCount === 0 || atNs === Infinity) return 'pending';
      return atNs > context.timeNs ? atNs : nextOp(next(context), context);
    },
    update: () => generator,
  };
  return generator;
}

/** `downSinceNs` is the last update before the previous heal. */
function cycle(
  options: BriefFaultsOptions,
  turn: number,
  downSinceNs: number,
  random: Random,
): GeneratorLike {
  const { activity, nemeses, optionsOf, intervalNs } = options;
  const nemesis = nemeses[turn % nemeses.length]!;
  const wait = drawWait([], intervalNs, random);
  const durationNs = (isCrashPoint(nemesis) ? CRASH_POINT_DURATION : random.pick(DURATIONS)) * intervalNs;
  const injectNs = ({ timeNs }: Context): number => {
    const [servedNs] = activity.refresh().progressNs;
    const outageNs = (servedNs ?? timeNs) - downSinceNs;
    const isResting = timeNs < (servedNs ?? timeNs) + UPTIME_PER_DOWNTIME * outageNs;
    options.onWait?.(activity.isOutage(outageNs) && isResting, timeNs);
    if (servedNs === undefined) return Infinity;
    const restNs = Math.max(wait.undisturbedNs, UPTIME_PER_DOWNTIME * (servedNs - downSinceNs));
    // `dueNs` aims at an update in flight, or at the moment after its acknowledgement.
    return dueNs({ ...wait, updates: 1, recoveredNs: restNs, undisturbedNs: restNs }, activity, {
      nodes: [],
    });
  };
  const healNs = (): number => {
    const { faultNs, acknowledgedNs, unservedSinceNs } = activity.refresh();
    const stalledNs = Math.max(faultNs, acknowledgedNs) + OUTAGE * intervalNs;
    const outageNsMax = isCrashPoint(nemesis) ? CRASH_POINT_OUTAGE_NS_MAX : Infinity;
    const downNs = Math.max(faultNs, unservedSinceNs) + outageNsMax;
    return Math.round(Math.min(faultNs + durationNs, stalledNs, downNs)) + DELAY_NS;
  };
  const heal = ({ random: next }: Context): GeneratorLike => [
    nemesis.finalGenerator(optionsOf(nemesis)),
    cycle(options, turn + 1, activity.acknowledgedNs, next),
  ];
  return at(injectNs, () => [firstFault(nemesis, optionsOf(nemesis)), at(healNs, heal)]);
}

/** Endless. A fault that is active when it is abandoned is left to the nemeses' final generators. */
export function briefFaults(options: BriefFaultsOptions): GeneratorLike {
  return options.nemeses.length === 0 ? null : ({ random }: Context) => cycle(options, 0, Infinity, random);
}
