import { expect, it } from 'vitest';
import { ScriptedRun } from './testing/scripted-run.ts';

const DEBIT = 'UPDATE t SET n = n - 7 WHERE id = 1';
const CREDIT = 'UPDATE t SET n = n + 7 WHERE id = 2';

const read = (run) => run.request('read').call('db', 'SELECT n FROM t', '3').end('ok', 3);

it("cites the BEGIN of writes whose transaction another request's COMMIT had ended", () => {
  const run = new ScriptedRun();
  const other = run.request('transfer', 1).call('db', 'BEGIN');
  const own = run.request('transfer', 7).useConnectionsOf(other).call('db', 'BEGIN');
  other.call('db', 'COMMIT').end();
  own.call('db', DEBIT, 'UPDATE 1');
  read(run);
  own.call('db', CREDIT, 'UPDATE 1');
  expect(run.explain('wrong-total')).toMatchSnapshot();
});

it('cites a COMMIT that went to another connection than its BEGIN', () => {
  const run = new ScriptedRun();
  const add = run.request('add', 7).call('db', 'BEGIN').call('db', CREDIT, 'UPDATE 1');
  add.useConnectionsOf(run.task('api')).call('db', 'COMMIT').end();
  read(run);
  expect(run.explain('read-too-low')).toMatchSnapshot();
});

it.each([
  ['a request in flight', (run) => run.request('add', 1).call('db', 'BEGIN'), 'shared-transaction'],
  ['an ended request', (run) => run.request('add', 1).call('db', 'BEGIN').end('fail'), 'leaked-transaction'],
  ['background work', (run) => run.task('api').call('db', 'BEGIN'), undefined],
])('names a write in the transaction of %s', (_, begin, name) => {
  const run = new ScriptedRun();
  const owner = begin(run);
  run.request('add', 7).useConnectionsOf(owner).call('db', CREDIT, 'UPDATE 1').end();
  read(run);
  expect(run.diagnose('read-too-low')).toMatchObject({ stage: 'committed', name });
});
