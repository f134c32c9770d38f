import { describe, expect, it } from 'vitest';
import { messagesOf } from '../../steps/messages.ts';
import { clauseOf } from '../wording/clauses.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

const script = (source, ...args) => ['EVAL', source, '0', ...args];
const ACCEPT = "redis.call('RPUSH', 'pending', ARGV[1])";
const SHIP_AND_TAKE = `for _, id in ipairs(ARGV) do redis.call('RPUSH', 'shipped', id) end
  return redis.call('LPOP', 'pending', 1000)`;
const LIST = "return {redis.call('LRANGE', 'shipped', 0, -1), redis.call('EXISTS', 'pending')}";

/** A worker takes order 0, `next` continues, and a reader misses the order. */
function lostOrder(next, list = script(LIST)) {
  const run = new ScriptedRun();
  run.request('submit', 0).call('redis', script(ACCEPT, '0'), 'nil').end();
  next(run.task('worker').call('redis', script(SHIP_AND_TAKE), ['0']), run);
  run.request('effects').call('redis', list, []).end();
  return run.explain('lost-effect', { id: 0 }, false, true);
}

it.each([
  [`redis.pcall("get", KEYS[2]) server.call('del', KEYS[2]) redis.call('GET', KEYS[2])`, '{GET b; DEL b}'],
  ["redis.call('SET', 'job:' .. ARGV[1], 1) redis.call('TIME')", '{SET …; TIME …}'],
  ["redis.call('GET', 'a') redis.call(ARGV[1], 'a')", undefined],
  ["local call = redis.call redis.call('GET', 'a') call('DEL', 'a')", undefined],
  ['return 1', undefined],
])('outlines the script %s', (source, outline) => {
  const run = new ScriptedRun();
  run.task('api').call('redis', ['EVAL', source, '2', 'a', 'b'], 'nil');
  expect(messagesOf(run.actions)[0].body).toBe(`${outline ?? source} 2 a b`);
});

it('follows an order through the scripts that take and carry it', () => {
  expect(lostOrder((worker) => worker.loseRequest('redis', script(SHIP_AND_TAKE, '0')))).toMatchSnapshot();
});

it('does not call work unfinished that a script may have done while it took more', () => {
  const text = lostOrder((worker, run) => {
    worker.call('redis', script(SHIP_AND_TAKE, '0'), ['1']);
    run.kill('worker');
  });
  expect(text).toMatch(/^The cause is not known.*: worker got \[1\] from `EVAL \{.*\} 0 0`/);
});

it.each([[script(LIST)], ['EVALSHA abc 0']])('does not take the read %j for a write', (list) => {
  expect(lostOrder(() => {}, list)).toMatch(/^The cause is not known.*: worker got \[0\]/);
});

it('names the only fault of a shrunk run that is not known to be minimal', () => {
  expect(lostOrder((_, run) => run.pause('api'))).toMatch(/; the run's only fault is the pause of api at/);
});

it('does not blame a repetition on a script that deletes another key', () => {
  const run = new ScriptedRun();
  run.request('submit', 1).call('redis', 'RPUSH jobs 1', '1').end();
  run
    .task('worker')
    .call('redis', 'RPUSH sent 1', '1')
    .call('redis', script("redis.call('DEL', 'poll')", '1'), 'nil');
  run.kill('worker');
  run.task('worker').call('redis', 'RPUSH sent 1', '2');
  run.request('effects').call('redis', 'LRANGE sent 0 -1', ['1', '1']).end();
  expect(run.explain('duplicated-effect', { id: 1 })).toMatch(/^A write was made twice(?!.*EVAL)/s);
});

describe('a step fault that was armed at 0 ms', () => {
  const hit = (atMs) => ({ node: 'api', step: 'PING', isFromClient: false, atMs });
  const armed = (firstMs, ...laterMs) => ({
    nemesis: 'step',
    f: 'reset-step',
    nodes: ['api'],
    atMs: 0,
    untilMs: null,
    effectCount: 1 + laterMs.length,
    evidence: { firstHit: hit(firstMs), laterHits: laterMs.map(hit) },
  });

  it('is dated by its first hit, and counts the later ones', () => {
    expect(lostOrder((_, run) => run.faults.push(armed(5, 7)))).toContain(
      `the run's only fault is the connection reset at api's "PING" at 0.005 s (the first of 2 times)`,
    );
  });

  it('is dated by its hit in a summary too', () => {
    const summary = { kind: 'faults', atMs: 0, records: [armed(5), armed(7)] };
    expect(clauseOf(summary, undefined, { nodes: ['api'] })).toContain('between 0.005 s and 0.007 s');
  });
});
