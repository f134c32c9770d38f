import { expect, it } from 'vitest';
import { ScriptedRun } from '../conclusion/mechanisms/testing/scripted-run.ts';
import { withoutInheritedReads } from './inherited-reads.ts';
import { messageSteps } from './message-steps.ts';
import { messagesOf } from './messages.ts';

it.each([
  ['SMEMBERS done', undefined],
  ['LPUSH jobs 1', 0],
])("after %s, a worker's call has the operation %s", (command, operation) => {
  const run = new ScriptedRun();
  const request = run.request('read').call('redis', command, '1');
  Object.assign(run.task('worker'), { operation: 0 }).call('redis', 'PUBLISH events up', '1');
  request.end();
  const messages = messagesOf(run.actions);
  const steps = withoutInheritedReads(messageSteps(messages, [], new Set()), messages, run.record().nodes);
  expect(steps.map((step) => step.operation)).toEqual([0, 0, operation]);
});
