/** Covers a list of choices, of which independent draws would miss some for long. */
import { KeyedRandom } from '../../core/random.ts';

/** Each item once in every block of turns, in an order that depends on the block and the label. */
export function inTurn<T>(items: readonly T[], turn: number, label: string): T {
  const block = Math.floor(turn / items.length);
  return new KeyedRandom(block, `${label} order`).at(0).shuffle(items)[turn % items.length]!;
}
