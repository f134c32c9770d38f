/**
 * Collects node clock offsets over time for a plot, like Jepsen's `clock-plot`. To report a measurement, put
 * `offsetsMs`, a map from node to milliseconds ahead of the harness, in a nemesis operation's value or in the
 * evidence of its effect. The measurement is dated at the operation's completion.
 *
 * The only check concerns the test itself: clocks must be correct again once the last fault has healed.
 * Otherwise anything that later depends on them (leases, last-write-wins) was tested under an unintended
 * fault.
 */
import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  isRecord,
  NONE,
  TRAITS,
  TYPE,
  withExamined,
} from '../src/index.ts';
import { Findings, unknownResult, validResult } from './lib/findings.ts';
import { optional, POSITIVE, parseOptions } from './lib/options.ts';
import { counted, msOf, unhealed } from './lib/wording.ts';

const NAME = 'clock-plot';
const TOLERANCE_MS = 500;
/** Maximum points per node. Beyond that, each time bucket keeps only its minimum and maximum. */
const POINTS_MAX = 400;

/** Options of `clockPlot`. */
export interface ClockPlotOptions {
  /** Offsets up to this are tolerated: measuring takes time, and real clocks drift. */
  readonly toleranceMs?: number;
}

export function clockPlot(options: ClockPlotOptions = {}): Checker {
  const { toleranceMs = TOLERANCE_MS } = options;
  return {
    name: NAME,
    anomalyTraits: { 'clock-not-healed': TRAITS.inconsistent },
    curableByWaiting: ['clock-not-healed'],
    ...configurable(clockPlot, options),
    check: (history, context) => check(history, context, toleranceMs),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'plots clock offsets, and checks that they were reset after the last heal',
  anomalies: {
    'clock-not-healed': 'The clock of a node was still off when it was measured after the last heal.',
  },
  create(options) {
    return clockPlot(parseOptions(NAME, options, { toleranceMs: optional(POSITIVE, TOLERANCE_MS) }));
  },
};
export default plugin;

interface Point {
  readonly timeMs: number;
  readonly offsetMs: number;
  /** Invocation of the nemesis operation that reported it. */
  readonly op: number;
}

function check(history: History, { faults, isCutShort }: CheckContext, toleranceMs: number): CheckResult {
  const byNode = measured(history);
  const healed = faults.every(({ untilMs }) => untilMs !== null);
  const healMs = healed ? Math.max(0, ...faults.map(({ untilMs }) => untilMs ?? 0)) : null;
  const findings = new Findings();
  let count = 0;
  let largestMs = 0;
  for (const [node, points] of byNode) {
    count += points.length;
    for (const { offsetMs } of points) largestMs = Math.max(largestMs, Math.abs(offsetMs));
    const last = points.at(-1)!;
    if (healMs === null || last.timeMs < healMs || Math.abs(last.offsetMs) <= toleranceMs) continue;
    findings.add('clock-not-healed', () => ({
      message:
        `the clock of ${node} was ${aheadText(last.offsetMs)} at ${secondsText(last.timeMs)}, ` +
        `though the last fault was healed at ${secondsText(healMs)}`,
      ops: [last.op],
      detail: { node, offsetMs: last.offsetMs, timeMs: last.timeMs, healMs, toleranceMs },
    }));
  }
  const scope = `${counted(count, 'measurement')} of ${counted(byNode.size, 'clock')}, at most ${largestMs} ms off`;
  const series = [...byNode].map(([node, points]) => ({ node, points: thinned(points) }));
  const stats = { measurements: count, largestMs, healMs, series };
  const examined: Examined = { count, unit: 'measurements', ifNone: 'no clock offsets were measured' };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  if (healMs === null)
    return withExamined(
      { ...unknownResult(NAME, `${scope}; a fault ${unhealed(isCutShort)}`), stats },
      examined,
    );
  const isMeasured = [...byNode.values()].some((points) => points.at(-1)!.timeMs >= healMs);
  if (!isMeasured)
    return withExamined({ ...unknownResult(NAME, `${scope}; none after the last heal`), stats }, examined);
  return validResult({ checker: NAME, summary: `${scope}; reset after the last heal`, stats, examined });
}

/** Measurements by node, in time order. */
function measured(history: History): Map<string, Point[]> {
  const { type } = history.columns();
  const byNode = new Map<string, Point[]>();
  for (let i = 0; i < history.length; i++) {
    if (history.isClient(i) || type[i] === TYPE.invoke || history.pairOf(i) === NONE) continue;
    for (const [node, offsetMs] of Object.entries(offsetsIn(history.valueAt(i)))) {
      if (typeof offsetMs !== 'number' || !Number.isFinite(offsetMs)) continue;
      const points = byNode.get(node) ?? [];
      byNode.set(node, points);
      points.push({ timeMs: msOf(history.timeNsAt(i)), offsetMs, op: history.pairOf(i) });
    }
  }
  return byNode;
}

function offsetsIn(value: unknown): Record<string, unknown> {
  const fields = recordOf(value);
  const evidence = recordOf(recordOf(fields.effect).evidence);
  return { ...recordOf(evidence.offsetsMs), ...recordOf(fields.offsetsMs) };
}

function recordOf(value: unknown): Record<string, unknown> {
  return isRecord(value) ? (value as Record<string, unknown>) : {};
}

function thinned(points: readonly Point[]): Pick<Point, 'timeMs' | 'offsetMs'>[] {
  const span = Math.ceil(points.length / (POINTS_MAX / 2));
  const kept: Point[] = [];
  for (let start = 0; start < points.length; start += span) {
    const few = points.slice(start, start + span);
    const byOffset = [...few].sort((a, b) => a.offsetMs - b.offsetMs);
    const ends = new Set([byOffset[0]!, byOffset.at(-1)!]);
    kept.push(...few.filter((point) => ends.has(point)));
  }
  return kept.map(({ timeMs, offsetMs }) => ({ timeMs, offsetMs }));
}

function aheadText(offsetMs: number): string {
  return `${Math.abs(offsetMs)} ms ${offsetMs > 0 ? 'ahead' : 'behind'}`;
}

function secondsText(timeMs: number): string {
  return `${(timeMs / 1e3).toFixed(3)} s`;
}
