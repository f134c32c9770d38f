/**
 * A priority queue of numbers, initially empty: `dequeue` returns the smallest, as in Java, Python and Redis
 * (`ZPOPMIN`), or null if the queue is empty.
 */
import { collectionModel } from './collection.ts';

export const priorityQueue = collectionModel({
  name: 'priority-queue',
  summary: 'a min-priority queue of numbers; initially empty',
  discipline: 'smallest',
  insert: { f: 'enqueue', did: 'enqueued', doc: 'Inserts the number.' },
  remove: { f: 'dequeue', did: 'dequeued', doc: 'Removes the smallest number.' },
  isValue: (value) => typeof value === 'number' && Number.isFinite(value),
  put(state, value) {
    const at = state.findIndex((other) => (other as number) > (value as number));
    return at < 0 ? [...state, value] : [...state.slice(0, at), value, ...state.slice(at)];
  },
  nextAt: () => 0,
});
