/** What the swimlanes of the three main checkers show, and that their oracle rejects a false picture. */
import { describe, expect, it } from 'vitest';
import { counter } from '../../../checkers/counter/index.ts';
import { crdt } from '../../../checkers/crdt/index.ts';
import { exactlyOnce } from '../../../checkers/exactly-once/index.ts';
import { linearizable } from '../../../checkers/linearizable/index.ts';
import set from '../../../checkers/set/index.ts';
import { contextOf, historyOf } from '../../../checkers/testing/history.ts';
import { PlainOps } from '../../testing/plain-ops.ts';
import { expectTrueWitness } from '../../testing/true-witness.ts';
import { loadViews } from '../explained.ts';
import { witnessOf } from '../views/witness.ts';

const views = await loadViews();

/**
 * One operation per second, unless `spans` has its times. `stored`
 * replaces fields of the anomaly, and `repaint` changes each mark.
 */
function drawn(checker, steps, { spans = [], faults = [], stored = {}, repaint = (mark) => mark } = {}) {
  const history = historyOf(
    steps.map(([f, value, output = value], i) => ({
      process: 0,
      f,
      value,
      output,
      fromMs: 1000 * i,
      toMs: 1000 * i + 10,
      ...spans[i],
    })),
  );
  const check = checker.check(history, contextOf());
  const anomaly = { ...check.anomalies[0], ...stored };
  const explain = (evidence) => {
    const { scene, ...rest } = views(evidence);
    return { ...rest, scene: { ...scene, marks: scene.marks.map(repaint) } };
  };
  const witness = witnessOf(anomaly, { history, faults, logs: [], check, explain });
  const textOf = ({ text, tone }) => (tone === 'plain' ? text : `${text} (${tone})`);
  const { drawings, notes } = witness.swimlanes;
  return {
    anomaly,
    notes,
    lanes: Object.fromEntries(drawings[0].lanes.map(({ name, boxes }) => [name, boxes.map(textOf)])),
    verify: () =>
      expectTrueWitness(witness, {
        checker: check.checker,
        anomaly,
        ops: new PlainOps(history),
        faults,
        logs: [],
      }),
  };
}

const kill = (node, atMs) => ({ nemesis: 'kill', nodes: [node], atMs, untilMs: atMs + 50, effectCount: 1 });

describe('replicas that disagree', () => {
  const STEPS = [
    ['add', 113, { replica: 'n5' }],
    ['remove', 113, { replica: 'n5' }],
    ['read', null, { replica: 'n3', value: [113], seen: 2 }],
    ['read', null, { replica: 'n6', value: [], seen: 2 }],
    ['add', 113, { replica: 'n5' }],
  ];

  it('have the earlier updates in time order, and neither read is red', () => {
    const { anomaly, lanes, verify } = drawn(crdt(), STEPS);
    expect(anomaly.message).toBe('n3 and n6 had seen the same updates by 3.01 s, but only n3 has 113');
    expect(lanes).toEqual({
      n3: ['read → has 113 (disputed)'],
      n5: ['add 113', 'remove 113'],
      n6: ['read → lacks 113 (disputed)'],
    });
    verify();
  });

  it.each([
    ['a red last read', { tone: 'wrong' }, 'nothing rules out "read → lacks 113"'],
    ['a wrong result', { text: 'read → has 113' }, 'read → has 113'],
    ['a wrong replica', { lane: 'n5' }, 'is not of n5'],
  ])('fail the oracle with %s', (_, change, error) => {
    const repaint = (mark) => (mark.lane === 'n6' ? { ...mark, ...change } : mark);
    expect(drawn(crdt(), STEPS, { repaint }).verify).toThrow(error);
  });

  it('fail the oracle with a message that names the wrong replica', () => {
    expect(drawn(crdt(), STEPS, { stored: { message: 'only n6 has 113' } }).verify).toThrow('is false');
  });
});

