import { expect, it } from 'vitest';
import { invariantParts } from './invariant-message.ts';

it('takes the parts from the anomaly, whatever its nodes are called', () => {
  const detail = { nodes: ['db: 1'], invariantText: '4 requests' };
  const anomaly = {
    type: 'limit',
    message: 'limit violated at 0.010 s on db: 1: 4 requests',
    atNs: 1e7,
    detail,
  };
  expect(invariantParts(anomaly)).toEqual({ text: '4 requests', time: '0.010 s', nodes: ['db: 1'] });
});

it('recovers the parts from the message of an earlier release', () => {
  const message = 'one leader violated at 0.010 s on n1, n2: two leaders: n1\nand n2';
  expect(invariantParts({ type: 'one leader', message, detail: { nodes: ['n1', 'n2'] } })).toEqual({
    text: 'two leaders: n1\nand n2',
    time: '0.010 s',
    nodes: ['n1', 'n2'],
  });
  expect(invariantParts({ type: 'lost', message })).toBeUndefined();
});
