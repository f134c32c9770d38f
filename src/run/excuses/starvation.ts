/**
 * A failure that rests on time proves nothing if the machine has withheld the CPU during that time. A wrong
 * result is wrong at any speed, so only a lack of progress and a missed bound are excused. `CpuWatch` makes
 * the measurements.
 */
import { type History, NONE } from '../../core/history/history.ts';
import { isLiveness } from '../../core/verdict/anomalies.ts';
import type { Anomaly, TimeSpan } from '../../core/verdict/verdict.ts';

/** A brief stall does not explain a long outage. */
const STARVED_RATIO_MIN = 0.5;

/** How starvation explains all of these anomalies, if it does. */
export function starvationExcuse(
  anomalies: readonly Anomaly[],
  history: History,
  starved: readonly TimeSpan[] = [],
): string | undefined {
  if (starved.length === 0) return undefined;
  if (!anomalies.every((anomaly) => anomaly.span || isLiveness(anomaly))) return undefined;
  const spans = anomalies.map((anomaly) => anomaly.span ?? witnessSpan(anomaly, history));
  const ratios = spans.map((span) => coveredRatio(span, starved));
  if (ratios.some((ratio) => ratio < STARVED_RATIO_MIN)) return undefined;
  const [from, until] = [spans[0]!.fromNs, spans[0]!.untilNs].map((ns) => (ns / 1e9).toFixed(1));
  return (
    `other programs starved the run of CPU for ${Math.round(100 * ratios[0]!)}% of the time from ` +
    `${from} s to ${until} s, so repeat the run on a less busy machine`
  );
}

/** From the first invocation of the witness to its last completion. Without a witness, the whole history. */
export function witnessSpan({ ops }: Anomaly, history: History): TimeSpan {
  const endNs = history.length === 0 ? 0 : history.timeNsAt(history.length - 1);
  if (ops.length === 0) return { fromNs: 0, untilNs: endNs };
  let [fromNs, untilNs] = [endNs, 0];
  for (const op of ops) {
    const completion = history.pairOf(op);
    fromNs = Math.min(fromNs, history.timeNsAt(op));
    untilNs = Math.max(untilNs, completion === NONE ? endNs : history.timeNsAt(completion));
  }
  return { fromNs, untilNs };
}

/** `parts` do not overlap. Nothing covers an empty span, or a malformed one of a user's checker. */
function coveredRatio({ fromNs, untilNs }: TimeSpan, parts: readonly TimeSpan[]): number {
  let coveredNs = 0;
  for (const part of parts)
    coveredNs += Math.max(0, Math.min(untilNs, part.untilNs) - Math.max(fromNs, part.fromNs));
  return coveredNs > 0 ? coveredNs / (untilNs - fromNs) : 0;
}
