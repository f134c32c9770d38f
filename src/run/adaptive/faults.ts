/**
 * Paces faults by the system's progress. A system that is down shows no anomaly, and one that is left alone
 * shows none either. So each fault lasts until the system has accepted updates under it, and the next one
 * follows soon after, often at the instant of the heal: that chains faults across successive leaders.
 */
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
const ADD_RATIO = 0.2;
const TRIGGER_RATIO = 0.4;
/** The share of the waits that ignore the system's progress, and last at most a restart or an election. */
const BRIEF_RATIO = 0.25;
const BRIEF_NS = [2e6, 20e6, 150e6, 600e6] as const;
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
    const { nemeses, optionsOf, activity, intervalNs } = this.#options;
    const { style, active } = this.#state;
    const { random } = context;
    const adds = active.length < ACTIVE_MAX && (trigger !== null || random.chance(ADD_RATIO));
    // A trigger's moment would pass during a heal.
    const healed = adds || trigger !== null ? [] : active;
    const injects = healed.length === 0 || random.chance(style.shiftRatio);
    const kept = active.filter((each) => !healed.includes(each));
    const others = nemeses.filter((each) => !kept.includes(each));
    const nemesis = injects ? random.pick(others.length > 0 ? others : nemeses) : undefined;
    const aiming = nemesis && {
      activity,
      options: optionsOf(nemesis),
      leaderRatio: style.leaderRatio,
      trigger,
    };
    const step = lift([
      ...healed.map((each) => each.finalGenerator(optionsOf(each))),
      aiming === undefined ? null : aimedFault(nemesis!, aiming, context),
    ]);
    const now = nemesis === undefined || kept.includes(nemesis) ? kept : [...kept, nemesis];
    const wait = drawWait(now.length, intervalNs, random);
    const answer = step?.op(context) ?? null;
    // A nemesis without a fault to offer gets another turn after the next event.
    if (!isStep(answer)) return answer ?? 'pending';
    return [answer[0], this.#with({ active: now, wait, step: answer[1] })];
  }

  #with(changes: Partial<State>): AdaptiveFaults {
    return new AdaptiveFaults(this.#options, { ...this.#state, ...changes });
  }
}

function drawWait(active: number, intervalNs: number, random: Random): Wait {
  const upTo = (ns: number): number => random.int(Math.max(1, Math.round(ns)));
  const isBrief = random.chance(BRIEF_RATIO);
  return {
    updates: isBrief ? 0 : random.pick([1, 1, 2, 4]),
    // After a heal the system must recover, and a fault before that would only prolong the outage.
    limitNs: isBrief ? upTo(random.pick(BRIEF_NS)) : Math.round((active === 0 ? 4 : 2.5) * intervalNs),
    recoveredNs: upTo(random.pick([0, 0.02, 0.1, 0.5]) * intervalNs),
    undisturbedNs: upTo((active === 0 ? 0.3 : random.pick([0.3, 1, 2.5])) * intervalNs),
    moment: random.pick(['any', 'sent', 'acknowledged'] as const),
    latencyRatio: random.unit(),
    takesTrigger: active <= ACTIVE_MAX && random.chance(TRIGGER_RATIO),
  };
}

/** Endless. Faults that are active when it is abandoned are left to the nemeses' final generators. */
export function adaptiveFaults(options: AdaptiveFaultsOptions): GeneratorLike {
  if (options.nemeses.length === 0) return null;
  options.triggers?.start();
  return ({ random }: Context) =>
    new AdaptiveFaults(options, {
      style: { leaderRatio: random.pick([0.4, 0.7, 0.9]), shiftRatio: random.pick([0.1, 0.4, 0.7]) },
      active: [],
      wait: { ...drawWait(0, options.intervalNs, random), updates: 1, limitNs: 4 * options.intervalNs },
      step: null,
    });
}
