/**
 * Clock skew, from milliseconds to hours: wall clocks jump (bump), oscillate (strobe), or run too fast or
 * too slow (drift). Monotonic clocks are not affected. This exposes systems that order writes by timestamp
 * or expire leases by the wall clock.
 */
import {
  aboutEvery,
  type Context,
  FAULT_VARIANTS,
  type FaultRecord,
  type Invocation,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  type Random,
  selectorsFrom,
  VICTIMS,
  victims,
} from '../src/index.ts';

const RESET = 'reset-clocks';
const RESET_RATIO = 0.35;

const KINDS: Readonly<Record<string, string>> = {
  bump: 'the clock jumps by anything from a millisecond to hours',
  strobe: 'the clock jumps back and forth repeatedly',
  drift: 'the clock runs too fast or too slow',
};

/** Offsets range from 1 ms to 2^23 ms, which is more than two hours. */
const DOUBLINGS = 23;
/** Strobes jump by up to 2^15 ms, about half a minute. */
const STROBE_DOUBLINGS = 15;
/** Beyond most timeouts and leases. */
const TRIGGERED_OFFSETS_MS = [-3_600_000, -10_000, -1000, 1000, 10_000, 3_600_000] as const;
const PERIODS_MS = [10, 50, 200, 1000] as const;
const DRIFT_RATIOS = [-0.5, -0.1, -0.01, -0.001, 0.001, 0.01, 0.1, 1, 5] as const;
/** Clocks that NTP keeps in sync differ by several milliseconds, so a smaller skew tests nothing. */
const SKEW_MS_MIN = 10;
/** The smallest sizes of a fault that must count, even if it is brief or its measurement is coarse. */
const SURE = { offsetMs: 100, ratio: 0.5 } as const;
/** The fields of the evidence in which a real deployment reports the offset of each node. */
const MEASURED_OFFSETS = /\boffsets(Before)?Ms$/;

/** Log-uniform, because each order of magnitude breaks something different. */
function offsetMs(random: Random, doublings: number): number {
  const ms = Math.round((1 << random.int(doublings)) * (1 + random.unit()));
  return random.chance(0.5) ? ms : -ms;
}

/** The kinds that the user has named, or else those that their parameters describe, or else all. */
function kindsOf({ targets, parameters = {} }: NemesisOptions): string[] {
  const named = targets.map((target) => target.replace(/-clock$/, '')).filter((kind) => kind in KINDS);
  const jumps = 'periodMs' in parameters ? ['strobe'] : 'offsetMs' in parameters ? ['bump'] : [];
  const described = 'ratio' in parameters ? [...jumps, 'drift'] : jumps;
  return selectorsFrom(named.length > 0 ? named : described, KINDS);
}

function begin(options: NemesisOptions, { cluster, random }: Context): Invocation {
  const { targets } = options;
  const given = (options.parameters ?? {}) as Partial<ClockValue>;
  const kind = random.pick(kindsOf(options));
  const target = random.pick(selectorsFrom(targets, VICTIMS));
  const value = { nodes: victims(target, cluster, random), target };
  const mustCount = options.isMakeUp || options.isScheduled;
  const sized = (field: keyof typeof SURE, sampled: number): number =>
    mustCount ? Math.sign(sampled) * Math.max(Math.abs(sampled), SURE[field]) : sampled;
  if (kind === 'drift')
    return {
      f: 'drift-clock',
      value: { ...value, ratio: given.ratio ?? sized('ratio', random.pick(DRIFT_RATIOS)) },
    };
  if (kind === 'bump')
    return {
      f: 'bump-clock',
      value: { ...value, offsetMs: given.offsetMs ?? sized('offsetMs', offsetMs(random, DOUBLINGS)) },
    };
  const periodMs = given.periodMs ?? random.pick(PERIODS_MS);
  return {
    f: 'strobe-clock',
    value: {
      ...value,
      offsetMs: given.offsetMs ?? sized('offsetMs', offsetMs(random, STROBE_DOUBLINGS)),
      periodMs,
    },
  };
}

function next(options: NemesisOptions) {
  return (context: Context): Invocation =>
    context.random.chance(RESET_RATIO) ? END : begin(options, context);
}

/** An empty node list resets every clock. */
const END: Invocation = { f: RESET, value: { nodes: [] } };

interface ClockValue {
  readonly nodes: readonly NodeId[];
  readonly offsetMs: number;
  readonly periodMs: number;
  readonly ratio: number;
}

/** The skew is the requested one, or the largest measured one if that is smaller. */
function whyNegligible(
  { f, atMs, untilMs, evidence }: FaultRecord,
  value: Partial<ClockValue>,
): string | undefined {
  const requestedMs = f === 'drift-clock' ? value.ratio! * ((untilMs ?? Infinity) - atMs) : value.offsetMs!;
  const measuredMs = Object.entries(evidence).flatMap(([name, offsets]) =>
    MEASURED_OFFSETS.test(name) ? Object.values(offsets ?? {}).map(Number) : [],
  );
  const isSmall = (skewMs: number): boolean => Math.abs(skewMs) < SKEW_MS_MIN;
  const isNegligible = isSmall(requestedMs) || (measuredMs.length > 0 && measuredMs.every(isSmall));
  return isNegligible ? `the skew stayed below ${SKEW_MS_MIN} ms` : undefined;
}

const clock: Nemesis = {
  name: 'clock',
  summary: 'skews wall clocks by milliseconds to hours: bump, strobe or drift',
  needs: ['clock.skew'],
  faults: FAULT_VARIANTS.clock.map((variant) => ({
    begin: `${variant}-clock`,
    end: RESET,
    kind: 'clock',
    variant,
    strengths: ['offsetMs'],
  })),
  endsTogether: true,
  targets: { ...KINDS, ...VICTIMS },
  parameters: {
    offsetMs: { unit: 'ms', alias: 'offset', doc: 'size of the jump; may be negative' },
    periodMs: { unit: 'ms', alias: 'period', min: 1, doc: 'time between two jumps of a strobe' },
    ratio: {
      unit: 'ratio',
      alias: 'drift',
      min: -1,
      doc: 'drift rate; 1% makes the clock run one percent fast',
    },
  },
  whyNegligible,
  triggered: (_, random) => ({ offsetMs: random.pick(TRIGGERED_OFFSETS_MS) }),
  generator: (options) => aboutEvery(options.intervalMs, next(options)),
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
