import { expect, it } from 'vitest';
import { withoutReferences } from './citations.ts';
import { quoted } from './phrases.ts';
import { statementOf } from './statements.ts';

const sql = (body) => statementOf({ role: 'request', title: '[1]', body }, '');

it.each([
  ['SELECT n FROM t WHERE id = $1 FOR UPDATE SKIP LOCKED [3]', { kind: 'read', resource: 't', row: 'id=3' }],
  [
    'UPDATE t SET n = $1 WHERE id = $2 [a, 3]',
    { change: 'replaces', text: "UPDATE t SET n = 'a' WHERE id = 3" },
  ],
  ['UPDATE t SET n = 5, version = version + 1', { change: 'replaces' }],
  ['UPDATE t SET n = n + 5, changed = now()', { change: 'adds' }],
  ['UPDATE t SET n = $1 [a, b]', { text: 'UPDATE t SET n = $1' }],
  [
    'INSERT INTO t VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET n = t.n + 2',
    { change: 'adds', resource: 't' },
  ],
  ['INSERT INTO t VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET n = EXCLUDED.n', { change: 'replaces' }],
  ['DELETE FROM t WHERE id = (SELECT min(id) FROM t) RETURNING n', { change: 'takes', row: undefined }],
  ['ROLLBACK TO SAVEPOINT a', { kind: 'other' }],
])('interprets %s', (text, expected) => {
  expect(sql(text)).toMatchObject(expected);
});

it('shortens SQL by omitting columns before values', () => {
  const insert = sql(
    'INSERT INTO payments (customer_id, amount_in_cents, currency) VALUES ($1, $2, $3) [7, 50, EUR]',
  );
  expect(withoutReferences(quoted({ ...insert, sent: 0 }))).toBe(
    "`INSERT INTO payments VALUES (7, 50, 'EUR')`",
  );
});
