import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { Differences } from './differences.ts';
import { evidenceOf } from './evidence.ts';
import { Trail } from './trail.ts';
import { transfersOf } from './transfers.ts';

/** The client c0 writes the value to n1, which passes it on to `peer` and acknowledges it. */
function recorded(value, peer) {
  const history = new History();
  history.append({ process: 0, type: 'invoke', f: 'write', value, timeNs: 0 });
  history.append({ process: 0, type: 'ok', f: 'write', value, timeNs: 1 });
  const hops = [
    ['c0', 'n1', value],
    ['n1', peer, value],
    ['n1', 'c0', 'ok'],
  ];
  const messages = hops.flatMap(([node, to, message], id) => [
    { kind: 'message', node, id, peer: to, message, operation: 0 },
    { kind: 'delivery', node: to, id },
  ]);
  const actions = [{ kind: 'history' }, ...messages, { kind: 'history' }, { kind: 'log', node: 'n1' }];
  return { history, actions: actions.map((action, timeNs) => ({ ...action, timeNs })) };
}

function evidence(peer) {
  const run = recorded(1, peer);
  const trail = new Trail(new Differences(run, recorded(2, peer)), transfersOf(run.actions), ['n1', 'n2']);
  return evidenceOf({ op: 0, symptom: 'missing' }, trail);
}

it('has the acknowledgement of a value that has stayed among the nodes', () => {
  expect(evidence('n2').exposure.response).toMatchObject({ from: 'n1', to: 'c0' });
});

it('is missing if a service may have a copy', () => {
  expect(evidence('lin-kv')).toBeUndefined();
});

it('takes a response for the acknowledgement although the client has not read its last byte', () => {
  const { history } = recorded(1, 'n2');
  const send = (node, text) => ({ kind: 'send', node, isOpener: node === 'c0', data: Buffer.from(text) });
  const receive = (node, bytes) => ({ kind: 'receive', node, isOpener: node === 'c0', bytes });
  const actions = [
    { kind: 'history' },
    { kind: 'connect', node: 'c0', peer: 'n1' },
    ...[send('c0', 'hello'), receive('n1', 5), send('n1', 'hi'), receive('c0', 2)],
    ...[send('c0', 'write'), receive('n1', 5), send('n1', 'ok\r\n'), receive('c0', 3)],
    { kind: 'history' },
    receive('c0', 1),
  ].map((action, timeNs) => ({ ...action, timeNs, connection: 1, operation: 0 }));
  const run = { history, actions };
  const { response } = new Trail(new Differences(run, run), transfersOf(actions), ['n1']).exchangeOf(0);
  expect(String(actions[response.sent].data)).toBe('ok\r\n');
});

it('does not take a client for a service because the server has greeted it first', () => {
  const send = (node, text) => ({ kind: 'send', node, isOpener: node === 'c0', data: Buffer.from(text) });
  const receive = (node, bytes) => ({ kind: 'receive', node, isOpener: node === 'c0', bytes });
  const greeted = (value) => ({
    history: recorded(value, 'n2').history,
    actions: [
      { kind: 'history' },
      { kind: 'connect', node: 'c0', peer: 'n1' },
      ...[send('n1', 'hi'), receive('c0', 2)],
      ...[send('c0', `write ${value}`), receive('n1', 7), send('n1', `ok ${value}`), receive('c0', 4)],
      { kind: 'history' },
      { kind: 'log', node: 'n1' },
    ].map((action, timeNs) => ({ ...action, timeNs, connection: 1, operation: 0 })),
  });
  const run = greeted(1);
  const trail = new Trail(new Differences(run, greeted(2)), transfersOf(run.actions), ['n1']);
  expect(evidenceOf({ op: 0, symptom: 'missing' }, trail).exposure.response).toMatchObject({ to: 'c0' });
});
