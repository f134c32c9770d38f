/**
 * Paces faults by the system's progress. A system that is down shows no anomaly, and one that is left alone
 * shows none either. So each fault lasts until the system has accepted updates under it, and the next one
 * follows soon after, often at the instant of the heal: that chains faults across successive leaders.
 */
import type { Context } from '../../core/context.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Trigger, TriggerSource } from '../../core/faults/trigger.ts';
import { eligibleNodes } from '../../core/faults/victims.ts';
import type { GeneratorLike } from '../../core/generator.ts';
import { Combinator, isStep, type NoStep, type Step } from '../../core/generators/combinator.ts';
import { lift } from '../../core/generators/lift.ts';
import type { Random } from '../../core/random.ts';
import { firstFault, type OptionsOf } from '../scheduled-faults.ts';
import { aimAt, isOfEligible } from '../triggered-faults.ts';
import type { Activity } from './activity.ts';
import { bounce, drawAim, injection, isAimedByUser } from './aim.ts';
import { isCrash, isDelay, isDistortion, isPartition } from './kinds.ts';
import { ACTIVE_MAX, DELAY_NS, drawWait, dueNs, firstWait, type Wait } from './wait.ts';

export interface AdaptiveFaultsOptions {
  readonly activity: Activity;
  /** All have `triggered`. */
  readonly nemeses: readonly Nemesis[];
  readonly optionsOf: OptionsOf;
  readonly triggers: TriggerSource | undefined;
  /** The nemesis interval: about how long the system needs to fail over. */
  readonly intervalNs: number;
  /** Real time passes between a cue and the next poll. */
  readonly isRealTime?: boolean;
}

/** Drawn once for a run, because some bugs need the same step several times in a row. */
interface Style {
  readonly leaderRatio: number;
  /** The share of the heals that the next fault follows at once. */
  readonly shiftRatio: number;
  /** The share of the faults during which other nodes restart. */
  readonly bounceRatio: number;
  readonly favorite: Nemesis;
}

interface State {
  readonly style: Style;
  readonly active: readonly Nemesis[];
  /** Those that came with the latest step, and end with it. */
  readonly distortions: readonly Nemesis[];
  readonly wait: Wait;
  /** The operations that are left of the current step. */
  readonly step: Combinator | null;
}

/** The share of the steps that add a fault to an active one. */
const ADD_RATIO = 0.25;
const FAVORITE_RATIO = 0.6;
/** The nemesis chooses this share of its faults itself, which covers all of its shapes and sizes. */
const OWN_RATIO = 0.15;
/** The share of the outages at whose instant the victim's clock jumps, or its disk slows down. */
const DISTORTED_RATIO = 0.4;
const CUE_LATE_NS_MAX = 20e6;

