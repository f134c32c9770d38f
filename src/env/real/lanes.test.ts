import { expect, test } from 'vitest';
import { Lanes } from './lanes.ts';

/** Lanes whose operations complete under the test's control. */
class Bench {
  readonly begun: string[] = [];
  readonly #ends = new Map<string, () => void>();
  readonly lanes = new Lanes<number>((file, ops) => this.work(`${file}:${ops.join('+')}`));

  work(name: string): Promise<void> {
    this.begun.push(name);
    return new Promise((resolve) => this.#ends.set(name, resolve));
  }

  async end(name: string): Promise<void> {
    this.#ends.get(name)!();
    await turn();
  }
}

const turn = () => new Promise((resolve) => setImmediate(resolve));

test('operations queued together form one batch, and later ones form the next', async () => {
  const { lanes, begun, end } = bound();
  for (const op of [1, 2]) lanes.addBatched('a', op);
  lanes.addBatched('b', 9);
  await turn();
  expect(begun).toEqual(['a:1+2', 'b:9']);
  for (const op of [3, 4]) lanes.addBatched('a', op);
  await end('a:1+2');
  expect(begun).toEqual(['a:1+2', 'b:9', 'a:3+4']);
});

test('an exclusive operation waits for earlier ones in its lanes, and blocks later ones', async () => {
  const { bench, lanes, begun, end } = bound();
  lanes.addBatched('a', 1);
  lanes.addBatched('b', 2);
  lanes.addAlone(['a', 'b', 'a'], () => bench.work('rename'));
  lanes.addBatched('a', 3);
  lanes.addBatched('c', 4);
  await turn();
  await end('a:1');
  expect(begun).toEqual(['a:1', 'b:2', 'c:4']);
  await end('b:2');
  expect(begun).toEqual(['a:1', 'b:2', 'c:4', 'rename']);
  expect(lanes.active().sort()).toEqual(['a', 'b', 'c']);
  await end('rename');
  expect(begun.at(-1)).toBe('a:3');
  await end('a:3');
  await end('c:4');
  expect(lanes.active()).toEqual([]);
});

test('a barrier waits for all lanes, and blocks lanes created later', async () => {
  const { bench, lanes, begun, end } = bound();
  lanes.addBatched('a', 1);
  lanes.addBarrier('folder', () => bench.work('list'));
  lanes.addBatched('b', 2);
  lanes.addBatched('a', 3);
  await turn();
  expect(begun).toEqual(['a:1']);
  await end('a:1');
  lanes.addBatched('c', 4);
  lanes.addBarrier('folder', () => bench.work('second'));
  lanes.addBatched('d', 5);
  expect(begun).toEqual(['a:1', 'list']);
  await end('list');
  expect(begun.slice(2).sort()).toEqual(['a:3', 'b:2', 'c:4']);
  for (const name of ['a:3', 'b:2', 'c:4']) await end(name);
  expect(begun.at(-1)).toBe('second');
  await end('second');
  await end('d:5');
  expect(lanes.active()).toEqual([]);
  lanes.addBatched('e', 6);
  await turn();
  expect(begun.at(-1)).toBe('e:6');
});

test('stop drops queued operations and waits for running ones', async () => {
  const { lanes, begun, end } = bound();
  lanes.addBatched('a', 1);
  await turn();
  lanes.addBatched('a', 2);
  let isStopped = false;
  const stopped = lanes.stop().then(() => {
    isStopped = true;
  });
  lanes.addBatched('b', 3);
  await turn();
  expect(isStopped).toBe(false);
  await end('a:1');
  await stopped;
  expect(begun).toEqual(['a:1']);
});

function bound() {
  const bench = new Bench();
  return { bench, lanes: bench.lanes, begun: bench.begun, end: (name: string) => bench.end(name) };
}
