/** Writes more values than fit on a page, and checks that a read returns them all. */
import type { Invocation } from '../../core/history/op.ts';
import { LONG_LIST } from '../contracts.ts';
import { PAGING_ADVICE } from '../pages.ts';
import { nowMs } from '../timers.ts';
import type { Dialogue, Expectation } from './dialogue.ts';

/** A description with pages gets a longer list, until a read has needed a second page. */
const LIST_LENGTH_MAX = 1040;
/** The usual page sizes that are not multiples of ten. */
const PAGE_SIZES: readonly number[] = [25, 32, 64, 256, 512, 1024];
const GROWTH_MS_MAX = 5000;

/** The values 0 and 1 must have been written. */
export async function longList(dialogue: Dialogue, write: Invocation, read: Invocation): Promise<void> {
  const deadlineMs = nowMs() + GROWTH_MS_MAX;
  let value = 2;
  for (let length = LONG_LIST; length <= LIST_LENGTH_MAX; length *= 2) {
    while (value < length) await dialogue.write({ ...write, value: value++ });
    const { isPagingUntried } = await dialogue.read(read, wholeList(length));
    if (!isPagingUntried || nowMs() >= deadlineMs) return;
  }
}

/** A loss that does not look like a page may be a bug, which the real run reports with a witness. */
function wholeList(length: number): Expectation {
  const isRound = (count: number): boolean => count % 10 === 0 || PAGE_SIZES.includes(count);
  return {
    expected: `all ${length} values`,
    fits: ({ value }) => Array.isArray(value) && (value.length >= length || !isRound(value.length)),
    hint: ({ value }, { isPagingUntried }) => {
      if (!Array.isArray(value)) return undefined;
      const advice = isPagingUntried
        ? 'no second page was found, so check the names of the field and the parameter that lead to it'
        : `raise the limit, or ${PAGING_ADVICE}`;
      return `these ${value.length} look like one page: ${advice}`;
    },
  };
}