/** Such a fault is no step by itself: nothing would wait for it. */
function isAccompaniment(nemesis: Nemesis): boolean {
  return isDistortion(nemesis) && !isDelay(nemesis);
}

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
    const activity = this.#options.activity.refresh();
    const cue = this.#latestCue(context);
    if (cue?.timeNs === context.timeNs) return context.timeNs + DELAY_NS;
    const lateNs = context.timeNs - DELAY_NS - (cue?.timeNs ?? -Infinity);
    const isFresh = this.#options.isRealTime ? lateNs <= CUE_LATE_NS_MAX : lateNs === 0;
    if (cue !== null && isFresh && cue.timeNs > activity.faultNs) return this.#start(cue, context);
    const atNs = dueNs(this.#state.wait, activity, context.cluster);
    return atNs > context.timeNs ? atNs : this.#start(null, context);
  }

  update(): Combinator {
    return this;
  }

  #latestCue(context: Context): Trigger | null {
    const { triggers, activity } = this.#options;
    const { cue } = this.#state.wait;
    const latest = cue === 'trigger' ? (triggers?.latest ?? null) : null;
    if (cue !== 'log') return latest !== null && isOfEligible(latest, context) ? latest : null;
    const { cluster } = context;
    return eligibleNodes(cluster).some(({ id }) => id === activity.rareLine?.node) ? activity.rareLine : null;
  }

  /** Starts the next step: a heal, a further fault, or a heal and a fault. */
  #start(cue: Trigger | null, context: Context): Step | NoStep {
    const { optionsOf, intervalNs } = this.#options;
    const { style, active } = this.#state;
    const { random } = context;
    const shifts = random.chance(style.shiftRatio);
    const healed = cue === null ? healedNext(active, random) : shifts ? active : [];
    const kept = active.filter((each) => !healed.includes(each));
    const injects = cue !== null || healed.length === 0 || (kept.length === 0 && shifts);
    const nemesis = injects ? this.#nemesis(kept, random) : undefined;
    const heal = (nemeses: readonly Nemesis[]) => nemeses.map((each) => each.finalGenerator(optionsOf(each)));
    // The moment of a cue would pass during a restart.
    const late = cue === null || nemesis === undefined || isCrash(nemesis) ? [] : healed.filter(isCrash);
    const distortions = nemesis === undefined ? [] : this.#distortions(random);
    const step = lift([
      ...heal([...this.#state.distortions, ...healed.filter((each) => !late.includes(each))]),
      ...(nemesis === undefined ? [] : this.#faults([nemesis, ...distortions], cue, context)),
      ...heal(late),
    ]);
    const now = nemesis === undefined || kept.includes(nemesis) ? kept : [...kept, nemesis];
    const wait = drawWait(now, intervalNs, random);
    const answer = step?.op(context) ?? null;
    // A nemesis without a fault to offer gets another turn after the next event.
    if (!isStep(answer)) return answer ?? 'pending';
    return [answer[0], this.#with({ active: now, distortions, wait, step: answer[1] })];
  }

  /** Some bugs need two faults within a heartbeat, which independent ones seldom are. */
  #faults(nemeses: readonly [Nemesis, ...Nemesis[]], cue: Trigger | null, context: Context): GeneratorLike[] {
    const { optionsOf, activity } = this.#options;
    const { leaderRatio, bounceRatio } = this.#state.style;
    const { random } = context;
    const [first] = nemeses;
    if (isAimedByUser(optionsOf(first)) || (cue === null && random.chance(OWN_RATIO)))
      return nemeses.map((each) => firstFault(each, optionsOf(each)));
    const aim = cue === null ? drawAim(activity, leaderRatio, context) : aimAt(cue, context);
    const crashes = this.#unaimed.filter(isCrash);
    const bounces = crashes.length > 0 && random.chance(bounceRatio);
    return [
      ...nemeses.map((each) => injection(each, aim, random, cue === null ? {} : { trigger: cue.event })),
      ...(bounces ? bounce(random.pick(crashes), aim.nodes, context) : []),
    ];
  }

  #distortions(random: Random): readonly Nemesis[] {
    return this.#unaimed.filter((each) => isAccompaniment(each) && random.chance(DISTORTED_RATIO));
  }

  get #unaimed(): readonly Nemesis[] {
    const { nemeses, optionsOf } = this.#options;
    return nemeses.filter((each) => !isAimedByUser(optionsOf(each)));
  }

  #nemesis(active: readonly Nemesis[], random: Random): Nemesis {
    const leading = leadingOf(this.#options.nemeses);
    if (active.length === 0 && random.chance(FAVORITE_RATIO)) return this.#state.style.favorite;
    const others = leading.filter((each) => !active.includes(each));
    return random.pick(others.length > 0 ? others : leading);
  }

  #with(changes: Partial<State>): AdaptiveFaults {
    return new AdaptiveFaults(this.#options, { ...this.#state, ...changes });
  }
}

function leadingOf(nemeses: readonly Nemesis[]): readonly Nemesis[] {
  return nemeses.filter((each) => !isAccompaniment(each));
}

/** If only the later of two faults is healed, the system goes through it while the first one lasts. */
function healedNext(active: readonly Nemesis[], random: Random): readonly Nemesis[] {
  if (active.length < ACTIVE_MAX) return random.chance(ADD_RATIO) ? [] : active;
  return random.pick([active, active.slice(1), active.slice(1), active.slice(0, 1)]);
}

function drawStyle(leading: readonly Nemesis[], random: Random): Style {
  const partition = leading.find(isPartition);
  return {
    leaderRatio: random.pick([0.6, 0.8, 0.95]),
    shiftRatio: random.pick([0.2, 0.5, 0.8]),
    bounceRatio: random.pick([0, 0.15, 0.5]),
    favorite: random.pick([partition, partition, undefined]) ?? random.pick(leading),
  };
}

/** Endless. Faults that are active when it is abandoned are left to the nemeses' final generators. */
export function adaptiveFaults(options: AdaptiveFaultsOptions): GeneratorLike {
  const leading = leadingOf(options.nemeses);
  if (leading.length === 0) return null;
  options.triggers?.start();
  return ({ random }: Context) => {
    const [style, wait] = [drawStyle(leading, random), firstWait(options.intervalNs, random)];
    return new AdaptiveFaults(options, { style, active: [], distortions: [], wait, step: null });
  };
}
