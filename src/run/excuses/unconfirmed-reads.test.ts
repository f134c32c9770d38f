import { expect, it } from 'vitest';
import { historyOf } from '../../../checkers/testing/history.ts';
import { Catalog } from '../../catalog.ts';
import { checkerWarnings } from '../../core/warnings/of-results.ts';
import { runCheckers } from '../analysis.ts';

const DEMOTED = { node: 'n1', fromMs: 0, lastSeenMs: 1000, untilMs: 1500, isDemoted: true };
const SILENT = { node: 'n1', fromMs: 0, lastSeenMs: 1000, untilMs: 1500 };
const SUCCESSOR = { node: 'n2', fromMs: 100, untilMs: null };
const WRITE = { process: 0, f: 'write', value: 1, fromMs: 200, toMs: 210, node: 'n2' };
const FRESH_READ = { process: 0, f: 'read', output: 1, fromMs: 300, toMs: 310, node: 'n2' };
const staleRead = (fromMs) => ({
  process: 1,
  f: 'read',
  output: null,
  fromMs,
  toMs: fromMs + 10,
  node: 'n1',
});

async function checked(ops, periods, { checker = 'linearizable', options = {}, followsLeader = true } = {}) {
  const { plugin } = await new Catalog().find('checker', checker);
  const evidence = { followsLeader, leaderships: [...periods, SUCCESSOR] };
  return runCheckers([plugin.create(options)], { history: historyOf(ops), faults: [], evidence })[0];
}

it.for([
  ['before the last poll that saw it lead', 900, [DEMOTED], false],
  ['during that poll', 995, [DEMOTED], 'unknown'],
  ['between that poll and the next', 1200, [DEMOTED], 'unknown'],
  ['after a new election', 3000, [DEMOTED, { node: 'n1', fromMs: 2000, untilMs: null }], false],
  ['just before it was killed', 1200, [SILENT], false],
  ['after a restart, before its role was known', 2000, [SILENT], 'unknown'],
  [
    'while only its polls failed',
    2000,
    [SILENT, { node: 'n1', fromMs: 2500, untilMs: null, isResumed: true }],
    false,
  ],
])('judges a stale read that a leader has served %s', async ([, fromMs, periods, valid]) => {
  expect((await checked([WRITE, FRESH_READ, staleRead(fromMs)], periods)).valid).toBe(valid);
});

it('names the reads that make a result unknown, and keeps the anomaly as excused', async () => {
  expect(await checked([WRITE, FRESH_READ, staleRead(1200)], [DEMOTED])).toMatchObject({
    summary: expect.stringContaining('finds no anomaly without 1 read from n1, starting at 1.200 s'),
    anomalies: [],
    excused: { by: 'unconfirmed-reads', anomalies: [expect.anything()] },
  });
});

it('takes the witness and the count from the other reads', async () => {
  const adds = [200, 1100].map((fromMs, value) => ({ ...WRITE, f: 'add', value, fromMs, toMs: fromMs + 10 }));
  const reads = [900, 1200].map((fromMs) => ({ ...staleRead(fromMs), output: [] }));
  const last = { ...FRESH_READ, output: [0, 1], fromMs: 2000, toMs: 2010 };
  const check = { checker: 'set-full', options: { linearizable: true } };
  const result = await checked([...adds, ...reads, last], [DEMOTED], check);
  expect(result.anomalies.map(({ message }) => message)).toEqual([expect.stringContaining('n1 at 0.9')]);
  expect(checkerWarnings(false, [result])).toMatchObject([
    { message: expect.stringContaining('the check omits 1 read from n1') },
  ]);
});

it.for([
  [[], 'unknown'],
  [[['append', 2, 1]], false],
])('omits a transaction only if it has nothing but reads: %j', async ([writes, valid]) => {
  const txn = (op, value, output = value) => ({ ...op, f: 'txn', value, output });
  const ops = [
    txn(WRITE, [['append', 1, 1]]),
    txn(FRESH_READ, [['r', 1, null]], [['r', 1, [1]]]),
    txn(staleRead(1200), [['r', 1, null], ...writes], [['r', 1, []], ...writes]),
  ];
  const check = { checker: 'list-append', options: { consistencyModels: ['strict-serializable'] } };
  expect((await checked(ops, [DEMOTED], check)).valid).toBe(valid);
});

it('counts every read if the clients are meant to reach followers', async () => {
  const { valid } = await checked([WRITE, FRESH_READ, staleRead(1200)], [DEMOTED], { followsLeader: false });
  expect(valid).toBe(false);
});
