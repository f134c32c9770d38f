import { expect, it } from 'vitest';
import { ScriptedRun } from './testing/scripted-run.ts';

/** The heartbeat happens to contain the id of the job. */
function queueRun(take) {
  const run = new ScriptedRun();
  run.request('add', 1).call('redis', 'LPUSH jobs 1', '1').end();
  take(run.task('worker')).call('redis', 'LPUSH heartbeats worker-1', '1');
  run.request('read').call('redis', 'SMEMBERS done', []).end();
  return run;
}
const POP = ['redis', 'BRPOP jobs 5', ['jobs', '1']];

it('blames the lost reply that carried the only job, and shows no later heartbeat', () => {
  const run = queueRun((worker) => worker.loseReply(...POP));
  expect(run.explain('lost', { id: 1 })).toMatch(
    /^An item was taken [^`]*`BRPOP.*got no reply.*Before that, api ran `LPUSH jobs 1/s,
  );
  const bodies = run.keySteps('lost', { id: 1 }).map(({ body }) => body);
  expect(bodies).toEqual(expect.arrayContaining(['jobs 1', 'jobs 5']));
  expect(bodies.join()).not.toContain('heartbeats');
});

it.each([
  ['the job arrived', (worker) => worker.call(...POP)],
  ['the job arrived later', (worker) => worker.loseReply(...POP).call(...POP)],
  ['the reply was empty', (worker) => worker.loseReply('redis', 'BRPOP jobs 5', 'nil')],
])('blames no lost reply if %s', (_, take) => {
  expect(queueRun(take).diagnose('lost', { id: 1 })?.name).not.toBe('lost-delivery');
});

const script = (source, ...args) => ['EVAL', source, '0', ...args];
const ENQUEUE =
  "redis.call('HSET', 'job:' .. ARGV[1], 'a', 1) redis.call('ZADD', 'q:' .. ARGV[2], 0, ARGV[1])";
const RESERVE = "local job = redis.call('ZPOPMIN', 'q:' .. ARGV[1]) redis.call('SET', 'lock:' .. job[1], 1)";
const POLL = "redis.call('SET', 'seen:' .. ARGV[1], 1)";

/** The scripts compute their keys. The poll happens to contain the id, and runs while the reader waits. */
function scriptedQueueRun(take) {
  const run = new ScriptedRun();
  run
    .request('add', 7)
    .call('redis', script(ENQUEUE, '7', 'g'), '1')
    .end();
  const worker = take(run.task('worker'));
  const reader = run.request('read');
  worker.call('redis', script(POLL, '7'), 'nil');
  reader.call('redis', 'SMEMBERS done', []).end();
  return run;
}

it('blames the lost reply of a script that took the job', () => {
  const run = scriptedQueueRun((worker) => worker.loseReply('redis', script(RESERVE, 'g'), 'job 7'));
  expect(run.diagnose('lost', { id: 7 }).name).toBe('lost-delivery');
});

it('does not call a write failed that succeeded while the reader waited', () => {
  expect(scriptedQueueRun((worker) => worker).explain('lost', { id: 7 })).not.toContain('A write failed');
});
