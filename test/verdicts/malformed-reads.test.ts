/** A malformed response must neither hide an anomaly in the other operations nor cause one. */
import { describe, expect, it } from 'vitest';
import { backup } from '../../checkers/backup/index.ts';
import { bank } from '../../checkers/bank/index.ts';
import { causal } from '../../checkers/causal/index.ts';
import { causalReverse } from '../../checkers/causal-reverse/index.ts';
import { convergence } from '../../checkers/convergence.ts';
import { counter } from '../../checkers/counter/index.ts';
import { crdt } from '../../checkers/crdt/index.ts';
import { estimates } from '../../checkers/estimates.ts';
import { exactlyOnce } from '../../checkers/exactly-once/index.ts';
import { fairShare } from '../../checkers/fair-share/index.ts';
import { goodput } from '../../checkers/goodput.ts';
import { jobs } from '../../checkers/jobs/index.ts';
import { listAppend } from '../../checkers/list-append/index.ts';
import { listOrder } from '../../checkers/list-order/index.ts';
import { log } from '../../checkers/log/index.ts';
import { longFork } from '../../checkers/long-fork/index.ts';
import { migration } from '../../checkers/migration.ts';
import { monotonic } from '../../checkers/monotonic/index.ts';
import { mutualExclusion } from '../../checkers/mutual-exclusion/index.ts';
import { predicate } from '../../checkers/predicate/index.ts';
import { queue } from '../../checkers/queue/index.ts';
import { rateBound } from '../../checkers/rate-bound/index.ts';
import { readAtomic } from '../../checkers/read-atomic/index.ts';
import { readCommitted } from '../../checkers/read-committed/index.ts';
import { rollout } from '../../checkers/rollout/index.ts';
import { rwRegister } from '../../checkers/rw-register/index.ts';
import { schedules } from '../../checkers/schedules/index.ts';
import { sessions } from '../../checkers/sessions/index.ts';
import { set } from '../../checkers/set/index.ts';
import { setFull } from '../../checkers/set-full/index.ts';
import { sharedLoads } from '../../checkers/shared-loads/index.ts';
import { siblings } from '../../checkers/siblings/index.ts';
import { contextOf, historyOf } from '../../checkers/testing/history.ts';
import { totalQueue } from '../../checkers/total-queue/index.ts';
import { uniqueIds } from '../../checkers/unique-ids/index.ts';
import { watch } from '../../checkers/watch/index.ts';

const ADD = { f: 'add', value: 2 };
const TRANSFER = { f: 'transfer', value: { from: 0, to: 1, amount: 1 } };

describe.each([
  { checker: counter({ compareReads: true }), update: ADD, right: 2, wrong: 1 },
  { checker: convergence(), update: ADD, right: 2, wrong: 1 },
  { checker: convergence(), update: ADD, right: [2], wrong: [] },
  { checker: crdt({ type: 'g-counter' }), update: { f: 'increment', value: 2 }, right: 2, wrong: 3 },
  { checker: monotonic(), update: { f: 'inc', value: 2 }, right: 2, wrong: 1 },
  { checker: bank(), update: TRANSFER, right: { 0: 4, 1: 6 }, wrong: { 0: 4, 1: 5 } },
])('$checker.name with reads of $right', ({ checker, update, right, wrong }) => {
  const check = (outputs) => {
    const ops = [update, ...outputs.map((output) => ({ f: 'read', value: 'final', output }))];
    const timed = ops.map((op, i) => ({ ...op, process: 0, fromMs: 10 * i, toMs: 10 * i + 5 }));
    return checker.check(historyOf(timed), contextOf());
  };

  it.each([0, 1, 2])('is invalid if read %i returns text and another is wrong', (position) => {
    expect(check([right, wrong].toSpliced(position, 0, 'ERR'))).toMatchObject({
      valid: false,
      warnings: [expect.stringContaining(`operation ${2 * position + 2}, a read, `)],
    });
  });

  it('is unknown if the other reads are right', () => {
    expect(check([right, 'ERR', right])).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(/^operation 4, a read, /),
    });
  });
});

const ERR = 'ERR';
const op = (f, value, output = value, more = {}) => ({ f, value, output, ...more });
const read = (output) => op('read', null, output);
const txn = (...micros) =>
  op(
    'txn',
    micros.map(([f, key, value]) => [f, key, f[0] === 'r' ? null : value]),
    micros,
  );
const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));
const send = (offset) => op('send', [['send', 'k', offset]], [['send', 'k', [offset, offset]]]);
const poll = (...offsets) => op('poll', [['poll']], [['poll', { k: offsets.map((each) => [each, each]) }]]);
const broken = (operation, output = ERR) => ({ ...operation, output });

