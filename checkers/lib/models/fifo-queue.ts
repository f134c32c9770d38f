/**
 * A FIFO queue, initially empty: `dequeue` returns the oldest value, or null if the queue is empty. When
 * failures count as observations, a dequeue that failed with `empty` (or `precondition-failed`) is equivalent
 * to null.
 */
import { collectionModel } from './collection.ts';

export const fifoQueue = collectionModel({
  name: 'fifo-queue',
  summary: 'a FIFO queue; initially empty',
  discipline: 'oldest',
  insert: { f: 'enqueue', did: 'enqueued', doc: 'Appends the value.' },
  remove: { f: 'dequeue', did: 'dequeued', doc: 'Removes the oldest value.' },
  isValue: () => true,
  put: (state, value) => [...state, value],
  nextAt: () => 0,
});
