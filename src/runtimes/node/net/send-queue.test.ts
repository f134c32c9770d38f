import { expect, it } from 'vitest';
import { SimWorld } from '../../../sim/world.ts';
import { SendQueue } from './send-queue.ts';

/** One turn: a write, a sync until 10 ns, a write, a sync until 20 ns, a write and a close. */
function afterTurn() {
  const world = new SimWorld({ seed: 1, nodes: ['n1'] });
  const host = { world, process: world.spawn(world.machine('n1')), busyUntilNs: 0 };
  const queue = new SendQueue(host);
  const sent = [];
  const send = (name) =>
    queue.submit(() => sent.push(`${name} ${world.nowNs}`), { isClose: name === 'close' });
  for (const [name, busyUntilNs] of Object.entries({ a: 0, b: 10, c: 20, close: 20 })) {
    host.busyUntilNs = busyUntilNs;
    send(name);
  }
  return { world, queue, sent };
}

it('sends each write when the sync before it has ended', () => {
  const { world, sent } = afterTurn();
  while (world.step());
  expect(sent).toEqual(['a 0', 'b 10', 'c 20', 'close 20']);
});

it.each([
  ['exit', ['a 0', 'b 0', 'c 0', 'close 0']],
  ['kill', ['a 0', 'b 0', 'close 0']],
])('on %s, sends %j', (cause, expected) => {
  const { world, queue, sent } = afterTurn();
  queue.end(cause);
  while (world.step());
  expect(sent).toEqual(expected);
});
