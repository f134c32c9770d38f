/**
 * Short histories with arbitrary results, for the anomalies that the fuzzers' stores rarely or never show.
 */

import { type TxnLine, txnHistory } from '../../../checkers/lib/transactions/testing/script.ts';
import { historyOf } from '../../../checkers/testing/history.ts';
import type { Random } from '../../../src/index.ts';
import { type Draft, type Source, type Sources, scheduled, times, unreliable } from './source.ts';

const some = (random: Random, count: number) => times(count, (i) => i + 1).filter(() => random.chance(0.6));
const list = (random: Random) => `[${some(random, 2).join(' ')}]`;
const register = (random: Random) => random.pick(['null', '1', '2']);
const registers = transactions('w', (random) => `r x ${register(random)}`);

export const OBJECTS: Sources = {
  causal: (random) => ({ ...registers(random), options: { level: random.pick(['ccv', 'cm']) } }),
  'read-atomic': registers,
  'read-committed': registers,
  'rw-register': registers,
  'list-append': transactions('append', (random) => `r x ${list(random)}`),
  predicate: transactions('i', (random) => random.pick([`rp x ${list(random)}`, 'd x 1'])),

  backup(random) {
    const state = () => ({ revision: 2, items: some(random, 2).map((i) => [i, i, 10 * i]) });
    const drafts = [
      ...[1, 2].map((i) => ({ f: 'write', value: [[i, 10 * i]], output: i })),
      ...['backup', 'restore'].map((f) => ({ f, output: state() })),
    ];
    return { history: sequential(drafts) };
  },

  'causal-reverse': (random) => ({
    history: scheduled(random, [
      ...[1, 2].map((value) => unreliable(random, { f: 'write', value })),
      { f: 'read', output: some(random, 3) },
    ]),
  }),

  crdt(random) {
    if (random.chance(0.5)) {
      const read = { f: 'read', output: random.int(6) };
      return {
        history: scheduled(random, [unreliable(random, { f: 'increment', value: 2 }), read]),
        options: { type: 'g-counter' },
      };
    }
    const drafts = ['add', 'remove', 'read'].map((f) => ({
      f,
      ...(f === 'read'
        ? { output: { replica: 'n1', value: some(random, 2) } }
        : { value: 1, output: { replica: 'n1' } }),
    }));
    return { history: scheduled(random, drafts), options: { type: 'or-set' } };
  },

  linearizable(random) {
    const isCounter = random.chance(0.2);
    const drafts = times(6, (i): Draft => {
      const read = { f: 'read', output: i === 0 && !isCounter ? null : random.int(3) };
      if (isCounter) return random.pick([read, { f: 'add', value: 1 }]);
      const write = { f: 'write', value: i < 2 ? i : random.int(3) };
      return i < 2 ? write : random.pick([read, read, write, { f: 'cas', value: [random.int(2), 2] }]);
    });
    return { history: scheduled(random, drafts), options: { model: isCounter ? 'counter' : 'cas-register' } };
  },

  log: (random) => ({ history: random.pick([polls, logCycle])(random), options: { allow: ['none'] } }),

  'long-fork': (random) => ({
    history: txnHistory([
      [0, 'w x 1', 0, 5, random.pick(['ok', 'fail'])],
      [1, `r x ${register(random)}, r y ${register(random)}`, 10, 15],
    ]),
  }),

  'mutual-exclusion'(random) {
    const drafts = times(4, (): Draft => {
      const token = 1 + random.int(4);
      return random.pick([
        { f: 'acquire', output: { token } },
        { f: 'effect', value: { token } },
      ]);
    });
    return { history: scheduled(random, drafts) };
  },

  'rate-bound': (random) => ({
    history: scheduled(random, [{ f: 'take', value: 1, output: 1 + random.int(3) }]),
    options: { ratePerS: 10, burst: 5 },
  }),

  siblings: (random) => ({
    history: scheduled(random, [
      { f: 'write', value: { value: 1, over: [] } },
      { f: 'write', value: { value: 2, over: [1] } },
      { f: 'read', output: some(random, 2) },
    ]),
    options: { fresh: true },
  }),
};

function sequential(drafts: readonly Draft[]) {
  return historyOf(drafts.map((draft, i) => ({ ...draft, process: 0, fromMs: 10 * i, toMs: 10 * i + 5 })));
}

/** Two processes write the values 1 and 2 to one key, between other micro-operations. */
function transactions(write: string, other: (random: Random) => string): Source {
  return (random) => {
    const micros = times(2, (i) => [
      ...times(Number(random.chance(0.3)), () => other(random)),
      `${write} x ${i + 1}`,
      ...times(random.int(2), () => other(random)),
    ]);
    const lines: TxnLine[] = [];
    for (const [i, own] of micros.entries()) {
      for (const [j, micro] of own.entries()) {
        const last = lines.at(-1);
        if (last !== undefined && random.chance(j === 0 ? 0.3 : 0.6))
          lines[lines.length - 1] = [last[0], `${last[1]}, ${micro}`, last[2], last[2] + 5];
        else lines.push([i, micro, 10 * lines.length, 10 * lines.length + 5]);
      }
    }
    return { history: txnHistory([...lines, [2, other(random), 100, 105]]) };
  };
}

/** A producer sends four messages in two operations, and a consumer polls some of them. */
function polls(random: Random) {
  const offsets = random.chance(0.5) ? [0, 1, 2, 3] : random.shuffle([0, 1, 2, 3]);
  const send = (values: readonly number[]) => ({
    f: 'send',
    value: values.map((value) => ['send', 'k', value]),
    output: values.map((value) => ['send', 'k', [offsets[value], value]]),
  });
  const poll = (count: number) => {
    const k = times(count, () => random.int(4)).map((offset) => [offset, offsets.indexOf(offset)]);
    return { f: 'poll', value: [['poll']], output: [['poll', count === 0 ? {} : { k }]] };
  };
  return sequential([send([0, 1]), send([2, 3]), { f: 'assign', value: ['k'] }, ...[1, 2, 0].map(poll)]);
}

/** The first transaction polls a message of the second, which may poll one of the first or follow it. */
function logCycle(random: Random) {
  const order = random.pick(['none', 'process', 'realtime']);
  const txn = (to: string, polled: object) => ({
    f: 'txn',
    value: [['send', to, 1], ['poll']],
    output: [
      ['send', to, [0, 1]],
      ['poll', polled],
    ],
  });
  const second = order === 'none' ? txn('b', { a: [[0, 1]] }) : txn('b', {});
  return historyOf([
    { ...txn('a', { b: [[0, 1]] }), process: 0, fromMs: 0, toMs: 10 },
    { ...second, process: order === 'process' ? 0 : 1, fromMs: order === 'none' ? 5 : 20, toMs: 30 },
  ]);
}
