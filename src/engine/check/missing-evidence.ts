/** Handles an unknown verdict that is due to evidence which the file lacks. */
import type { Context } from '../context.ts';
import { check } from './check-verdict.ts';
import type { CheckedReading } from './checked-reading.ts';
import type { CheckerRequest } from './checker-selection.ts';

/** A test of a log that ends without final polls leaves its last few messages unpolled. */
const UNPOLLED_RATIO_MAX = 0.05;

/** Decides an unknown verdict that only a few unpolled messages cause, or else names the option that does. */
export async function withLessEvidence(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  const [result] = found.results;
  if (result === undefined || subject.isExcerpt || (request.checkers ?? request.checkerOptions) !== undefined)
    return { subject, found };
  if (result.checker === 'rw-register') {
    const hint =
      'rw-register needs unique writes, and committed transactions that read the keys that others write; ' +
      '--model multi-register decides without them, by a search for a serial order';
    return { subject, found: { ...found, hint } };
  }
  const { unsure, polled, acknowledged } = result.stats ?? {};
  if (result.checker !== 'log' || !unsure || !polled) return { subject, found };
  if (Number(unsure) <= UNPOLLED_RATIO_MAX * Number(acknowledged))
    return { subject, found: await check(subject, { checkerOptions: { allowUnpolled: 'true' } }, context) };
  const hint =
    'end the test by polling every key to its end, or pass -o allowUnpolled=true to check only the other messages';
  return { subject, found: { ...found, hint } };
}