describe('a request', () => {
  const TWICE = [
    ['submit', 0],
    ['submit', 0],
    ['effects', null, [0, 0]],
  ];
  const LOST = [
    ['submit', 0],
    ['effects', null, []],
  ];

  it('has every attempt, also if the stored witness has only the first', () => {
    expect(drawn(exactlyOnce(), TWICE).anomaly.ops).toEqual([0, 2, 4]);
    expect(drawn(exactlyOnce(), TWICE, { stored: { ops: [0, 4] } }).lanes).toEqual({
      'process 0': ['submit #0', 'submit #0 again', 'read → 2 effects of #0 (wrong)'],
    });
  });

  it('has the faults nearest to its acknowledgement, with simultaneous ones merged', () => {
    const faults = [kill('n2', 10), ...[10, 200, 400, 600, 800, 5000].map((atMs) => kill('n1', atMs))];
    const { anomaly, lanes, notes, verify } = drawn(exactlyOnce(), LOST, { faults });
    expect(anomaly.message).toBe('request #0 was acknowledged at 0.01 s but never took effect');
    expect(lanes.faults[0]).toBe('kill of n1, n2 at 0.010 s');
    expect(notes).toEqual(['The picture omits 1 other fault.']);
    verify();
  });

  it('keeps the fault at its acknowledgement if more faults surround a later attempt', () => {
    const faults = [10, 800, 900, 1100, 1200].map((atMs) => kill('n1', atMs));
    const { lanes } = drawn(exactlyOnce(), [['submit', 0], ...LOST], { faults });
    expect(lanes.faults[0]).toBe('kill of n1 at 0.010 s');
  });

  it('shows the effect that it had before the loss', () => {
    const { anomaly, lanes } = drawn(exactlyOnce(), LOST.toSpliced(1, 0, ['effects', null, [0]]));
    expect(anomaly.message).toContain('and took effect, but the final read lacks that effect');
    expect(lanes['process 0']).toEqual([
      'submit #0',
      'read → 1 effect of #0',
      'read → no effect of #0 (wrong)',
    ]);
  });
});

it('a stale read has the source of its value, and the state that it contradicts', () => {
  const { lanes, verify } = drawn(linearizable({ model: 'register' }), [
    ['write', 1],
    ['write', 2],
    ['read', null, 1],
  ]);
  expect(lanes['process 0']).toEqual(['write 1', 'write 2', 'read → 1 (wrong)']);
  expect(lanes.state.at(-1)).toBe('2');
  verify();
});

describe('a stale read with several expected values', () => {
  const STEPS = [
    ['write', 1],
    ['write', 2],
    ['write', 3],
    ['write', 4],
    ['read', null, 1],
  ];
  const spans = [{}, {}, { process: 1, fromMs: 1005 }, { process: 2, toMs: 9000 }];
  const verifyWith = (note?: string) =>
    drawn(linearizable({ model: 'register' }), STEPS, {
      spans,
      repaint: (mark) => (mark.tone === 'wrong' && note ? { ...mark, note } : mark),
    }).verify;

  it('names those that some order allows', () => {
    verifyWith()();
    verifyWith('impossible: expected 2, 3 or 4')();
  });

  it.each(['2 or 3', '1, 2, 3 or 4'])('fails the oracle with %s', (values) => {
    expect(verifyWith(`impossible: expected ${values}`)).toThrow('2, 3, 4 are possible');
  });
});

it('a counter that is too low has every add of its sum', () => {
  const steps = [
    ['add', 999],
    ['add', 950],
    ['add', 930],
    ['read', null, 1880],
  ];
  const { lanes, notes, verify } = drawn(counter({}), steps, { spans: [{}, {}, { process: 1, toMs: 9000 }] });
  expect(lanes['process 1']).toEqual(['add 930']);
  expect(notes).toEqual(['The read as a sum: 1880 = 950 (op 2) + 930 (op 4).']);
  verify();
});

it('a duplicate element has both of its adds', () => {
  const { anomaly, lanes, verify } = drawn(set.create({}), [
    ['add', 0],
    ['add', 0],
    ['read', null, [0, 0]],
  ]);
  expect(anomaly.message).toContain('clients added it twice, but a set must ignore a repeated add');
  expect(lanes['process 0']).toEqual(['add 0', 'add 0', 'read → has 2 copies of 0 (wrong)']);
  verify();
});

it.each([
  ['append-list', 'append'],
  ['set', 'add'],
])('a long read of the model %s is reduced to its difference', (model, f) => {
  const elements = Array.from({ length: 12 }, (_, i) => 1000 + i);
  const steps = [...elements.map((element) => [f, element]), ['read', null, elements.slice(0, -1)]];
  const { anomaly, lanes, verify } = drawn(linearizable({ model }), steps);
  expect(lanes['process 0'].at(-1)).toBe('read → lacks 1011 (wrong)');
  expect(anomaly.message).not.toContain('1004,1005');
  verify();
});
