/** A read is blamed on a stale copy only if decoded calls show who had the data and who was asked. */
import { expect, it } from 'vitest';
import { ScriptedRun } from './testing/scripted-run.ts';

const INSERT = 'INSERT INTO t VALUES (7)';

function stage(write, read = (run) => run.request('read', null, 'api2').end('ok', [])) {
  const run = new ScriptedRun();
  write(run);
  read(run);
  return run.diagnose('lost', { id: 7 })?.stage ?? 'unknown';
}

it('blames no read if the nodes exchange undecoded messages', () => {
  const unlinked = (run) => run.request('add', 7).write('log', '7').end();
  const replicated = (run) => {
    for (const node of ['api', 'api2']) run.task(node).call('store', 'HEARTBEAT', 'ok');
    unlinked(run);
  };
  expect(stage(unlinked)).toBe('observed');
  expect(stage(replicated)).toBe('unknown');
});

it('does not take the node that answered a write for a holder of its data', () => {
  const acknowledged = (run) => run.request('add', 7).end();
  expect(stage(acknowledged)).toBe('unknown');
  expect(stage((run) => [acknowledged(run), run.request('read').end('ok', [7])])).toBe('observed');
});

it('blames a replica with decoded calls, although the databases replicate in their own protocol', () => {
  const write = (run) => {
    for (const node of ['db', 'replica']) run.task(node).call('store', 'WAL', 'ok');
    run.request('add', 7).call('db', INSERT, 'INSERT 0 1').end();
  };
  const read = (run) => run.request('read').call('replica', 'SELECT n FROM t', 'SELECT 0').end('ok', []);
  expect(stage(write, read)).toBe('observed');
});

it('quotes a new log line although the cause is not known, and cites it among the steps', () => {
  const run = new ScriptedRun();
  run.request('add', 7).call('db', INSERT, 'INSERT 0 1').end();
  run.pause('db');
  run.timeNs += 1e6;
  run.add('api', { kind: 'log', text: 'The socket never settled.' });
  run.request('read').call('db', 'SELECT n FROM t', 'SELECT 0').end('ok', []);
  expect(run.explain('lost', { id: 7 })).toMatch(
    /^The cause is not known.*api logged "The socket never settled"/s,
  );
  expect(run.keySteps('lost', { id: 7 }).map(({ body }) => body)).toContain('The socket never settled.');
});
