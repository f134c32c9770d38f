/** A stack, initially empty: `pop` returns the newest value, or null if the stack is empty. */
import { collectionModel } from './collection.ts';

export const stack = collectionModel({
  name: 'stack',
  summary: 'a LIFO stack; initially empty',
  discipline: 'newest',
  insert: { f: 'push', did: 'pushed', doc: 'Pushes the value.' },
  remove: { f: 'pop', did: 'popped', doc: 'Removes the newest value.' },
  isValue: () => true,
  put: (state, value) => [...state, value],
  nextAt: (state) => state.length - 1,
});
