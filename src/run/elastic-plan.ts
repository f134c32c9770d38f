/**
 * Runs a simulated plan in real time, where a restart takes seconds and a first request loads code. At its
 * recorded times, the plan would send the requests for a restarted node before that node is back. So the
 * plan's clock stops while a fault is being injected or healed, and some pauses stretch for a slow request.
 */
import { type Context, NEMESIS_THREAD, type ThreadId } from '../core/context.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { GeneratorEvent, GeneratorLike } from '../core/generator.ts';
import { Combinator, isStep, type NoStep, type Step } from '../core/generators/combinator.ts';
import { concat } from '../core/generators/concat.ts';
import { lazy } from '../core/generators/lazy.ts';
import { nemesis as onNemesis } from '../core/generators/routing.ts';
import { sleep } from '../core/generators/sleep.ts';
import { type Plan, type PlanCursor, planCursor } from '../core/plan.ts';

/** Operations this close together race, so the second one must not wait for the first. */
const RACE_NS_MAX = 5e6;
/** The wait is limited, because the request may have been in flight in the simulator too. */
const STRETCH = { factor: 10, nsMax: 500e6 } as const;

interface State {
  readonly rest: PlanCursor;
  /** How far the plan's clock is behind that of the run. */
  readonly lagNs: number;
  /** The latest operation, with its time on the plan's clock. */
  readonly previous?: { readonly thread: ThreadId; readonly timeNs: number };
  readonly hasFaults: boolean;
  /** The heals of the faults that wait for a request. */
  readonly disarmingHeals: readonly string[];
}

class ElasticPlan extends Combinator {
  readonly #state: State;

  constructor(state: State) {
    super();
    this.#state = state;
  }

  op(context: Context): Step | NoStep {
    if (!context.isFree(NEMESIS_THREAD)) return 'pending';
    const { rest, lagNs, previous, hasFaults, disarmingHeals } = this.#state;
    const { timeNs } = context;
    const plannedNs = rest.opAt(-Infinity, context);
    if (typeof plannedNs !== 'number') return 'pending';
    if (timeNs < plannedNs + lagNs) return plannedNs + lagNs;
    const step = rest.opAt(plannedNs, context);
    if (!isStep(step)) return step;
    const [op, next] = step;
    const isFault = op.thread === NEMESIS_THREAD;
    const pauseNs = plannedNs - (previous?.timeNs ?? plannedNs);
    // After a fault, requests hang by design, and waiting for each of them would thin out the load.
    const mayStretch = pauseNs > RACE_NS_MAX && (isFault || !hasFaults);
    if (mayStretch && !context.isFree(previous!.thread)) {
      const limitNs = plannedNs + lagNs + Math.min(STRETCH.factor * pauseNs, STRETCH.nsMax);
      if (timeNs < limitNs) return limitNs;
    }
    // Shrinking moves such a heal right behind the last request, which needs longer here to reach its step.
    if (isFault && disarmingHeals.includes(op.f) && context.freeCount < context.threadCount) {
      const limitNs = plannedNs + lagNs + STRETCH.nsMax;
      if (timeNs < limitNs) return limitNs;
    }
    const state = {
      disarmingHeals,
      rest: next,
      lagNs: mayStretch ? timeNs - plannedNs : lagNs,
      previous: { thread: op.thread, timeNs: plannedNs },
      hasFaults: hasFaults || isFault,
    };
    return [{ ...op, timeNs }, new ElasticPlan(state)];
  }

  update(_: Context, { op }: GeneratorEvent): Combinator {
    const { previous } = this.#state;
    if (op.process !== 'nemesis' || op.type === 'invoke' || previous === undefined) return this;
    return new ElasticPlan({ ...this.#state, lagNs: op.timeNs - previous.timeNs });
  }
}

/** The plan's clock starts at zero when this generator gets its turn. */
export function elasticPlan(plan: Plan, nemeses: readonly Nemesis[] = []): GeneratorLike {
  const waiting = nemeses.filter(({ awaitsRequests }) => awaitsRequests);
  const disarmingHeals = waiting.flatMap(({ faults }) => faults.map(({ end }) => end));
  const rest = planCursor(plan);
  // A generator advances only with an operation, so it takes an empty sleep to fix the start.
  return lazy(({ timeNs }) =>
    concat(onNemesis(sleep(0)), new ElasticPlan({ rest, lagNs: timeNs, hasFaults: false, disarmingHeals })),
  );
}

/** Runs a plan of faults once, and then again for as long as a whole repetition fits before `endNs`. */
export function repeatedFaults(pattern: Plan, endNs: number): GeneratorLike {
  const lengthNs = pattern.ops.at(-1)?.timeNs ?? Infinity;
  return concat(
    elasticPlan(pattern),
    lazy(({ timeNs }) => (timeNs + lengthNs <= endNs ? repeatedFaults(pattern, endNs) : null)),
  );
}
