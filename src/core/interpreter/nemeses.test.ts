/** How the interpreter handles nemeses: routing, effects, promises and failures. */
import { describe, expect, it } from 'vitest';
import type { Effect } from '../cluster.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import { any } from '../generators/any.ts';
import { delay } from '../generators/delay.ts';
import { repeat } from '../generators/repeat.ts';
import { clients, nemesis as onNemesis } from '../generators/routing.ts';
import { idleNemesis } from '../generators/testing.ts';
import { Stage } from './testing/stage.ts';

function nemesis(name: string, invoke: Nemesis['invoke']): Nemesis {
  const faults = [{ begin: `start-${name}`, end: `stop-${name}` }];
  return { ...idleNemesis(), name, faults, invoke };
}

const start = { f: 'start-cut', value: { nodes: ['n1'], shape: 'one' } };

describe('a nemesis', () => {
  it('receives the operations of its faults, and its effect becomes the completion', async () => {
    const cut = nemesis('cut', (op) => ({ count: op.f === 'start-cut' ? 3 : 7, evidence: { f: op.f } }));
    const kill = nemesis('kill', () => ({ count: 1, evidence: {} }));
    const stage = new Stage();
    const ops = delay(5, [start, { f: 'stop-kill' }, { f: 'stop-cut' }]);
    await stage.run(onNemesis(ops), { nemeses: [cut, kill] });
    expect(
      [...stage.history].map(({ timeNs, process, type, f, value }) => [timeNs, process, type, f, value]),
    ).toEqual([
      [0, 'nemesis', 'invoke', 'start-cut', start.value],
      [
        0,
        'nemesis',
        'info',
        'start-cut',
        { ...start.value, effect: { count: 3, evidence: { f: 'start-cut' } } },
      ],
      [5, 'nemesis', 'invoke', 'stop-kill', undefined],
      [5, 'nemesis', 'info', 'stop-kill', { effect: { count: 1, evidence: {} } }],
      [10, 'nemesis', 'invoke', 'stop-cut', undefined],
      [10, 'nemesis', 'info', 'stop-cut', { effect: { count: 7, evidence: { f: 'stop-cut' } } }],
    ]);
  });

  it.each([
    ['throws', () => JSON.parse('{'), 'threw an error'],
    ['rejects', () => Promise.reject(new Error('mistake')), 'threw an error'],
    ['returns nothing', async () => {}, 'returned undefined; it must return { count, evidence }'],
    [
      'never calls back',
      () => () => {},
      'did not finish within 120 s; if it needs longer, set its timeoutMs',
    ],
  ])('that %s is blamed, and the run stops', async (_, invoke, predicate) => {
    const stage = new Stage();
    const interpreter = stage.interpreter(onNemesis(repeat(start)), { nemeses: [nemesis('cut', invoke)] });
    interpreter.start();
    await stage.time.runUntil(() => interpreter.finished);
    expect(interpreter.nemesisError.message).toBe(
      `the operation "start-cut" of the nemesis "cut" ${predicate}`,
    );
    expect([stage.history.length, stage.history.op(1).error]).toEqual([2, 'run-ended']);
  });

  it('whose fault throws, synchronously or not, has failed without effect', async () => {
    const now = () => {
      throw new Error('no iptables');
    };
    for (const cut of [now, () => Promise.reject(new Error('no iptables'))]) {
      const stage = new Stage();
      stage.faults.net = { cut };
      await stage.run(onNemesis(start), { nemeses: [nemesis('cut', (_, { faults }) => faults.net.cut([]))] });
      expect(stage.history.op(1)).toMatchObject({
        type: 'info',
        error: 'nemesis-failed',
        value: { ...start.value, effect: { count: 0, evidence: { error: 'no iptables' } } },
      });
    }
  });

  it('may be asynchronous: its promise callbacks take no virtual time', async () => {
    const slow = nemesis('cut', async () => {
      for (let i = 0; i < 5; i++) await Promise.resolve();
      return { count: 1, evidence: {} };
    });
    const stage = new Stage();
    await stage.run(clients(repeat({ f: 'read' }, 2), start), { nemeses: [slow] });
    const nemesisTimes = [...stage.history]
      .filter(({ process }) => process === 'nemesis')
      .map((op) => op.timeNs);
    expect(nemesisTimes).toEqual([0, 0]);
  });

  it('may use a callback: time and clients continue meanwhile', async () => {
    const stage: Stage = new Stage();
    const slow = nemesis('cut', () => (done) => stage.time.after(25, () => done({ count: 1, evidence: {} })));
    await stage.run(clients(repeat({ f: 'read' }, 4), start), { nemeses: [slow], concurrency: 1 });
    const ends = stage.events.filter(([, , type]) => type !== 'invoke');
    expect(ends.map(([timeNs, process]) => [timeNs, process])).toEqual([
      [10, 0],
      [20, 0],
      [25, 'nemesis'],
      [30, 0],
      [40, 0],
    ]);
  });

  it('may wait for a fault for any time', async () => {
    const stage: Stage = new Stage();
    stage.faults.deploys = { stop: () => (done) => stage.time.after(3_600e9, () => done(effective())) };
    await stage.run(onNemesis(start), {
      nemeses: [nemesis('cut', (_, { faults }) => faults.deploys.stop())],
    });
    expect(stage.events).toEqual([
      [0, 'nemesis', 'invoke'],
      [3_600e9, 'nemesis', 'info'],
    ]);
  });

  it('keeps its thread after info', async () => {
    const stage = new Stage();
    await stage.run(onNemesis(delay(1, repeat(start, 3))), { nemeses: [nemesis('cut', effective)] });
    expect(stage.events.map(([, process]) => process)).toEqual(Array(6).fill('nemesis'));
  });
});

describe('an operation for the nemesis', () => {
  it('that no nemesis handles is a generator error', async () => {
    const run = new Stage().run(any({ f: 'read' }), { concurrency: 0, nemeses: [nemesis('cut', effective)] });
    await expect(run).rejects.toThrow(
      /the nemesis cannot do read \(the nemeses know start-cut, stop-cut\); wrap client operations in/,
    );
    await expect(new Stage().run(onNemesis(start))).rejects.toThrow(/\(there is no nemesis\)/);
  });

  it('that two nemeses handle is an error', () => {
    const nemeses = [nemesis('cut', effective), { ...nemesis('cut', effective), name: 'slice' }];
    expect(() => new Stage().interpreter(null, { nemeses })).toThrow(
      "The nemeses 'cut' and 'slice' both claim start-cut; rename one of them.",
    );
  });
});

function effective(): Effect {
  return { count: 1, evidence: {} };
}
