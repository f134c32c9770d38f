import { expect, it } from 'vitest';
import { messageText } from './sent-message.ts';

it.each([
  [{ kind: 'vote', term: 3, pre: false, entries: [{ term: 1 }] }, 'vote term 3'],
  [{ kind: 'raft', message: { kind: 'vote', term: 3 } }, 'vote term 3'],
  [{ kind: 'peer', items: [{ kind: 'beat' }, { kind: 'batch' }, { kind: 'beat' }, 7] }, 'peer(beat, batch)'],
  [new Uint8Array(3), 'message'],
  [null, 'message'],
  ['text', 'message'],
])('%j is formatted as "%s"', (message, text) => {
  expect(messageText(message)).toBe(text);
});
