/**
 * One small failing history for each kind of anomaly, checked by the real checkers. A report must be able to
 * explain each. Times are in milliseconds.
 */
import backup from '../../checkers/backup/index.ts';
import bank from '../../checkers/bank/index.ts';
import causal from '../../checkers/causal/index.ts';
import counter from '../../checkers/counter/index.ts';
import crdt from '../../checkers/crdt/index.ts';
import exactlyOnce from '../../checkers/exactly-once/index.ts';
import linearizable from '../../checkers/linearizable/index.ts';
import listAppend from '../../checkers/list-append/index.ts';
import listOrder from '../../checkers/list-order/index.ts';
import log from '../../checkers/log/index.ts';
import longFork from '../../checkers/long-fork/index.ts';
import monotonic from '../../checkers/monotonic/index.ts';
import mutualExclusion from '../../checkers/mutual-exclusion/index.ts';
import predicate from '../../checkers/predicate/index.ts';
import queue from '../../checkers/queue/index.ts';
import rateBound from '../../checkers/rate-bound/index.ts';
import rwRegister from '../../checkers/rw-register/index.ts';
import sessions from '../../checkers/sessions/index.ts';
import set from '../../checkers/set/index.ts';
import setFull from '../../checkers/set-full/index.ts';
import siblings from '../../checkers/siblings/index.ts';
import staleness from '../../checkers/staleness/index.ts';
import { contextOf, historyOf, lines, type OpSpec } from '../../checkers/testing/history.ts';
import totalQueue from '../../checkers/total-queue/index.ts';
import uniqueIds from '../../checkers/unique-ids/index.ts';
import watch from '../../checkers/watch/index.ts';
import type { CheckerOptions, CheckerPlugin, ReportInput } from '../../src/index.ts';
import { sampleRun } from './sample-run.ts';

interface Exhibit {
  readonly checker: CheckerPlugin;
  readonly options?: CheckerOptions;
  readonly ops: readonly OpSpec[];
}

type ResponseValue = readonly [f: string, value: unknown, output?: unknown, outcome?: OpSpec['outcome']];

/** Sequential operations, 10 ms apart, rotating over three processes. */
function inTurn(answers: readonly ResponseValue[], key?: string | number): OpSpec[] {
  return answers.map(([f, value, output = value, outcome = 'ok'], i) => ({
    process: i % 3,
    f,
    value,
    output,
    outcome,
    fromMs: 10 * i,
    toMs: 10 * i + 6,
    ...(key === undefined ? {} : { key }),
  }));
}

function listRead(list: readonly number[], fromMs: number): OpSpec {
  return {
    process: 0,
    f: 'txn',
    value: [['r', 1, null]],
    output: [['r', 1, list]],
    fromMs,
    toMs: fromMs + 5,
  };
}

/** Sequential transactions of different processes, each given with its results. */
function txns(all: readonly (readonly (readonly [f: string, key: number, value: unknown])[])[]): OpSpec[] {
  const requestOf = (micros: (typeof all)[number]) =>
    micros.map(([f, key, value]) => [f, key, f.startsWith('r') ? null : value]);
  return inTurn(all.map((micros) => ['txn', requestOf(micros), micros])).map((op, process) => ({
    ...op,
    process,
  }));
}

/** Process 2 reads key 2, which depends on the second write of key 1, and then the first write of key 1. */
const CAUSAL_CHAIN: readonly OpSpec[] = [
  ...lines(
    [
      [0, 'write 57', 0, 5],
      [1, 'read 57', 10, 15],
      [1, 'write 59', 20, 25],
      [2, 'read 57', 50, 55],
    ],
    1,
  ),
  ...lines(
    [
      [1, 'write 65', 30, 35],
      [2, 'read 65', 40, 45],
    ],
    2,
  ),
];

const BALANCES = { 0: 10, 1: 10, 2: 10, 3: 10, 4: 10, 5: 10, 6: 10, 7: 10 };

