/**
 * Makes wall clocks wrong, by milliseconds or by hours: they jump (bump), jump to and fro many times a
 * second (strobe), or run too fast or too slow (drift). Monotonic time stays right. Whoever orders writes
 * by time stamps, or lets a lease end by the wall clock, is found out.
 */
import {
  aboutEvery,
  type Context,
  type Invocation,
  type Nemesis,
  type NodeId,
  type Random,
  VICTIMS,
  victims,
  wordsFrom,
} from '../src/index.ts';

const RESET = 'reset-clocks';
const RESET_RATIO = 0.35;

const WAYS: Readonly<Record<string, string>> = {
  bump: 'the clock jumps, by a millisecond or by hours',
  strobe: 'the clock jumps to and fro, again and again',
  drift: 'the clock runs too fast or too slow',
};

/** Doublings of a millisecond up to more than two hours. */
const DOUBLINGS = 23;
/** Of strobes: the largest jump, half a minute, and the shortest period. */
const STROBE_DOUBLINGS = 15;
const PERIODS_MS = [10, 50, 200, 1000] as const;
const DRIFT_RATIOS = [-0.5, -0.1, -0.01, -0.001, 0.001, 0.01, 0.1, 1, 5] as const;

/** Small offsets are as likely as large ones: each size breaks something else. */
function offsetMs(random: Random, doublings: number): number {
  const ms = Math.round((1 << random.int(doublings)) * (1 + random.unit()));
  return random.chance(0.5) ? ms : -ms;
}

function begin(words: readonly string[], { cluster, random }: Context): Invocation {
  const way = random.pick(wordsFrom(words, WAYS));
  const target = random.pick(wordsFrom(words, VICTIMS));
  const value = { nodes: victims(target, cluster, random), target };
  if (way === 'drift') return { f: 'drift-clock', value: { ...value, ratio: random.pick(DRIFT_RATIOS) } };
  if (way === 'bump') return { f: 'bump-clock', value: { ...value, offsetMs: offsetMs(random, DOUBLINGS) } };
  const periodMs = random.pick(PERIODS_MS);
  return { f: 'strobe-clock', value: { ...value, offsetMs: offsetMs(random, STROBE_DOUBLINGS), periodMs } };
}

function next(words: readonly string[]) {
  return (context: Context): Invocation => (context.random.chance(RESET_RATIO) ? END : begin(words, context));
}

/** Without nodes: of all of them. */
const END: Invocation = { f: RESET, value: { nodes: [] } };

interface ClockValue {
  readonly nodes: readonly NodeId[];
  readonly offsetMs: number;
  readonly periodMs: number;
  readonly ratio: number;
}

const clock: Nemesis = {
  name: 'clock',
  summary: 'makes wall clocks jump, run fast or slow, or jump to and fro, by milliseconds or hours',
  needs: ['clock.skew'],
  faults: ['bump-clock', 'strobe-clock', 'drift-clock'].map((f) => ({
    begin: f,
    end: RESET,
    strengths: ['offsetMs'],
  })),
  endsTogether: true,
  targets: { ...WAYS, ...VICTIMS },
  settings: {
    offsetMs: 'how far the clock jumps, milliseconds; may be negative',
    periodMs: 'milliseconds between two jumps of a strobe',
    ratio: 'how much faster the clock runs; 0.01: one per cent',
  },
  generator: ({ intervalMs, targets }) => aboutEvery(intervalMs, next(targets)),
  finalGenerator: () => END,
  invoke(op, cluster) {
    const { nodes, offsetMs, periodMs, ratio } = op.value as ClockValue;
    const faults = cluster.faults.clock!;
    if (op.f === RESET) return faults.reset();
    if (op.f === 'bump-clock') return faults.bump(nodes, offsetMs);
    return op.f === 'drift-clock' ? faults.drift(nodes, ratio) : faults.strobe(nodes, { offsetMs, periodMs });
  },
};

export default clock;
