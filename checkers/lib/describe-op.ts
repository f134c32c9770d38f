/** How messages name an operation, so that it can be found in the history. */
import { type History, type Key, NS_PER_MS, recipientOf } from '../../src/index.ts';
import { clockFor } from './wording.ts';

/** `process 3's read on n2 (op 12)` */
export function describeOp(history: History, index: number): string {
  return `process ${history.processAt(index)}'s ${history.fAt(index)}${onNode(history, index)} (op ${index})`;
}

/** ` on n2`, or empty if the node that served the operation is unknown. */
export function onNode(history: History, index: number): string {
  const node = recipientOf(history, index);
  return node === undefined ? '' : ` on ${node}`;
}

/** Formats where and when each of these operations completed: `on n2 at 1.25 s`, `by process 3 at 1.25 s`. */
export function completionsOf(
  history: History,
  ops: readonly number[],
): (op: number, node?: string) => string {
  // Microseconds would only distract in a message.
  const endNs = (op: number) => history.timeNsAt(history.pairOf(op));
  const clock = clockFor(ops.map((op) => Math.round(endNs(op) / NS_PER_MS) * NS_PER_MS));
  return (op, node = recipientOf(history, op)) =>
    `${node === undefined ? `by process ${history.processAt(op)}` : `on ${node}`} at ${clock(endNs(op))}`;
}

/** `key 7: `, or empty if there is no key. */
export function keyPrefix(key: Key | undefined): string {
  return key === undefined ? '' : `key ${key}: `;
}

/** Formats the times of the given history indices with a common precision. */
export function timesOf(history: History, indices: readonly number[]): (index: number) => string {
  const clock = clockFor(indices.map((index) => history.timeNsAt(index)));
  return (index) => clock(history.timeNsAt(index));
}

/** Sorted, distinct indices, as a witness lists them. */
export function inOrder(indices: readonly number[]): number[] {
  return [...new Set(indices)].sort((a, b) => a - b);
}
