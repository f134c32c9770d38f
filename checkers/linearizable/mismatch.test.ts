import { expect, it } from 'vitest';
import { KeyedRandom } from '../../src/core/random.ts';
import type { CheckResult, Mismatch } from '../../src/index.ts';
import { contextOf, historyOf, type Line, lines, type OpSpec } from '../testing/history.ts';
import linearizable from './index.ts';

const VALUES = [null, 1, 2, 3];

function check(ops: readonly OpSpec[], model = 'cas-register'): CheckResult {
  return linearizable.create({ model, failObserves: true }).check(historyOf(ops), contextOf());
}

function mismatchIn(list: readonly Line[], model?: string): Mismatch | undefined {
  return check(lines(list, 7), model).anomalies[0]?.mismatch;
}

it('expects exactly the values with which the history would be linearizable', () => {
  let comparedCount = 0;
  for (let seed = 0; seed < 400; seed++) {
    const random = new KeyedRandom(seed, 'history');
    const value = (): number => 1 + random.int(3);
    const earlier = Array.from({ length: 5 }, (_, process): Line => {
      const what = random.pick([
        `write ${value()}`,
        `write ${value()}`,
        `cas ${value()} ${value()}`,
        `read ${value()}`,
      ]);
      const fromMs = random.int(30);
      return [process, what, fromMs, fromMs + 1 + random.int(8), random.chance(0.2) ? 'info' : 'ok'];
    });
    if (check(lines(earlier)).valid === false) continue;
    const fromMs = 20 + random.int(20);
    const withRead = (result: unknown): Line[] => [...earlier, [5, `read ${result}`, fromMs, 50]];
    const allowed = VALUES.filter((result) => check(lines(withRead(result))).valid === true);
    for (const result of VALUES.filter((each) => !allowed.includes(each))) {
      const { expected, observed } = mismatchIn(withRead(result))!;
      const values = expected.kind === 'one-of' ? expected.values : [Reflect.get(expected, 'value')];
      expect(new Set(values), `seed ${seed}`).toEqual(new Set(allowed));
      expect(observed).toEqual({ kind: 'value', value: result });
      comparedCount++;
    }
  }
  expect(comparedCount).toBeGreaterThan(200);
});

it.each<[Line, object]>([
  [[1, 'cas 1 3', 10, 15], { kind: 'value', value: 1 }],
  [[1, 'cas 2 3', 10, 15, 'fail'], { kind: 'text', text: 'not 2' }],
])('compares the state that %j found', (cas, observed) => {
  expect(mismatchIn([[0, 'write 2', 0, 5], cas])).toEqual({
    subject: "the state that process 1's cas (op 2) found for key 7",
    expected: { kind: 'value', value: 2 },
    observed,
    reason: 'op 0 sets 2',
    ops: [0],
  });
});

it('names the update behind each expected value, although the witness needs only one', () => {
  const history: Line[] = [
    [0, 'write 1', 0, 5],
    [1, 'write 2', 8, 20],
    [2, 'read null', 10, 15],
  ];
  expect(mismatchIn(history)).toMatchObject({
    reason: 'op 0 sets 1, op 2 sets 2; any of these may be the latest',
    ops: [0, 2],
  });
});

it('names no value if the model does not declare the state that an operation needs', () => {
  const ops = [
    { process: 0, f: 'enqueue', value: 1, fromMs: 0, toMs: 5 },
    { process: 1, f: 'dequeue', output: 2, fromMs: 10, toMs: 15 },
  ];
  expect(check(ops, 'fifo-queue').anomalies[0]!.mismatch).toMatchObject({
    expected: { kind: 'text' },
    observed: { kind: 'value', value: 2 },
  });
});
