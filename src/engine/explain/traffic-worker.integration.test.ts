import { expect, it } from 'vitest';
import { EnvironmentMask } from '../../clients/environment-mask.ts';
import { ScriptedRun } from '../../rca/conclusion/mechanisms/testing/scripted-run.ts';
import { CHILD_PROCESSES } from '../pool/launcher.ts';
import { witnessCalls, witnessCallsInWorker } from './traffic-cause.ts';

const PASSWORD = 'Xy12-long-9';

it('a worker process finds the same masked calls and cause', async () => {
  const scripted = new ScriptedRun();
  scripted.request('submit', 7).call('redis', `RPUSH ${PASSWORD} 7`, '1').end();
  scripted.task('worker').call('redis', `LPOP ${PASSWORD}`, '7');
  scripted.kill('worker');
  scripted.request('read').call('db', 'SELECT n FROM t WHERE id = 1', '0').end();
  const { run, traffic } = scripted.asRealRun();
  const ops = [...run.history].flatMap((op) =>
    op.type === 'invoke' && op.process !== 'nemesis' ? op.index : [],
  );
  const anomalies = [{ type: 'lost-effect', message: 'lost', ops, detail: { id: 7 } }];
  const checked = { ...run, results: [{ checker: 'c', valid: false, anomalies }] };
  const mask = new EnvironmentMask([], {}, [['DB_PASSWORD', PASSWORD]]);
  const calls = await witnessCallsInWorker(checked, traffic, mask, CHILD_PROCESSES);
  expect(calls).toEqual(witnessCalls(checked, traffic, mask));
  expect(calls[0].conclusion.join(' ')).toContain('LPOP ***');
});
