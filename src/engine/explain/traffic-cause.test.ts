/** What a real run concludes from its traffic, and what it must not. `ScriptedRun` checks other causes. */
import { expect, it } from 'vitest';
import { EnvironmentMask } from '../../clients/environment-mask.ts';
import { ScriptedRun } from '../../rca/conclusion/mechanisms/testing/scripted-run.ts';
import { witnessCalls } from './traffic-cause.ts';

const SELECT = 'SELECT n FROM t WHERE id = 1';
const PASSWORD = 'Xy12-long-9';

function stored(script: (run: ScriptedRun) => void, overrides = {}, type = 'lost-effect') {
  const scripted = new ScriptedRun();
  script(scripted);
  scripted.request('read').call('db', SELECT, '0').end();
  const { run, traffic } = scripted.asRealRun();
  const ops = [...run.history].flatMap((op) =>
    op.type === 'invoke' && op.process !== 'nemesis' ? op.index : [],
  );
  const anomalies = [{ type, message: 'lost', ops, detail: type === 'lost-effect' ? { id: 7 } : undefined }];
  const mask = new EnvironmentMask([], {}, [['DB_PASSWORD', PASSWORD]]);
  return witnessCalls(
    { ...run, results: [{ checker: 'c', valid: false, anomalies }] },
    { ...traffic, ...overrides },
    mask,
  )[0]!;
}

const lostJob =
  (meanwhile = (_worker) => {}) =>
  (run: ScriptedRun) => {
    run.request('submit', 7).call('redis', `RPUSH ${PASSWORD} 7`, '1').end();
    meanwhile(run.task('worker').call('redis', `LPOP ${PASSWORD}`, '7'));
    run.kill('worker');
  };

it('names the cause, marks its steps, and masks the credentials of the target', () => {
  const calls = stored(lostJob());
  expect(calls.conclusion!.join(' ')).toMatch(/^Work was begun and never finished.*LPOP \*\*\*.*was killed/);
  expect(calls.steps.steps.find(({ emphasis }) => emphasis === 'main')?.title).toBe('LPOP');
  expect(JSON.stringify(calls)).not.toContain(PASSWORD);
});

it.each([
  ['the recording ended early', lostJob(), { cutOffNs: 4e6 }, /recording ends at/],
  ['an agent was lost', lostJob(), { hasAllSends: false }, /may be missing/],
  ['a link was not decoded', lostJob((worker) => worker.call('store', 'put 7')), {}, /store ↔ worker/],
  ['a value was masked', lostJob((worker) => worker.call('redis', 'SET token job-7', 'OK')), {}, /masked/],
])('names no missing stage if %s', (_, script, overrides, limit) => {
  const { diagnosis, steps } = stored(script, overrides);
  expect(diagnosis?.stage ?? 'unknown').toBe('unknown');
  expect(steps.limits!.join(' ')).toMatch(limit);
});

it('does not take unseen file operations for a write that was not durable', () => {
  const { diagnosis } = stored((run) => {
    run.request('submit', 7).call('db', 'INSERT INTO t VALUES (7)', 'INSERT 0 1').end();
    run.kill('db');
  });
  expect(diagnosis?.stage).toBe('unknown');
});

it('names a race only on one clock, and its operations only if their calls can be told apart', () => {
  const race =
    (isStaggered: boolean, hasFreshRead = false) =>
    (run: ScriptedRun) => {
      const first = run.request('add', 7);
      if (isStaggered) first.call('db', SELECT, '1');
      const second = run.request('add', 8).call('db', SELECT, '1');
      if (!isStaggered) first.call('db', SELECT, '1');
      first.call('db', 'UPDATE t SET n = 8 WHERE id = 1', 'UPDATE 1').end();
      if (hasFreshRead) run.task('api2').call('db', SELECT, '8');
      second.call('db', 'UPDATE t SET n = 9 WHERE id = 1', 'UPDATE 1').end();
    };
  const stage = (...args) => stored(...args, 'read-too-low').diagnosis?.stage ?? 'unknown';
  expect(stage(race(true), {})).toBe('retained');
  expect(stage(race(false), {})).toBe('retained');
  expect(stored(race(false), {}, 'read-too-low').conclusion!.join(' ')).not.toMatch(/add [78]/);
  expect(stage(race(false, true), {})).toBe('unknown');
  expect(stage(race(true), { hasOneClock: false })).toBe('unknown');
});

it('dates a write whose reply was lost by its arrival, however late the reply was seen', () => {
  const retry = (run: ScriptedRun): void => {
    const handler = run.request('add', 7).loseReply('redis', 'INCRBY c 7', '7');
    run.timeNs += 299e6;
    const second = handler.send('redis', 'INCRBY c 7');
    second.deliver();
    run.timeNs += 500e6;
    second.answer('14');
    second.reset();
    handler.end('info');
  };
  expect(stored(retry, {}, 'read-too-high').conclusion![1]).toMatch(/^300 ms later, .*redis executed/);
});

it('does not take a read and a write whose operations are unknown for those of one task', () => {
  const update = (n: number): string => `UPDATE t SET n = ${n} WHERE id = 1`;
  const script = (run: ScriptedRun): void => {
    run.task('api').call('db', SELECT, '1');
    for (const n of [5, 6, 7, 8]) run.request('add', n).call('db', update(n), 'UPDATE 1').end();
    run.task('api').call('db', update(2), 'UPDATE 1');
  };
  expect(stored(script, {}, 'read-too-low').diagnosis?.defect).not.toBe('out-of-order');
});