/** Runs the operations one after the other, by default in one process. */
function checkInTurn(checker, ops, stepMs = 10) {
  const timed = ops.map((each, i) => ({ process: 0, ...each, fromMs: stepMs * i, toMs: stepMs * i + 5 }));
  return checker.check(historyOf(timed), contextOf());
}

const ADD_1 = op('add', 1);
const ENQUEUE = op('enqueue', 1);
const DEQUEUE = op('dequeue', null, 1);
const drain = (output) => op('drain', null, output);
const PUT = op('write', [['k', 'a']], 1);
const state = (f, value) => op(f, null, { revision: 1, items: [[1, 'k', value]] });
const effects = (output) => op('effects', null, output);
const acquire = (token) => op('acquire', null, token);
const TAKE = op('take', { permits: 1, limit: 1, windowMs: 1000 }, 1);
const JOB = op('submit', {
  id: 'j',
  tenant: 't',
  cpu: 1,
  memory: 1,
  priority: 0,
  after: [],
  attempts: 1,
  failing: 0,
});
const ledger = (rows) => op('ledger', null, { jobs: rows, leases: [], charged: {} });
const PLAN = op('plan', { id: 's', everyS: 2 }, { atS: 100, firstS: 100 });
const SHARES = op('shares', null, [
  { name: 'a', weight: 1, share: 0, next: 0.1 },
  { name: 'b', weight: 1, share: 1, next: 0 },
]);
const observe = (isReady) =>
  op('observe', null, {
    wanted: { size: 1, version: '1' },
    generation: 1,
    said: { isReady, generation: 1 },
    members: [],
    volumes: [],
  });
const load = (number, more) => op('read', null, { value: 1, node: 'n1', load: number }, more);
const query = (served) => op('query', { priority: 0 }, { life: 1, served });
const WRITE_X = txn(['w', 'x', 1]);
const UNWRITTEN = [WRITE_X, txn(['r', 'x', 2])];

/** Each history is invalid. A malformed copy of its last operation is added, or `extra`. */
describe.each([
  { checker: set(), ops: [ADD_1, read([1, 2])] },
  { checker: setFull(), ops: [ADD_1, read([1, 2])] },
  { checker: queue(), ops: [ENQUEUE, DEQUEUE, DEQUEUE], extra: drain(ERR) },
  { checker: totalQueue(), ops: [ENQUEUE, DEQUEUE, DEQUEUE], extra: drain([null]) },
  { checker: backup(), ops: [PUT, state('backup', 'b')] },
  { checker: watch(), ops: [PUT, op('watch', { from: 1 }, { events: [], next: 2 })] },
  { checker: causalReverse(), ops: [op('write', 1), op('write', 2), read([2])] },
  { checker: listOrder(), ops: [read([1, 2]), read([2, 1])] },
  { checker: estimates(), ops: [op('count', { key: 'k', amount: 5 }), op('estimate', { key: 'k' }, 1)] },
  { checker: migration(), ops: [op('scan', null, { version: 1, rows: [[1, null]] })] },
  { checker: uniqueIds(), ops: times(2, () => op('generate', null, 1)), extra: op('generate', null) },
  { checker: rollout(), ops: [observe(true)] },
  { checker: exactlyOnce(), ops: [op('submit', 1), effects([1, 1])] },
  { checker: fairShare({ boundMs: 5 }), ops: [SHARES, SHARES] },
  { checker: jobs(), ops: [ledger([{ id: 'j', number: 1, state: 'done' }])] },
  { checker: schedules(), ops: [PLAN, op('runs', 's', { untilS: 100, runs: [100, 100] })] },
  { checker: rateBound(), ops: [TAKE, TAKE] },
  { checker: mutualExclusion(), ops: [{ ...acquire(2), process: 1 }, acquire(1)] },
  { checker: siblings(), ops: [op('write', { value: 1, over: [] }), read([2])] },
  {
    checker: monotonic(),
    ops: [
      read([
        [1, 1],
        [1, 1],
      ]),
    ],
    extra: read([ERR]),
  },
  { checker: log(), ops: [send(0), poll(0, 1)] },
  { checker: goodput(), ops: [query(1), query(500)] },
  { checker: listAppend(), ops: [txn(['append', 'x', 1]), txn(['r', 'x', [2]])] },
  { checker: listAppend(), ops: [txn(['r', 'x', [2]])], extra: txn(['r', 'x', ERR]) },
  { checker: rwRegister(), ops: UNWRITTEN, extra: txn(['r', 'x', [1]]) },
  { checker: predicate(), ops: [txn(['i', 'x', 1]), txn(['rp', 'x', [2]])] },
  ...[longFork(), sessions(), causal(), readAtomic(), readCommitted()].map((checker) => ({
    checker,
    ops: UNWRITTEN,
  })),
])('$checker.name with a malformed response', ({ checker, ops, extra = broken(ops.at(-1)) }) => {
  it.each([0, ops.length])('reports the same anomalies if it is at position %i', (position) => {
    const typesOf = ({ anomalies }) => anomalies.map(({ type }) => type);
    const result = checkInTurn(checker, ops.toSpliced(position, 0, { ...extra, process: 9 }));
    expect(result).toMatchObject({
      valid: false,
      warnings: [expect.stringContaining(`operation ${2 * position}, `)],
    });
    expect(typesOf(result)).toEqual(typesOf(checkInTurn(checker, ops)));
  });
});

