/** Writes a wrong read as a sum, so that a reader can check the claim about which adds went wrong. */
import type { History, MisappliedWrite } from '../../src/index.ts';
import { subsetWithSum } from '../lib/subset-sum.ts';
import { changeOf } from './changes.ts';
import { type Add, INITIAL, type Read, type Timeline, totalOf } from './timeline.ts';

export interface Addition {
  /** `1993432 = 997406 (op 5) + 996026 (op 10)` */
  readonly text: string;
  /** The operations that the text names, besides the misapplied adds. */
  readonly ops: readonly number[];
}

/** A larger group of adds appears as its subtotal. Two such groups fit into the picture. */
const NAMED_MAX = 2;

/** The sum starts at 0, or at the baseline if too many adds are uncertain. Undefined if it has no term. */
export function additionOf(
  history: History,
  timeline: Timeline,
  read: Read,
  { baseline, writes }: { readonly baseline: Read; readonly writes: readonly MisappliedWrite[] },
): Addition | undefined {
  const isMisapplied = ({ index }: Add): boolean => writes.some(({ op }) => op === index);
  for (const start of new Set([INITIAL, baseline])) {
    const { between, concurrent } = timeline.interval(start, read);
    const uncertain = concurrent.concat(timeline.indeterminateFor(read));
    const isFirst = start === INITIAL;
    // The baseline may already count a misapplied add, so after it such an add is corrected, not left out.
    const isKept = (add: Add): boolean => !isFirst || !isMisapplied(add);
    const mistakes = writes
      .map((write) => ({ op: write.op, times: timesCounted(write, isFirst) }))
      .filter(({ times }) => times !== 0)
      .map(({ op, times }) => ({ op, times, change: changeOf(history, op)! }));
    const certain = between.filter(isKept);
    const known = mistakes.reduce((sum, { times, change }) => sum + times * change, totalOf(certain));
    const rest = read.value - start.value - known;
    const chosen = subsetWithSum(uncertain.filter(isKept), ({ change }) => change, rest);
    if (chosen === undefined) continue;
    const terms = [
      ...(isFirst ? [] : [`${start.value} (the result of op ${start.index})`]),
      ...termsOf(certain, `adds acknowledged ${isFirst ? 'before the read' : 'between the reads'}`),
      ...termsOf(chosen, 'concurrent or indeterminate adds'),
      ...mistakes.map(({ op, times, change }) =>
        times > 1 ? `${times} × ${change} (op ${op})` : `${times * change} (op ${op})`,
      ),
    ];
    if (terms.length === 0) return undefined;
    const named = [certain, chosen].flatMap((adds) => (adds.length > NAMED_MAX ? [] : adds));
    return {
      text: `${read.value} = ${terms.join(' + ').replaceAll(/\+ -(?=\d)/g, '- ')}`,
      ops: [...(isFirst ? [] : [start]), ...named].map(({ index }) => index),
    };
  }
  return undefined;
}

/** How often the read counts the add: in all, or else beyond what is correct. */
function timesCounted({ effect, times = 2 }: MisappliedWrite, isInAll: boolean): number {
  if (effect === 'despite-failure') return 1;
  return (effect === 'lost' ? 0 : times) - (isInAll ? 0 : 1);
}

function termsOf(adds: readonly Add[], kind: string): string[] {
  if (adds.length > NAMED_MAX) return [`${totalOf(adds)} (${adds.length} ${kind})`];
  return adds.map(({ index, change }) => `${change} (op ${index})`);
}
