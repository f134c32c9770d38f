/**
 * Paces faults by the system's progress. A system that is down shows no anomaly, and one that is left alone
 * shows none either. So each fault lasts until the system has accepted updates under it, and the next one
 * follows soon after, often at the instant of the heal: that chains faults across successive leaders.
 */
import type { Capability } from '../../core/cluster.ts';
import type { Context } from '../../core/context.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Trigger, TriggerSource } from '../../core/faults/trigger.ts';
import { majorityOf } from '../../core/faults/victims.ts';
import type { GeneratorLike } from '../../core/generator.ts';
import { Combinator, isStep, type NoStep, type Step } from '../../core/generators/combinator.ts';
import { lift } from '../../core/generators/lift.ts';
import type { Random } from '../../core/random.ts';
import type { OptionsOf } from '../scheduled-faults.ts';
import type { Activity } from './activity.ts';
import { aimedFault } from './aim.ts';

export interface AdaptiveFaultsOptions {
  readonly activity: Activity;
  /** All have `triggered`. */
  readonly nemeses: readonly Nemesis[];
  readonly optionsOf: OptionsOf;
  readonly triggers: TriggerSource | undefined;
  /** The nemesis interval: about how long the system needs to fail over. */
  readonly intervalNs: number;
}

/** Drawn once for a run, because some bugs need the same step several times in a row. */
interface Style {
  readonly leaderRatio: number;
  /** The share of the heals that the next fault follows at once. */
  readonly shiftRatio: number;
  readonly favorite: Nemesis;
}

/** What happens before the next step. */
interface Wait {
  /** The updates that must succeed first, unless the limit passes; 0 to wait for the limit. */
  readonly updates: number;
  readonly limitNs: number;
  /** The further time after them, if the system has just recovered and if it never stopped. */
  readonly recoveredNs: number;
  readonly undisturbedNs: number;
  /** A fault then waits for an update that is in flight, or that has just been acknowledged. */
  readonly moment: 'any' | 'sent' | 'acknowledged';
  readonly latencyRatio: number;
  /** A trigger ends the wait with a fault. */
  readonly takesTrigger: boolean;
}

interface State {
  readonly style: Style;
  readonly active: readonly Nemesis[];
  readonly wait: Wait;
  /** The operations that are left of the current step. */
  readonly step: Combinator | null;
}

const ACTIVE_MAX = 2;
/** The share of the steps that add a fault to an active one. */
const ADD_RATIO = 0.25;
const FAVORITE_RATIO = 0.6;
const TRIGGER_RATIO = 0.4;
/** The share of the waits that ignore the system's progress, and last at most a restart or an election. */
const BRIEF_RATIOS = { second: 0.7, crash: 0.4, other: 0.08 } as const;
const CRASHES: readonly (Capability | undefined)[] = ['process.kill', 'disk.power-failure'];
const BRIEF_NS = [2e6, 20e6, 150e6, 600e6] as const;
/**
 * The longest wait for progress, in intervals, by the number of active faults. After a heal the system must
 * recover, and a fault before that would only prolong the outage. Under two faults it seldom can.
 */
const LIMITS = [4, 2.5, 1.2] as const;
/** Progress that resumes within this share of the interval was never interrupted. */
const UNDISTURBED_RATIO = 0.15;
/** The longest wait for an update to aim at. */
const MOMENT_NS_MAX = 200e6;
/** A replay starts all operations of an instant before its events, so a fault must come later. */
const DELAY_NS = 1;

class AdaptiveFaults extends Combinator {
  readonly #options: AdaptiveFaultsOptions;
  readonly #state: State;

  constructor(options: AdaptiveFaultsOptions, state: State) {
    super();
    this.#options = options;
    this.#state = state;
  }

