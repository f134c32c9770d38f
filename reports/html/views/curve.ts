/** The probability of the failure over time, with the faults and the steepest rise. */
import type { Cause } from '../../../src/index.ts';
import { momentText } from '../format.ts';

const WIDTH = 640;
const HEIGHT = 190;
const PLOT = { left: 64, right: 594, top: 24, bottom: 156 };
const LEVELS = [0, 0.5, 1];
const TIMES = [0, 0.25, 0.5, 0.75, 1];
/** That rise often lasts a millisecond out of many seconds, and must still be visible. */
const DECIDED_WIDTH_MIN = 6;

type Scale = (ms: number) => number;

/** Null if the time ran out before it was measured. */
export function curveOf({ curve, decided, story }: Cause) {
  const measured = curve.filter(({ futures }) => futures > 0);
  const endMs = measured.at(-1)?.atMs ?? 0;
  if (endMs === 0) return null;
  const { left, right, top, bottom } = PLOT;
  const xOf: Scale = (ms) => Math.round(left + ((right - left) * ms) / endMs);
  const yOf = (share: number) => Math.round(bottom - (bottom - top) * share);
  const faults = story.rows.filter(({ kind, atMs }) => kind === 'fault' && atMs <= endMs);
  return {
    width: WIDTH,
    height: HEIGHT,
    levels: LEVELS.map((share) => {
      return {
        path: `M${left} ${yOf(share)}H${right}`,
        x: left - 8,
        y: yOf(share) + 4,
        text: `${100 * share} %`,
      };
    }),
    times: TIMES.map((share) => ({ x: xOf(share * endMs), y: HEIGHT - 4, text: momentText(share * endMs) })),
    faults: faults.map(({ atMs, text }) => ({ path: `M${xOf(atMs)} ${bottom + 3}l5 5l-5 5l-5 -5z`, text })),
    decided: decided ? decidedOf(decided, xOf) : null,
    line: `M${measured.map(({ atMs, failing, futures }) => `${xOf(atMs)} ${yOf(failing / futures)}`).join('L')}`,
    figures: measured.map(({ atMs, failing, futures }) => ({ at: momentText(atMs), failing, futures })),
  };
}

function decidedOf({ fromMs, toMs }: NonNullable<Cause['decided']>, xOf: Scale) {
  const width = Math.max(DECIDED_WIDTH_MIN, xOf(toMs) - xOf(fromMs));
  const middle = xOf((fromMs + toMs) / 2);
  return {
    path: `M${middle - width / 2} ${PLOT.top}h${width}V${PLOT.bottom}h${-width}z`,
    x: middle,
    y: PLOT.top - 8,
    side: middle < WIDTH / 2 ? 'after' : 'before',
    text: `timing matters most at ${momentText(toMs)}`,
  };
}
