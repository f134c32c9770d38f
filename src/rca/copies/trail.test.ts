import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { Differences } from './differences.ts';
import { Trail } from './trail.ts';
import { transfersOf } from './transfers.ts';

/** The client c0 writes the value to n1, which passes it on to n2. Only n2 stores the value. */
function recorded(value, respondsFirst) {
  const hop = (id, node, peer, message) => [
    { kind: 'message', node, id, peer, message },
    { kind: 'delivery', node: peer, id },
  ];
  const write = { kind: 'file', node: 'n2', call: 'write', paths: ['log'], file: 1, offset: 0 };
  const passing = [...hop(1, 'n1', 'n2', value), { ...write, changes: 1, data: Buffer.of(value) }];
  const response = hop(2, 'n1', 'c0', 'ok');
  const rest = respondsFirst ? [...response, ...passing] : [...passing, ...response];
  const actions = [...hop(0, 'c0', 'n1', value), ...rest];
  return { history: new History(), actions: actions.map((action, timeNs) => ({ ...action, timeNs })) };
}

it.each([
  ['relayed', false],
  ['memory', true],
])('gives a node without files the state %s if its response comes first: %s', (state, respondsFirst) => {
  const run = recorded(1, respondsFirst);
  const differences = new Differences(run, recorded(2, respondsFirst));
  const trail = new Trail(differences, transfersOf(run.actions), ['n1', 'n2']);
  expect(trail.holding('n1', run.actions.length).state).toBe(state);
});