  op(context: Context): Step | NoStep {
    const answer = this.#state.step?.op(context) ?? null;
    if (isStep(answer)) return [answer[0], this.#with({ step: answer[1] })];
    if (answer !== null) return answer;
    if (context.freeCount === 0) return 'pending';
    const { triggers } = this.#options;
    const trigger = this.#state.wait.takesTrigger ? (triggers?.latest ?? null) : null;
    if (trigger?.timeNs === context.timeNs) return context.timeNs + DELAY_NS;
    if (trigger?.timeNs === context.timeNs - DELAY_NS && trigger.timeNs > this.#options.activity.faultNs)
      return this.#start(trigger, context);
    const dueNs = this.#dueNs(context);
    return dueNs > context.timeNs ? dueNs : this.#start(null, context);
  }

  update(): Combinator {
    return this;
  }

  #dueNs({ cluster }: Context): number {
    const { activity, intervalNs } = this.#options;
    const { faultNs, progressNs, sentNs, acknowledgedNs, latencyNs } = activity.refresh();
    const { updates, limitNs, recoveredNs, undisturbedNs, moment, latencyRatio } = this.#state.wait;
    const doneNs = progressNs[updates - 1];
    if (doneNs === undefined) {
      const up = cluster.nodes.filter(({ state }) => state === 'up').length;
      const isHopeless = updates > 0 && up < majorityOf(cluster.nodes.length);
      return faultNs + (isHopeless ? undisturbedNs : limitNs) + DELAY_NS;
    }
    const isUndisturbed = progressNs[0]! - faultNs < UNDISTURBED_RATIO * intervalNs;
    const readyNs = doneNs + (isUndisturbed ? undisturbedNs : recoveredNs);
    if (moment === 'any') return readyNs + DELAY_NS;
    const eventNs = moment === 'sent' ? sentNs : acknowledgedNs;
    if (eventNs < readyNs) return readyNs + MOMENT_NS_MAX;
    const afterNs = moment === 'sent' ? Math.floor(latencyRatio * latencyNs) : 0;
    return Math.min(eventNs + afterNs + DELAY_NS, readyNs + MOMENT_NS_MAX);
  }

  /** Starts the next step: a heal, a further fault, or a heal and a fault. */
  #start(trigger: Trigger | null, context: Context): Step | NoStep {
    const { optionsOf, activity, intervalNs } = this.#options;
    const { style, active } = this.#state;
    const { random } = context;
    // A trigger's moment would pass during a heal.
    const healed = trigger === null ? healedNext(active, random) : [];
    const kept = active.filter((each) => !healed.includes(each));
    const injects = healed.length === 0 || (kept.length === 0 && random.chance(style.shiftRatio));
    const nemesis = injects ? this.#nemesis(kept, random) : undefined;
    const aiming = { activity, leaderRatio: style.leaderRatio, trigger };
    const step = lift([
      ...healed.map((each) => each.finalGenerator(optionsOf(each))),
      nemesis === undefined ? null : aimedFault(nemesis, optionsOf(nemesis), aiming, context),
    ]);
    const now = nemesis === undefined || kept.includes(nemesis) ? kept : [...kept, nemesis];
    const wait = drawWait(now, intervalNs, random);
    const answer = step?.op(context) ?? null;
    // A nemesis without a fault to offer gets another turn after the next event.
    if (!isStep(answer)) return answer ?? 'pending';
    return [answer[0], this.#with({ active: now, wait, step: answer[1] })];
  }

  #nemesis(active: readonly Nemesis[], random: Random): Nemesis {
    const { nemeses } = this.#options;
    const { favorite } = this.#state.style;
    if (active.length === 0 && random.chance(FAVORITE_RATIO)) return favorite;
    const others = nemeses.filter((each) => !active.includes(each));
    return random.pick(others.length > 0 ? others : nemeses);
  }

  #with(changes: Partial<State>): AdaptiveFaults {
    return new AdaptiveFaults(this.#options, { ...this.#state, ...changes });
  }
}

/** If only the later of two faults is healed, the system goes through it while the first one lasts. */
function healedNext(active: readonly Nemesis[], random: Random): readonly Nemesis[] {
  if (active.length < ACTIVE_MAX) return random.chance(ADD_RATIO) ? [] : active;
  return random.pick([active, active.slice(1), active.slice(1), active.slice(0, 1)]);
}

function drawWait(active: readonly Nemesis[], intervalNs: number, random: Random): Wait {
  const upTo = (ns: number): number => random.int(Math.max(1, Math.round(ns)));
  const isCrash = CRASHES.includes(active.at(-1)?.needs[0]);
  const isBrief = random.chance(
    active.length >= ACTIVE_MAX ? BRIEF_RATIOS.second : isCrash ? BRIEF_RATIOS.crash : BRIEF_RATIOS.other,
  );
  return {
    updates: isBrief ? 0 : random.pick([1, 1, 2, 4]),
    limitNs: isBrief
      ? upTo(random.pick(BRIEF_NS))
      : Math.round(LIMITS[Math.min(active.length, ACTIVE_MAX)]! * intervalNs),
    recoveredNs: upTo(random.pick([0, 0.02, 0.1, 0.5]) * intervalNs),
    undisturbedNs: upTo((active.length === 0 ? 0.2 : random.pick([0.3, 0.3, 2])) * intervalNs),
    moment: random.pick(['any', 'sent', 'acknowledged'] as const),
    latencyRatio: random.unit(),
    takesTrigger: active.length < ACTIVE_MAX && random.chance(TRIGGER_RATIO),
  };
}

function drawStyle(nemeses: readonly Nemesis[], random: Random): Style {
  const partition = nemeses.find(({ needs }) => needs[0] === 'net.partition');
  return {
    leaderRatio: random.pick([0.6, 0.8, 0.95]),
    shiftRatio: random.pick([0.2, 0.5, 0.8]),
    favorite: random.pick([partition, partition, undefined]) ?? random.pick(nemeses),
  };
}

/** Endless. Faults that are active when it is abandoned are left to the nemeses' final generators. */
export function adaptiveFaults(options: AdaptiveFaultsOptions): GeneratorLike {
  if (options.nemeses.length === 0) return null;
  options.triggers?.start();
  return ({ random }: Context) =>
    new AdaptiveFaults(options, {
      style: drawStyle(options.nemeses, random),
      active: [],
      wait: {
        ...drawWait([], options.intervalNs, random),
        updates: 1,
        limitNs: LIMITS[0] * options.intervalNs,
      },
      step: null,
    });
}
