import { expect, it } from 'vitest';
import { envMessagesOf } from './env-messages.ts';

/** The client sends the kinds in lower case, and the node the others. Returns the matched pairs. */
function pairsOf(...kinds) {
  const actions = kinds.flatMap((kind, id) => {
    const [node, peer] = kind === kind.toLowerCase() ? ['c0', 'n1'] : ['n1', 'c0'];
    const sent = { kind: 'message', id, node, peer, client: 'c0', message: { kind }, operation: 0 };
    return [sent, { kind: 'delivery', id }];
  });
  const messages = envMessagesOf([...actions, { kind: 'history', operation: 0 }]);
  return messages.flatMap(({ title, response }) => (response ? `${title} ${response.title}` : []));
}

it('matches a request with its reply, and not with a notification before it', () => {
  expect(pairsOf('a', 'A', 'b', 'NEWS', 'B')).toEqual(['a A', 'b B']);
});

it('does not guess which of two overlapping requests a reply is for', () => {
  expect(pairsOf('a', 'b', 'A', 'B', 'c', 'C')).toEqual(['c C']);
});
