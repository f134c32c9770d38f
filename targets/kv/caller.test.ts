import { expect, it } from 'vitest';
import { Caller, READ } from './caller.ts';

/** A client of n2. The result reads once, and returns the nodes that it has asked; `null` is a timeout. */
function client() {
  let [last, timer] = [null, null];
  const env = {
    nodes: ['n1', 'n2', 'n3'],
    settings: {},
    send: (node, { items }) => (last = { node, id: items[0].id }),
    after(_, then) {
      timer = then;
      return { cancel() {} };
    },
  };
  const caller = new Caller(env, 'n2', { prefersOwnNode: true });
  return (...statuses) => {
    caller.send([{ ...READ, key: 'k' }], () => {});
    return statuses.map((status) => {
      const { node, id } = last;
      if (status !== null) caller.onMessage(node, { kind: 'replies', items: [{ id, status }] });
      if (status !== 'ok') timer();
      return node;
    });
  };
}

it('returns to its own node until that is ready, and afterwards stays where it was served', () => {
  const read = client();
  expect(read('unavailable', 'ok')).toEqual(['n2', 'n3']);
  expect(read('ok')).toEqual(['n2']);
  expect(read('unavailable', 'ok')).toEqual(['n2', 'n3']);
  expect(read('ok')).toEqual(['n3']);
});

it('does not return to its own node after a timeout there', () => {
  const read = client();
  expect(read(null, 'ok')).toEqual(['n2', 'n3']);
  expect(read('ok')).toEqual(['n3']);
});
