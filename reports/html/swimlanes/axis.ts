/**
 * The time axis of swimlanes. Events are spaced by their order, because the order makes the contradiction,
 * and because an operation of a millisecond must stay visible beside a fault of ten seconds.
 */
import { momentText } from '../format.ts';

export interface Moment {
  /** The index of an event of the history. Other moments lie between two indices. */
  readonly order: number;
  /** Null if the moment has no recorded time, like a linearization point. */
  readonly ms: number | null;
}

/** The right edge of the picture. */
export const END: Moment = { order: Number.MAX_SAFE_INTEGER, ms: null };

/** A caption would like this much room between two moments. */
export interface Demand {
  readonly from: Moment;
  readonly until: Moment;
  readonly widthPx: number;
}

export interface Tick {
  readonly x: number;
  readonly textX: number;
  readonly text: string;
}

const GAP_PX = 12;
/** The gap between moments whose times differ visibly. */
const PAUSE_PX = 36;
const TICK_CHAR_PX = 6.4;

export class Axis {
  readonly #xs = new Map<number, number>();
  readonly #rightPx: number;

  constructor(moments: readonly Moment[], demands: readonly Demand[], leftPx: number, rightPx: number) {
    const byOrder = new Map([...moments, END].map((moment) => [moment.order, moment]));
    const sorted = [...byOrder.values()].sort((a, b) => a.order - b.order);
    const gaps = gapsBetween(sorted, demands);
    const scale = (rightPx - leftPx) / sum(gaps);
    for (const [i, { order }] of sorted.entries())
      this.#xs.set(order, Math.round(leftPx + scale * sum(gaps.slice(0, i))));
    this.#rightPx = rightPx;
  }

  x({ order }: Moment): number {
    return this.#xs.get(order)!;
  }

  /** Labels as many of the moments as have room, and prefers those that are listed first. */
  ticks(moments: readonly Moment[]): Tick[] {
    const ticks: Tick[] = [];
    for (const moment of moments) {
      if (moment.ms === null) continue;
      const [x, text] = [this.x(moment), momentText(moment.ms)];
      const halfPx = halfWidthOf(text);
      const textX = Math.min(Math.max(x, halfPx), this.#rightPx - halfPx);
      const roomPx = (tick: Tick) => halfPx + halfWidthOf(tick.text) + GAP_PX / 2;
      if (ticks.every((tick) => tick.text !== text && Math.abs(tick.textX - textX) > roomPx(tick)))
        ticks.push({ x, textX, text });
    }
    return ticks;
  }
}

function halfWidthOf(tickText: string): number {
  return Math.ceil((tickText.length * TICK_CHAR_PX) / 2);
}

/** Short spans are widened first, because that also widens the spans around them. */
function gapsBetween(sorted: readonly Moment[], demands: readonly Demand[]): number[] {
  const gaps = sorted.slice(1).map(({ ms }, i): number => {
    const beforeMs = sorted[i]!.ms;
    return ms !== null && beforeMs !== null && ms - beforeMs >= 1 ? PAUSE_PX : GAP_PX;
  });
  const indexOf = ({ order }: Moment) => sorted.findIndex((moment) => moment.order === order);
  const spans = demands.map(({ from, until, widthPx }) => ({
    start: indexOf(from),
    end: indexOf(until),
    widthPx,
  }));
  for (const { start, end, widthPx } of spans.sort((a, b) => a.end - a.start - (b.end - b.start))) {
    const missingPx = Math.max(0, widthPx - sum(gaps.slice(start, end)));
    for (let i = start; i < end; i++) gaps[i]! += missingPx / (end - start);
  }
  return gaps;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0);
}
