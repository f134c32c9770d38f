import { expect, it } from 'vitest';
import { noticeTo } from './notice.ts';

it.each([
  ['a native program that has just read a request of the recipient', 'native', 2, false],
  ['a native program whose recipient has subscribed before the write', 'native', 0, true],
  ['a Node program, whose operations are tracked exactly', 'log', 2, true],
])('decides whether a write has led to the message of %s', (_, kind, requestRead, isNotice) => {
  const link = { channel: '1', opener: 'n2' };
  const message = { ...link, from: 'n1', to: 'n2', sent: 3, received: 5 };
  const transfers = [{ ...link, from: 'n2', to: 'n1', sent: 0, received: requestRead }, message];
  const actions = [{ kind, node: 'n1' }, {}, {}, { operation: 7 }];
  const trail = {
    nodes: ['n1', 'n2'],
    carriers: [],
    transfers,
    differences: { actions, invokedAt: () => 1 },
  };
  const evidence = { trail, suspect: { op: 7 }, exposure: { op: 7, response: { sent: 4 } } };
  expect(noticeTo('n2', evidence)).toBe(isNotice ? message : undefined);
});
