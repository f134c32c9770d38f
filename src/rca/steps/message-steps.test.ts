import { expect, it } from 'vitest';
import { splitParameters } from '../../views/steps.ts';
import { ScriptedRun } from '../conclusion/mechanisms/testing/scripted-run.ts';
import { messageSteps } from './message-steps.ts';
import { messagesOf } from './messages.ts';

it('knows where the parameters of a statement start, whatever they and the statement contain', () => {
  const run = new ScriptedRun();
  run.task('api').call('db', ['SELECT $1, ARRAY [2]', 'costs $5'], '1');
  const { body, parametersAt } = messageSteps(messagesOf(run.actions), [], new Set()).at(-1);
  expect(splitParameters(body, parametersAt)).toEqual(['$1, ARRAY [2]', ' [costs $5]']);
});
