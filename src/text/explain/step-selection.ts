/** Chooses the steps that fit into the console. The report has all of them. */
import { isProcessLane } from '../../rca/lamport-diagram.ts';
import { shapeOf } from '../../rca/steps/repeats.ts';
import { isCited, isLandmark, type Step } from '../../views/steps.ts';

/** One step, or the same step of several nodes, such as a broadcast. */
export interface StepRow {
  readonly step: Step;
  readonly others: Step[];
}

const LINES_MAX = 28;
/** Faults, key steps and the operations of the anomaly may take more lines. */
const OUTLINE_LINES_MAX = 50;
/** However long the outline is, this many lines remain for what the programs did. */
const DETAIL_LINES_MIN = 10;
/** A power failure may change many files at once, and a node may become the leader of many partitions. */
const BURST_STEPS_MAX = 2;
/** The witness of a counter may have hundreds of operations. The outline then has only the last few. */
const LONG_WITNESS = { rowsMin: 32, rowsPerFunction: 6 } as const;
const OTHER_OPERATION_RANK = 3;
const BURST_MS = 100;
const SIMULTANEOUS_MS = 5;
const SHAPE_LENGTH = 40;

/** In the order of the steps. */
export function selectedRows(steps: readonly Step[], heightOf: (step: Step) => number): StepRow[] {
  const rows = mergedRows(
    withPollsCounted(steps.filter(({ isRoutine, isFolded }) => !isRoutine && !isFolded)),
  );
  const surplus = surplusOfWitness(rows);
  const counts = new Map<string, number>();
  // The anomaly is at the end, and of many attempts the last one has usually succeeded.
  const ranked = rows.toReversed().map((row) => {
    const series = seriesOf(row.step);
    const repetition = counts.get(series) ?? 0;
    counts.set(series, repetition + 1);
    return { row, rank: surplus.has(row) ? OTHER_OPERATION_RANK : rankOf(row.step, repetition) };
  });
  const chosen = new Set<StepRow>();
  const take = (candidates: typeof ranked, linesMax: number): number => {
    let lines = 0;
    for (const { row } of candidates.toSorted((a, b) => a.rank - b.rank)) {
      if (lines + heightOf(row.step) > linesMax) break;
      lines += heightOf(row.step);
      chosen.add(row);
    }
    return lines;
  };
  const [outline, details] = [ranked.filter(({ rank }) => rank < 1), ranked.filter(({ rank }) => rank >= 1)];
  take(details, Math.max(DETAIL_LINES_MIN, LINES_MAX - take(outline, OUTLINE_LINES_MAX)));
  return rows.filter((row) => chosen.has(row));
}

/** The earlier operations of a long witness, which would leave no room for the faults. */
function surplusOfWitness(rows: readonly StepRow[]): ReadonlySet<StepRow> {
  const own = rows.filter(
    ({ step }) => step.isWitness && (step.kind === 'operation' || step.kind === 'result'),
  );
  if (own.length < LONG_WITNESS.rowsMin) return new Set();
  return new Set(
    [...new Set(own.map(({ step }) => step.f))].flatMap((f) =>
      own.filter(({ step }) => step.f === f).slice(0, -LONG_WITNESS.rowsPerFunction),
    ),
  );
}

/** Steps of one series say much the same, so the first to be left out are its repetitions. */
function seriesOf(step: Step): string {
  const { kind, operation, lanes, atMs, title, body = '', mishap } = step;
  if (kind === 'loss') return `${lanes} ${atMs}`;
  const shape = shapeOf(`${title} ${body}`).slice(0, SHAPE_LENGTH);
  if (isLandmark(step)) return `${lanes} ${Math.floor(atMs / BURST_MS)} ${shape}`;
  return `${kind} ${operation} ${mishap} ${shapeOf(`${lanes}`)} ${shape}`;
}

/** Lower ranks are shown first. Those below 1 are the outline. */
function rankOf(step: Step, repetition: number): number {
  const { kind, isWitness, isDecisive, mishap, body } = step;
  if (isCited(step)) return -2;
  if (step.emphasis !== undefined) return 0.5;
  if (kind === 'operation' || kind === 'result') return isWitness ? -1 : OTHER_OPERATION_RANK;
  if ((kind === 'loss' || kind === 'log') && repetition >= BURST_STEPS_MAX) return 6 + repetition;
  if (isLandmark(step)) return 0;
  const isOpaque = kind === 'file' && body === undefined;
  if (mishap) return (isWitness ? 1 : 3) + 2 * repetition;
  return (isWitness ? 2 : isDecisive ? 3 : 4) + (isOpaque ? 2 : 0) + 2 * repetition;
}

/**
 * A client that waits for a result repeats one exchange. The first of a row of them stands for the others.
 */
function withPollsCounted(steps: readonly Step[]): Step[] {
  const shown: Step[] = [];
  for (const step of steps) {
    const last = shown.at(-1);
    if (last !== undefined && isSamePoll(last, step)) {
      const repeats = { count: (last.repeats?.count ?? 0) + 1, untilMs: step.atMs };
      shown[shown.length - 1] = { ...last, repeats };
    } else shown.push(step);
  }
  return shown;
}

function isSamePoll(first: Step, next: Step): boolean {
  return (
    next.kind === 'message' &&
    next.repeats === undefined &&
    isProcessLane(next.lanes[0]!) &&
    `${first.lanes}` === `${next.lanes}` &&
    contentOf(first) === contentOf(next)
  );
}

function contentOf({ kind, title, body, response, notes, operation, isWitness, emphasis }: Step): string {
  return JSON.stringify([kind, title, body, response, notes, operation, isWitness, emphasis]);
}

function mergedRows(steps: readonly Step[]): StepRow[] {
  const rows: StepRow[] = [];
  for (const step of steps) {
    const last = rows.at(-1);
    if (last !== undefined && [last.step, ...last.others].every((each) => isAlike(each, step)))
      last.others.push(step);
    else rows.push({ step, others: [] });
  }
  return rows;
}

/** The steps differ only in one node. */
function isAlike(one: Step, other: Step): boolean {
  return (
    one.kind !== 'fault' &&
    other.atMs - one.atMs <= SIMULTANEOUS_MS &&
    one.lanes.filter((lane, i) => lane !== other.lanes[i]).length === 1 &&
    one.repeats?.count === other.repeats?.count &&
    contentOf(one) === contentOf(other)
  );
}
