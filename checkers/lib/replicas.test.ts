import { describe, expect, it } from 'vitest';
import { linearizable } from '../linearizable/index.ts';
import { set } from '../set/index.ts';
import { setFull } from '../set-full/index.ts';
import { contextOf, faultOf, historyOf } from '../testing/history.ts';

/** Each step is `[node, f, value]`, and runs alone, 100 ms after the one before. */
function historyFrom(steps) {
  return historyOf(
    steps.map(([node, f, value], i) => ({
      ...{ process: i, node, f, fromMs: 100 * i, toMs: 100 * i + 5 },
      ...(f === 'read' ? { output: value } : { value }),
    })),
  );
}

describe.each([set, setFull])('an element that the last read of %o lacks', (checker) => {
  const [add, shown, lacking] = [
    ['n1', 'add', 1],
    ['n1', 'read', [1]],
    ['n2', 'read', []],
  ];
  const between = [faultOf(120, 180)];

  it.each([
    ['another node still shows it', [add, shown, lacking], [], 'n1', /; n1 still shows it$/],
    ['its primary serves no reads', [lacking, add, lacking], [], 'n1', /; n1 served no read$/],
    ['a fault follows the read that shows it', [add, shown, lacking], between, undefined, /on n1 at \S+ s$/],
    [
      'the other node has lost it too',
      [add, shown, ['n1', 'read', []], lacking],
      [],
      undefined,
      /on n1 at \S+ s$/,
    ],
    [
      'an update follows the read that shows it',
      [add, shown, ['n2', 'add', 2], ['n2', 'read', [2]]],
      [],
      undefined,
      /on n1 at \S+ s$/,
    ],
    ['the same node has shown it', [add, ['n2', 'read', [1]], lacking], [], undefined, /on n1 at \S+ s$/],
    ['one leader follows another', [add, lacking], [], undefined, /on n1 at \S+ s$/],
  ])('if %s', (_, steps, faults, otherNode, message) => {
    const { valid, anomalies } = checker().check(historyFrom(steps), contextOf({ faults }));
    expect([valid, anomalies]).toMatchObject([
      false,
      [{ type: 'lost', message: expect.stringMatching(message) }],
    ]);
    expect(anomalies[0].detail.otherNode).toBe(otherNode);
  });
});

it.each([
  ['no node shows a newer value', [['n1', 'read', 1]], [], 'lost'],
  ['its primary serves no reads', [], [], undefined],
  [
    'another node has moved on',
    [],
    [
      ['n1', 'write', 3],
      ['n1', 'read', 3],
      ['n2', 'read', 1],
    ],
    undefined,
  ],
])('a register that ends with an old value, if %s', (_, before, after, fate) => {
  const old = ['n2', 'read', 1];
  const history = historyFrom([['n1', 'write', 1], ...before, old, ['n1', 'write', 2], old, old, ...after]);
  const { valid, anomalies } = linearizable({ model: 'cas-register' }).check(history, contextOf({}));
  expect([valid, anomalies[0].detail.fate]).toEqual([false, fate]);
});

it.each([
  ['n2', 'so that value was missing only temporarily'],
  ['n1', 'but on another node'],
])('a value that n2 has missed is seen later on %s', (node, words) => {
  const history = historyFrom([
    ['n1', 'write', 1],
    ['n1', 'write', 2],
    ['n2', 'read', 1],
    [node, 'read', 2],
  ]);
  const { anomalies } = linearizable({ model: 'cas-register' }).check(history, contextOf({}));
  expect(anomalies[0].steps.join()).toContain(words);
});
