import { describe, expect, it } from 'vitest';
import { contextOf, historyOf, type OpSpec } from '../testing/history.ts';
import plugin from './index.ts';
import { assign, check, found, info, poll, type Step, script, send, subscribe } from './testing/script.ts';

describe('the order of polls', () => {
  const sent = send(0, [0, 'a'], [1, 'b'], [2, 'c']);
  const all = poll(9, [0, 'a'], [1, 'b'], [2, 'c']);

  it('poll-skip: no message is skipped between operations', () => {
    const result = check(script(sent, all, poll(1, [0, 'a']), poll(1, [2, 'c'])));
    expect(found(result)).toEqual([
      {
        type: 'poll-skip',
        message:
          'key k: process 1\'s poll (op 6) polled "c" at offset 2 right after "a" at offset 0 (operation 4), ' +
          'and skipped "b" between them',
        ops: [0, 4, 6],
      },
    ]);
  });

  it('nonmonotonic-poll: no message is polled again', () => {
    const result = check(script(sent, all, poll(1, [0, 'a'], [1, 'b']), poll(1, [1, 'b'], [2, 'c'])));
    expect(found(result)).toEqual([
      {
        type: 'nonmonotonic-poll',
        message: 'key k: process 1\'s poll (op 6) polled "b" at offset 1 after "b" at offset 1 (operation 4)',
        ops: [4, 6],
      },
    ]);
  });

  it('int-poll-skip, int-nonmonotonic-poll: the same within an operation', () => {
    expect(found(check(script(sent, all, poll(1, [0, 'a'], [2, 'c']))))).toEqual([
      {
        type: 'int-poll-skip',
        message:
          'key k: process 1\'s poll (op 4) polled "c" at offset 2 right after "a" at offset 0, and skipped "b" between them',
        ops: [0, 4],
      },
    ]);
    expect(found(check(script(sent, all, poll(1, [1, 'b'], [0, 'a'], [1, 'b']))))[0]).toEqual({
      type: 'int-nonmonotonic-poll',
      message: 'key k: process 1\'s poll (op 4) polled "a" at offset 0 after "b" at offset 1',
      ops: [4],
    });
  });

  it('resets when the key is revoked or the consumer seeks to the beginning', () => {
    const [back, again] = [poll(1, [0, 'a'], [1, 'b']), poll(1, [0, 'a'], [1, 'b'])];
    const between = (...steps: readonly Step[]) => check(script(sent, all, back, ...steps, again)).valid;
    expect(between()).toBe(false);
    expect(between(assign(1))).toBe(false);
    expect(between(assign(1, ['other']))).toBe(true);
    expect(between(assign(1, { keys: ['k'], seek: 'beginning' }))).toBe(true);
    const rebalance = {
      process: 1,
      f: 'poll',
      value: [['poll']],
      output: [
        ['rebalance', ['k']],
        ['poll', {}],
      ],
    };
    expect(between(rebalance)).toBe(true);
  });

  it('lets subscribed consumers jump, unless configured otherwise', () => {
    const specs = script(sent, all, subscribe(1), poll(1, [0, 'a']), poll(1, [2, 'c']), poll(1, [0, 'a']));
    expect(check(specs)).toMatchObject({
      valid: true,
      stats: { allowed: { 'poll-skip': 1, 'nonmonotonic-poll': 1 } },
    });
    const strict = check(specs, {}, { allow: ['none'] });
    expect(Object.keys(strict.stats!.anomalies as object)).toEqual(['poll-skip', 'nonmonotonic-poll']);
  });

  it('lets them only skip when each poll commits its offset', () => {
    const checker = plugin.create({ pollsCommit: true });
    const typesOf = (...steps: readonly Step[]) =>
      checker.check(historyOf(script(sent, all, ...steps)), contextOf()).anomalies.map(({ type }) => type);
    const [first, last] = [poll(1, [0, 'a']), poll(1, [2, 'c'])];
    expect(typesOf(subscribe(1), first, last)).toEqual([]);
    expect(typesOf(subscribe(1), first, first)).toEqual(['nonmonotonic-poll']);
    expect(typesOf(assign(1), first, subscribe(1), first)).toEqual([]);
  });

  it('reports no skip if the messages in between may not have been sent', () => {
    const specs = script(
      send(0, [0, 'a'], [2, 'c']),
      info(send(5, [null, 'b'])),
      poll(1, [0, 'a'], [2, 'c']),
    );
    expect(check(specs).valid).toBe(true);
  });
});

