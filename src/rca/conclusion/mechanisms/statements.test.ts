import { expect, it } from 'vitest';
import { messagesOf } from '../../steps/messages.ts';
import { isApplied, networkCalls } from './calls.ts';
import { callQuote } from './labels.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

function calls(peer, ...requests) {
  const run = new ScriptedRun();
  const task = run.task('api');
  for (const request of requests) task.call(peer, request, 'UPDATE 1');
  return networkCalls(messagesOf(run.actions)).slice(-requests.length);
}

const sql = (query) => calls('db', query)[0];

it.each([
  [
    ['SELECT n FROM t WHERE id = $1 FOR UPDATE SKIP LOCKED', '3'],
    {
      kind: 'read',
      resource: 't',
      row: { column: 'id', value: '3' },
      traits: { locksRows: true },
    },
  ],
  [
    ['UPDATE t SET n = $1 WHERE id = $2', 'a', '3'],
    { change: 'replaces', text: "UPDATE t SET n = 'a' WHERE id = 3" },
  ],
  ['UPDATE t SET n = 5, version = version + 1', { change: 'replaces' }],
  ['UPDATE t SET n = n + 5, changed = now()', { change: 'adds' }],
  [['UPDATE t SET n = $1', 'a, b'], { text: "UPDATE t SET n = 'a, b'" }],
  [
    'INSERT INTO t VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET n = t.n + 2',
    { change: 'adds', resource: 't' },
  ],
  ['INSERT INTO t VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET n = EXCLUDED.n', { change: 'replaces' }],
  ['DELETE FROM t WHERE id = (SELECT min(id) FROM t) RETURNING n', { change: 'takes', row: undefined }],
  ['ROLLBACK TO SAVEPOINT a', { kind: 'other' }],
  ['SELECT f(n) FROM t', { kind: 'read', mayAlsoWrite: true }],
  ["SELECT pg_notify('jobs', '1')", { kind: 'other' }],
  ["SELECT n->'a' FROM t WHERE note = 'FOR UPDATE'", { traits: { locksRows: false } }],
])('interprets %s', (text, expected) => {
  expect(sql(text)).toMatchObject(expected);
});

it.each([
  ['db', '/* api */ UPDATE t SET n = 1', 'write'],
  ['db', "/* user's */ UPDATE t SET n = 1", 'write'],
  ['db', 'CALL deposit(1)', 'write'],
  ['redis', 'SETRANGE k 0 a', 'write'],
  ['redis', 'ZREMRANGEBYSCORE k 0 1', 'write'],
  ['redis', 'ZSCORE k a', 'read'],
  ['redis', 'HVALS k', 'read'],
])('agrees with the step nemesis that on %s, %s is a %s', (peer, request, kind) => {
  const run = new ScriptedRun();
  run.task('api').send(peer, request);
  const messages = messagesOf(run.actions);
  expect([networkCalls(messages).at(-1).kind, messages.at(-1).call.hasEffect]).toEqual([
    kind,
    kind === 'write',
  ]);
});

it.each([
  [['BEGIN; DELETE FROM t; COMMIT'], true],
  [['BEGIN; DELETE FROM t; ROLLBACK'], false],
  [['BEGIN; DELETE FROM t'], false],
  [['BEGIN', 'DELETE FROM t; COMMIT'], true],
])('knows whether %j took effect', (requests, expected) => {
  for (const peer of ['db', 'mysql']) expect(calls(peer, ...requests).some(isApplied)).toBe(expected);
});

it('shortens SQL by omitting columns before values', () => {
  const insert = sql([
    'INSERT INTO payments (customer_id, amount_in_cents, currency) VALUES ($1, $2, $3)',
    '7',
    '50',
    'EUR',
  ]);
  expect(callQuote({ calls: [] }, insert).text).toBe("INSERT INTO payments VALUES (7, 50, 'EUR')");
});
