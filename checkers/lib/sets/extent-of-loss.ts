/** Where and when several lost adds were acknowledged, which often shows the node that lost them. */
import { type FaultRecord, type History, NS_PER_MS, recipientOf } from '../../../src/index.ts';
import { timesOf } from '../describe-op.ts';

/** Undefined for a single add, which the witness itself describes. */
export function extentOfLoss(
  history: History,
  adds: readonly number[],
  faults: readonly FaultRecord[],
): string | undefined {
  if (adds.length < 2) return undefined;
  const ends = adds.map((add) => history.pairOf(add)).sort((a, b) => a - b);
  const [first, last] = [ends[0]!, ends.at(-1)!];
  const at = timesOf(history, [first, last]);
  const [node, ...others] = new Set(adds.map((add) => recipientOf(history, add)));
  const where = node === undefined || others.length > 0 ? '' : ` on ${node}`;
  const calmCount = ends
    .map((end) => history.timeNsAt(end) / NS_PER_MS)
    .filter((ms) => faults.every(({ atMs, untilMs }) => ms < atMs || ms > (untilMs ?? Infinity))).length;
  const share = calmCount === adds.length ? 'each' : calmCount;
  const calm = faults.length === 0 || calmCount === 0 ? '' : `, ${share} of them while no fault was active`;
  return `The read lacks ${adds.length} elements, all added${where} from ${at(first)} to ${at(last)}${calm}.`;
}