export const GALLERY = {
  'stale-read': {
    checker: linearizable,
    options: { model: 'cas-register' },
    ops: lines(
      [
        [0, 'write 1', 0, 5],
        [1, 'write 2', 10, 15],
        [3, 'write 9', 12],
        [2, 'read 1', 20, 22],
        [2, 'read 2', 30, 32],
      ],
      7,
    ),
  },
  'lost-write': {
    checker: linearizable,
    options: { model: 'cas-register' },
    ops: lines(
      [
        [0, 'write 1', 0, 5],
        [1, 'cas 1 2', 10, 15],
        [2, 'read 1', 20, 22],
        [0, 'read 1', 30, 32],
      ],
      7,
    ),
  },
  'transaction-cycle': {
    checker: listAppend,
    ops: [
      {
        process: 0,
        f: 'txn',
        value: [
          ['r', 1, null],
          ['append', 2, 20],
        ],
        output: [
          ['r', 1, []],
          ['append', 2, 20],
        ],
        fromMs: 0,
        toMs: 9,
      },
      {
        process: 1,
        f: 'txn',
        value: [
          ['r', 2, null],
          ['append', 1, 10],
        ],
        output: [
          ['r', 2, []],
          ['append', 1, 10],
        ],
        fromMs: 1,
        toMs: 8,
      },
      {
        process: 2,
        f: 'txn',
        value: [
          ['r', 1, null],
          ['r', 2, null],
        ],
        output: [
          ['r', 1, [10]],
          ['r', 2, [20]],
        ],
        fromMs: 20,
        toMs: 28,
      },
    ],
  },
  'two-orders': {
    checker: listAppend,
    ops: [
      ...[1, 2, 3].map(
        (i): OpSpec => ({ process: i, f: 'txn', value: [['append', 1, i]], fromMs: 0, toMs: 5 }),
      ),
      listRead([1, 2], 20),
      listRead([1, 3, 2], 30),
    ],
  },
  'register-cycle': {
    checker: rwRegister,
    ops: [
      { process: 0, f: 'txn', value: [['w', 1, 1]], fromMs: 0, toMs: 5 },
      {
        process: 1,
        f: 'txn',
        value: [
          ['r', 1, null],
          ['w', 2, 5],
        ],
        output: [
          ['r', 1, null],
          ['w', 2, 5],
        ],
        fromMs: 10,
        toMs: 15,
      },
    ],
  },
  divergence: {
    checker: crdt,
    options: { convergenceMs: 50 },
    ops: [
      ...['n1', 'n2', 'n3'].map((replica, i) => ({
        process: i,
        f: 'add',
        key: 'or-set-1',
        value: i + 1,
        output: { replica },
        fromMs: i,
        toMs: i + 5,
      })),
      ...['n1', 'n2', 'n3'].map((replica, i) => ({
        process: i,
        f: 'read',
        key: 'or-set-1',
        value: null,
        output: { replica, value: i === 2 ? [1, 3] : [1, 2, 3] },
        fromMs: 200 + i,
        toMs: 205 + i,
      })),
    ],
  },
  'effect-twice': {
    checker: exactlyOnce,
    ops: inTurn([
      ['submit', 1],
      ['submit', 2, 2, 'info'],
      ['submit', 3],
      ['effects', null, [1, 2, 3, 2]],
    ]),
  },
  'log-lost': {
    checker: log,
    ops: [
      { process: 0, f: 'send', value: [['send', 1, 11]], output: [['send', 1, [0, 11]]], fromMs: 0, toMs: 5 },
      {
        process: 0,
        f: 'send',
        value: [['send', 1, 12]],
        output: [['send', 1, [1, 12]]],
        fromMs: 10,
        toMs: 15,
      },
      {
        process: 0,
        f: 'send',
        value: [['send', 1, 13]],
        output: [['send', 1, [2, 13]]],
        fromMs: 20,
        toMs: 25,
      },
      { process: 1, f: 'assign', value: [1], fromMs: 30, toMs: 31 },
      {
        process: 1,
        f: 'poll',
        value: [['poll']],
        output: [
          [
            'poll',
            {
              1: [
                [0, 11],
                [2, 13],
              ],
            },
          ],
        ],
        fromMs: 40,
        toMs: 45,
      },
    ],
  },
  'two-holders': {
    checker: mutualExclusion,
    ops: [
      { process: 0, f: 'acquire', value: null, output: { token: 1 }, key: 4, fromMs: 0, toMs: 5 },
      { process: 1, f: 'acquire', value: null, output: { token: 2 }, key: 4, fromMs: 20, toMs: 26 },
      { process: 0, f: 'release', value: { token: 1 }, key: 4, fromMs: 50, toMs: 55 },
      { process: 1, f: 'release', value: { token: 2 }, key: 4, fromMs: 60, toMs: 65 },
    ],
  },
  'over-granted': {
    checker: rateBound,
    options: { ratePerS: 10, burst: 5 },
    ops: [0, 10, 20, 30, 40, 50, 60].map((fromMs, i) => ({
      process: i % 3,
      f: 'take',
      value: 2,
      output: 2,
      key: 'tenant-1',
      fromMs,
      toMs: fromMs + 4,
    })),
  },
  'lost-element': {
    checker: setFull,
    ops: inTurn([
      ['add', 1],
      ['add', 2],
      ['add', 3],
      ['read', null, [1, 2, 3]],
      ['add', 4],
      ['read', null, [1, 3, 4]],
      ['read', null, [1, 3]],
    ]),
  },
  'queue-lost': {
    checker: totalQueue,
    ops: inTurn([
      ['enqueue', 1],
      ['enqueue', 2],
      ['enqueue', 3],
      ['dequeue', null, 1],
      ['dequeue', null, 3],
      ['dequeue', null, 3],
      ['drain', null, []],
    ]),
  },
  'watch-gap': {
    checker: watch,
    ops: inTurn([
      ['write', [[1, 10]], 1],
      ['write', [[1, 11]], 2],
      ['write', [[2, 12]], 3],
      [
        'watch',
        { from: 1 },
        {
          events: [
            [1, 1, 10],
            [3, 2, 12],
          ],
          next: 4,
        },
      ],
    ]),
  },
  'backup-gap': {
    checker: backup,
    ops: inTurn([
      ['write', [[1, 10]], 1],
      ['write', [[1, 11]], 2],
      ['write', [[2, 12]], 3],
      [
        'backup',
        null,
        {
          revision: 3,
          items: [
            [1, 1, 10],
            [3, 2, 12],
          ],
        },
      ],
    ]),
  },
  'sibling-lost': {
    checker: siblings,
    options: { fresh: true },
    ops: inTurn(
      [
        ['write', { value: 1, over: [] }],
        ['write', { value: 2, over: [] }],
        ['read', null, [2]],
      ],
      3,
    ),
  },
  'wrong-total': {
    checker: bank,
    ops: inTurn([
      ['read', null, BALANCES],
      ['transfer', { from: 0, to: 1, amount: 3 }],
      ['read', null, { ...BALANCES, 0: 7 }],
    ]),
  },
  'counter-too-low': {
    checker: counter,
    ops: inTurn([
      ['add', 2],
      ['add', 3],
      ['read', null, 2],
    ]),
  },
  'causal-violation': { checker: causal, ops: CAUSAL_CHAIN },
  'session-violation': { checker: sessions, ops: CAUSAL_CHAIN },
  'too-stale': {
    checker: staleness,
    options: { boundMs: 100 },
    ops: lines(
      [
        [0, 'write 1', 0, 5],
        [1, 'write 2', 10, 15],
        [2, 'read 1', 315, 320],
      ],
      7,
    ),
  },
  'final-read-lacks': {
    checker: set,
    ops: inTurn([
      ['add', 1],
      ['add', 2],
      ['read', null, [1]],
    ]),
  },
  'queue-overtaken': {
    checker: queue,
    options: { order: 'fifo' },
    ops: inTurn([
      ['enqueue', 1],
      ['enqueue', 2],
      ['dequeue', null, 2],
      ['dequeue', null, 1],
    ]),
  },
  'id-twice': {
    checker: uniqueIds,
    ops: inTurn([
      ['generate', null, 5],
      ['generate', null, 5],
    ]),
  },
  'counter-goes-back': {
    checker: monotonic,
    ops: lines(
      [
        [0, 'read 4', 0, 5],
        [0, 'read 3', 10, 15],
      ],
      7,
    ),
  },
  'list-reordered': {
    checker: listOrder,
    ops: inTurn([
      ['read', null, [1, 2]],
      ['read', null, [2, 1]],
    ]),
  },
  'long-fork': {
    checker: longFork,
    ops: txns([
      [['w', 0, 1]],
      [['w', 1, 1]],
      [
        ['r', 0, 1],
        ['r', 1, null],
      ],
      [
        ['r', 0, null],
        ['r', 1, 1],
      ],
    ]),
  },
  'phantom-skew': {
    checker: predicate,
    ops: txns([
      [
        ['rp', 1, []],
        ['i', 1, 10],
      ],
      [
        ['rp', 1, []],
        ['i', 1, 20],
      ],
    ]),
  },
} satisfies Readonly<Record<string, Exhibit>>;

export type ExhibitName = keyof typeof GALLERY;

/** A run whose only finding is this one. */
export function exhibit(name: ExhibitName): ReportInput {
  const { checker, options = {}, ops }: Exhibit = GALLERY[name];
  const history = historyOf(ops);
  const check = checker.create(options).check(history, contextOf());
  const { result } = sampleRun({ valid: false });
  const reasons = check.anomalies.slice(0, 1).map((anomaly) => anomaly.message);
  const scenario = { ...result.scenario, workload: name, bug: null };
  const durationMs = history.timeNsAt(history.length - 1) / 1e6;
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const { index, type } of history) if (type === 'invoke') counts[history.outcomeOf(index)]++;
  return {
    result: {
      ...result,
      valid: check.valid,
      reasons,
      results: [check],
      counts,
      faults: [],
      scenario,
      durationMs,
    },
    history,
    logs: [],
  };
}
