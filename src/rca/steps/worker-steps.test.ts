import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { ScriptedRun } from '../conclusion/mechanisms/testing/scripted-run.ts';
import { messageSteps } from './message-steps.ts';
import { messagesOf } from './messages.ts';
import { workerSteps } from './worker-steps.ts';

/** Each call is a peer, a request and a reply. Returns those that belong to the witness's item 1. */
function found(calls, invocation = {}) {
  const history = History.of([
    { type: 'invoke', process: 0, f: 'submit', value: 1, timeNs: 0, ...invocation },
  ]);
  const run = new ScriptedRun();
  const workers = [run.task('worker'), run.task('worker')];
  for (const [peer, request, reply, worker = 0] of calls) workers[worker].call(peer, request, reply);
  const steps = messageSteps(messagesOf(run.actions), [], new Set()).filter(
    ({ call }) => call?.isHandshake === false,
  );
  expect(steps).toHaveLength(calls.length);
  const marked = workerSteps(steps, history, new Set([0]));
  return calls.filter((_, i) => marked.has(steps[i]));
}

it('finds a short id only where an id is expected', () => {
  const withId = [
    ['db', 'SELECT id FROM jobs', '1'],
    ['mysql', '/* poll */ SELECT id FROM jobs', '1'],
    ['db', ['DELETE FROM jobs WHERE id = $1', '1'], 'DELETE 1'],
    ['redis', 'BRPOP jobs 5', ['jobs', '1']],
    ['redis', 'SET job:1 done', 'OK'],
    ['redis', 'LPUSH done 1', '2'],
    ['ledger', 'POST /charge?orderId=1', '200'],
  ];
  const without = [
    ['db', 'SELECT id FROM jobs LIMIT 1', '12'],
    ['db', ['DELETE FROM jobs WHERE id = $1', '2'], 'DELETE 1'],
    ['redis', 'BRPOP jobs 1', 'nil'],
    ['redis', 'LPUSH done 2', '1'],
    ['redis', 'INCRBY attempts 1', '1'],
    ['ledger', 'POST /heartbeat?term=1', '200'],
  ];
  expect(found([...withId, ...without])).toEqual(withId);
  expect(found(withId, { f: 'add', key: 0 })).toEqual([]);
});

it('includes the whole transaction, and not that of another session', () => {
  const calls = [
    ['db', 'BEGIN', 'BEGIN'],
    ['db', 'BEGIN', 'BEGIN', 1],
    ['db', 'SELECT id FROM jobs', '1'],
    ['db', 'COMMIT', 'COMMIT'],
    ['db', 'BEGIN', 'BEGIN'],
  ];
  expect(found(calls)).toEqual([calls[0], calls[2], calls[3]]);
});