describe('the order of sends', () => {
  it('nonmonotonic-send: later operations of a producer come later in the log', () => {
    const specs = script(send(0, [1, 'b']), send(0, [0, 'a']), poll(1, [0, 'a'], [1, 'b']));
    expect(found(check(specs))).toEqual([
      {
        type: 'nonmonotonic-send',
        message: 'key k: process 0\'s send (op 2) sent "a" at offset 0 after "b" at offset 1 (operation 0)',
        ops: [0, 2],
      },
    ]);
  });

  it('int-nonmonotonic-send: the same for messages of one operation', () => {
    const specs = script(send(0, [1, 'b'], [0, 'a']), poll(1, [0, 'a'], [1, 'b']));
    expect(found(check(specs))).toEqual([
      {
        type: 'int-nonmonotonic-send',
        message: 'key k: process 0\'s send (op 0) sent "a" at offset 0 after "b" at offset 1',
        ops: [0],
      },
    ]);
  });

  it('int-send-skip: other messages may interleave, unless that is disallowed', () => {
    const specs = script(
      send(0, [0, 'a'], [2, 'c']),
      send(5, [1, 'b']),
      poll(1, [0, 'a'], [1, 'b'], [2, 'c']),
    );
    expect(check(specs)).toMatchObject({ valid: true, stats: { allowed: { 'int-send-skip': 1 } } });
    const strict = check(specs, {}, { allow: ['none'] });
    expect(found(strict)).toEqual([
      {
        type: 'int-send-skip',
        message:
          'key k: process 0\'s send (op 0) sent "c" at offset 2 right after "a" at offset 0, and skipped "b" between them',
        ops: [0, 2],
      },
    ]);
  });
});

describe('cycles', () => {
  const txn = (process: number, key: string, value: number, polled: object): Omit<OpSpec, 'fromMs'> => ({
    process,
    f: 'txn',
    value: [['poll'], ['send', key, value]],
    output: [
      ['poll', polled],
      ['send', key, [0, value]],
    ],
  });

  it('G1c: two transactions do not poll what the other sends', () => {
    const specs = [
      { ...txn(0, 'x', 1, { y: [[0, 2]] }), fromMs: 0, toMs: 10 },
      { ...txn(1, 'y', 2, { x: [[0, 1]] }), fromMs: 5, toMs: 15 },
    ];
    const result = check(specs);
    expect(found(result)).toEqual([
      {
        type: 'G1c',
        message: 'key x: operations 0 -> 1 -> 0 form a dependency cycle',
        ops: [0, 1],
      },
    ]);
    expect(result.anomalies[0]!.edges).toEqual([
      {
        from: 0,
        to: 1,
        type: 'wr',
        key: 'x',
        why: 'Operation 1 polled 1 at offset 0 of key x, which operation 0 sent.',
      },
      {
        from: 1,
        to: 0,
        type: 'wr',
        key: 'y',
        why: 'Operation 0 polled 2 at offset 0 of key y, which operation 1 sent.',
      },
    ]);
  });

  const late = { ...txn(1, 'y', 2, {}), fromMs: 0, toMs: 50 };
  const reader: OpSpec = { ...poll(2), output: [['poll', { y: [[0, 2]] }]], fromMs: 10, toMs: 20 };

  it('G1c-process: a cycle through process order', () => {
    const sender = { ...txn(2, 'x', 1, {}), fromMs: 30, toMs: 40 };
    const seen = {
      ...late,
      output: [
        ['poll', { x: [[0, 1]] }],
        ['send', 'y', [0, 2]],
      ],
    };
    const result = check([seen, reader, sender]);
    expect(found(result)).toEqual([
      {
        type: 'G1c-process',
        message: expect.stringMatching(/^key [xy]: operations .* form a dependency cycle$/),
        ops: [0, 1, 3],
      },
    ]);
    const { edges = [] } = result.anomalies[0]!;
    expect(edges.find(({ type }) => type === 'process')!.why).toBe(
      'Operation 1 completed before operation 3 began, in the same process.',
    );
  });

  it('G1c-realtime: a cycle through real-time order', () => {
    const sender = { ...txn(3, 'x', 1, {}), fromMs: 30, toMs: 40 };
    const seen = {
      ...late,
      output: [
        ['poll', { x: [[0, 1]] }],
        ['send', 'y', [0, 2]],
      ],
    };
    const result = check([seen, reader, sender]);
    expect(found(result)[0]).toMatchObject({ type: 'G1c-realtime', ops: [0, 1, 3] });
    const { edges = [] } = result.anomalies[0]!;
    expect(edges.map(({ type }) => type).sort()).toEqual(['realtime', 'wr', 'wr']);
    expect(check([seen, reader, sender], { realtime: false }).valid).toBe(true);
  });
});
