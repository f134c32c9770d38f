import { expect, it } from 'vitest';
import { withdrawalOf } from '../../../engine/explain/original-cause.ts';
import { lostDiagnosis } from './lost-diagnosis.ts';
import { diagnose } from './mechanism.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

const ADD = 'UPDATE t SET n = n + 7 WHERE id = 1';

function exit(script, gapNs) {
  const run = new ScriptedRun();
  run.task('api').call('db', 'SELECT 1', '1');
  script(run);
  run.timeNs += gapNs;
  run.kill('api', { kind: 'exited' });
  return { ...run.record(), anomaly: { type: 'node-exit', message: '', ops: [], detail: { node: 'api' } } };
}
const lostReply = (run) => run.request('add', 7).loseReply('db', ADD, 'UPDATE 1');

it.each([
  ['has no operation', () => {}],
  ['has the error long before the exit', lostReply],
])('drops the cause of an exit if the shrunk run %s', (_, script) => {
  expect(diagnose(exit(lostReply, 0)).stage).toBe('handled');
  expect(lostDiagnosis(exit(lostReply, 0), exit(script, 1e9))).toBeUndefined();
});

function wrongSum(script) {
  const run = new ScriptedRun();
  script(run.request('add', 7), run);
  run.request('read').call('db', 'SELECT n FROM t WHERE id = 1', '0').end();
  return { ...run.record(), anomaly: { type: 'read-too-low', message: '', ops: [0, 2] } };
}

it('keeps the original cause of a wrong result only if its steps survive, or the shrunk run shows a second one', () => {
  const original = wrongSum((add) => add.loseRequest('db', ADD).end());
  const killed = wrongSum((add, run) => [add.call('db', ADD, 'UPDATE 1').end(), run.kill('db')]);
  const unexplained = wrongSum((add) => add.call('db', ADD, 'UPDATE 1').end());
  expect(lostDiagnosis(original, killed).stage).toBe('applied');
  expect(lostDiagnosis(original, unexplained)).toBeUndefined();
  const retried = wrongSum((add) => add.loseRequest('db', ADD).call('db', ADD, 'UPDATE 1').end());
  expect(lostDiagnosis(original, retried).stage).toBe('applied');
  expect(lostDiagnosis(original, original)).toBeUndefined();
});

it('withdraws an early conclusion only if the final one has dropped it', () => {
  const early = { diagnosis: { stage: 'handled' } };
  expect(withdrawalOf(early, {})).toEqual([expect.stringContaining('is withdrawn')]);
  expect(withdrawalOf(early, early)).toEqual([]);
  expect(withdrawalOf(early, { originalConclusion: ['A node exited.'] })).toEqual([]);
  expect(withdrawalOf(undefined, {})).toEqual([]);
});
