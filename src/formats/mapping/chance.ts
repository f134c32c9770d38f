/**
 * Tells a column's meaning from a coincidence by a permutation test. Six reads of which five share their cell
 * with the write that they return may show a part of the key. If the same cells, dealt to the rows at random,
 * often fit as well, they show nothing. So the evidence that is needed follows from the file's size and from
 * the column's own values.
 */
import { KeyedRandom } from '../../core/random.ts';
import { valueId } from './data-columns.ts';
import { type Column, isBlank } from './profile.ts';
import type { Row } from './rows.ts';

const SHUFFLES = 400;
/** A significance level of 2 %. */
const EQUAL_FITS_MAX = 8;

/** The cells of these rows as small integers, which are equal where the cells are. A blank cell is -1. */
export function cellCodes(rows: readonly Row[], column: Column): number[] {
  const codes = new Map<string, number>();
  return rows.map(({ request }) => {
    if (isBlank(column.in(request))) return -1;
    const id = valueId(column.in(request));
    return codes.get(id) ?? codes.set(id, codes.size).size - 1;
  });
}

/** Whether hardly any other order of the cells fits as well. The same file always gets the same answer. */
export function isBeyondChance(cells: readonly number[], fitsAsWell: (order: number[]) => boolean): boolean {
  const random = new KeyedRandom(0, 'shuffles');
  let equalFits = 0;
  for (let i = 0; i < SHUFFLES && equalFits <= EQUAL_FITS_MAX; i++)
    if (fitsAsWell(random.shuffle(cells))) equalFits++;
  return equalFits <= EQUAL_FITS_MAX;
}

/** Whether equal cells are close together, as the ids of transactions are, unlike the names of servers. */
export function areShortLived(cells: readonly number[]): boolean {
  const actual = spread(cells);
  return isBeyondChance(cells, (order) => spread(order) <= actual);
}

/** Whether the cells are more like periods, which never come back, than like a random order. */
export function arePeriods(cells: readonly number[]): boolean {
  const random = new KeyedRandom(0, 'shuffles');
  const spreads = Array.from({ length: 15 }, () => spread(random.shuffle(cells))).sort((a, b) => a - b);
  return spread(cells) <= spreads[spreads.length >> 1]! / 2;
}

/** With logarithms, an id that is used again much later does not outweigh its close uses. */
function spread(cells: readonly number[]): number {
  const latest: number[] = [];
  let sum = 0;
  for (const [i, cell] of cells.entries()) {
    sum += Math.log(i - (latest[cell] ?? i - 1));
    latest[cell] = i;
  }
  return sum;
}
