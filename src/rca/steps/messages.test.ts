import { expect, it } from 'vitest';
import { ScriptedRun } from '../conclusion/mechanisms/testing/scripted-run.ts';
import { messagesOf } from './messages.ts';

it('does not give a queued query the line at which another request released the connection', () => {
  const run = new ScriptedRun();
  const [holder, waiter] = [run.request('add', 7), run.request('read')];
  holder.call('db', 'COMMIT', 'COMMIT', 11).call('db', 'SELECT 1', '1', 12);
  run.actions.at(-1).resumed = [waiter.operation];
  const queries = messagesOf(run.actions).filter(({ to }) => to === 'db');
  expect(queries.slice(-2)).toMatchObject([
    { operation: holder.operation, stack: [{ line: 11 }] },
    { operation: waiter.operation, stack: [] },
  ]);
});