it('shared-loads finds a stampede beside a malformed read', () => {
  const ops = [...times(4, (i) => load(i, { process: i })), { ...read(ERR), process: 9 }];
  expect(checkInTurn(sharedLoads(), ops, 0)).toMatchObject({
    valid: false,
    anomalies: [{ type: 'stampede' }],
  });
});

/** Each history is invalid without its malformed operation, whose result may explain the anomaly. */
it.each([
  { checker: set(), ops: [ADD_1, read([]), read(ERR)] },
  { checker: setFull(), ops: [ADD_1, read([1]), read([]), read(ERR)] },
  { checker: monotonic(), ops: [op('add', null, [1, 1]), read([]), read(ERR)] },
  { checker: exactlyOnce(), ops: [op('submit', 1), effects([]), effects(ERR)] },
  { checker: jobs(), ops: [JOB, ledger([]), broken(ledger([]))] },
  { checker: rollout({ convergenceMs: 0 }), ops: [observe(false), broken(observe(false))] },
  { checker: totalQueue({ unknownDequeues: 'take-nothing' }), ops: [ENQUEUE, drain(ERR), drain([])] },
  { checker: totalQueue(), ops: [ENQUEUE, drain([]), drain(ERR)] },
  { checker: queue({ order: 'fifo' }), ops: [op('enqueue', 2), drain(ERR), ENQUEUE, DEQUEUE] },
  {
    checker: queue({ order: 'fifo', duplicates: true }),
    ops: [ENQUEUE, op('enqueue', 2), drain(ERR), drain([2, 1])],
  },
  { checker: backup(), ops: [PUT, op('backup', null, ERR), state('restore', 'a')] },
  { checker: watch(), ops: [broken(PUT), state('read', 'a')] },
  { checker: log(), ops: [send(0), send(1), send(2), poll(0), broken(poll(1)), poll(2)] },
  {
    checker: siblings({ fresh: true }),
    ops: [op('write', { value: 1 }), read(ERR), op('write', { value: 2 }), read([2])],
  },
  { checker: sharedLoads(), ops: [...times(40, load), read(ERR)] },
  { checker: goodput(), ops: [...times(200, () => broken(query(0))), query(201)] },
  { checker: listAppend(), ops: [broken(txn(['append', 'x', 1])), txn(['r', 'x', [1]])] },
  { checker: causal(), ops: [broken(WRITE_X), txn(['r', 'x', 1])] },
])('$checker.name is unknown if the malformed response may explain the anomaly (%#)', ({ checker, ops }) => {
  expect(
    checkInTurn(
      checker,
      ops.filter(({ output }) => output !== ERR),
    ).valid,
  ).toBe(false);
  expect(checkInTurn(checker, ops)).toMatchObject({
    valid: 'unknown',
    summary: expect.stringMatching(/^operation \d+/),
  });
});

it('a reentrant acquire after a malformed one may repeat its token', () => {
  const ops = [acquire(5), acquire(ERR), acquire(5)];
  expect(checkInTurn(mutualExclusion({ reentrant: true }), ops).valid).toBe('unknown');
});

it('a response that reports another write than was invoked is not skipped', () => {
  const ops = [broken(WRITE_X, [['w', 'x', 2], ERR]), txn(['r', 'x', 2])];
  expect(checkInTurn(rwRegister(), ops).valid).toBe('unknown');
});

it('a malformed final read of one set does not excuse a loss in another', () => {
  const ops = [ADD_1, read([])].map((each) => ({ ...each, key: 'a' }));
  expect(checkInTurn(set(), [...ops, { ...read(ERR), key: 'b' }]).valid).toBe(false);
});
