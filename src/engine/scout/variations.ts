/** Small changes of a lead that may let more of its seeds fail. None overrides an option of the user. */
import type { Random } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { Workload } from '../../core/workload.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { type LoadedTarget, traitsOf } from '../../target/kinds.ts';
import { areOpen, openOptions } from '../search/open-options.ts';

/** A real cluster on a small machine sustains about this much. */
const RATE_MAX = 600;
const THREADS_PER_NODE_MAX = 12;
/** A real node needs about a second to restart, and a seed needs room for a few faults. */
const INTERVAL = { minS: 1, countMin: 3 } as const;

type Variation = Partial<Scenario>;

interface Limits extends Pick<Workload, 'realRateMax'> {
  readonly input: ScenarioInput;
  readonly target: LoadedTarget;
}

export function variationsOf(
  scenario: Scenario,
  { input, target, realRateMax = Infinity }: Limits,
  random: Random,
): Variation[] {
  const { rate, concurrency, nodes, nemeses, nemesisIntervalS, timeLimitS, workload } = scenario;
  // The load of a burst and the times of a schedule are the test itself.
  if (!areOpen(scenario.opLimit, scenario.schedule) || traitsOf(target).hasOwnPace) return [];
  const ownRateMax = target.kind === 'env' ? target.defaultRateMax?.[workload] : undefined;
  const denser = {
    rate: Math.min(2 * rate, RATE_MAX, realRateMax, ownRateMax ?? traitsOf(target).sampledRateMax),
    concurrency: Math.min(2 * concurrency, THREADS_PER_NODE_MAX * nodes),
  };
  const variations: Variation[] = [];
  if (areOpen(input.rate) && denser.rate > rate) variations.push({ rate: denser.rate });
  if (areOpen(input.concurrency) && denser.concurrency > concurrency)
    variations.push({ concurrency: denser.concurrency });
  if (nemeses.length === 0) return variations;

  const open = openOptions(input, target);
  const intervalsS = [Math.max(nemesisIntervalS / 2, INTERVAL.minS), 2 * nemesisIntervalS].filter(
    (each) => each !== nemesisIntervalS && INTERVAL.countMin * each <= timeLimitS,
  );
  if (open.timing && intervalsS.length > 0) variations.push({ nemesisIntervalS: random.pick(intervalsS) });
  // The faults that matter come more often without the others, and the system is down less.
  if (open.faults && nemeses.length > 1) {
    const omitted = random.pick(nemeses);
    variations.push({ nemeses: nemeses.filter((name) => name !== omitted) });
  }
  return variations;
}
