/**
 * A file does not say how its registers started, or whether its store tells 5 from "5". Where the operations
 * suggest that a default does not hold, an invalid verdict is checked again without it.
 */
import type { FormatName } from '../../formats/read.ts';
import type { LoadedHistory } from '../history-source.ts';
import { unwrittenValues } from './initial-value.ts';
import { quotedNumber } from './quoted-numbers.ts';

/** An option of `linearizable` that the history may need. */
export interface Doubt {
  readonly option: 'anyInit' | 'numbersAsText';
  readonly evidence: string;
  /** The doubt cannot change the verdict, but a witness that does not depend on it is preferred. */
  readonly isSlight?: boolean;
}

/** One read of a value that was never written is a common bug. Several at the start suggest old contents. */
const OBSERVATIONS_MIN = 2;
/** In these, registers start as null by convention. In the others, one early read of 0 is reason to doubt. */
const STARTS_AS_NULL: readonly (FormatName | undefined)[] = ['jsonl', 'edn', 'elle-json'];

/** `given` holds the names of the checker options that the user has set. */
export function doubtsAbout({ history, format }: LoadedHistory, given: readonly string[]): Doubt[] {
  const doubts: Doubt[] = [];
  const pair = given.includes('numbersAsText') ? undefined : quotedNumber(history);
  if (pair !== undefined) doubts.push({ option: 'numbersAsText', evidence: pair });
  if (given.includes('init') || given.includes('anyInit')) return doubts;
  const values = unwrittenValues(history);
  const mayStartAsZero = values[0] === 0 && !STARTS_AS_NULL.includes(format);
  const isSlight = values.length < OBSERVATIONS_MIN && !mayStartAsZero;
  if (isSlight && (values[0] !== 0 || doubts.length > 0)) return doubts;
  const first = JSON.stringify(values[0]);
  const evidence = `no read returns null, and early ones return values that were not written, such as ${first}`;
  return [...doubts, { option: 'anyInit', evidence, isSlight }];
}
