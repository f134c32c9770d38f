import { expect, it } from 'vitest';
import { ScriptedRun } from '../conclusion/mechanisms/testing/scripted-run.ts';
import { messageSteps } from './message-steps.ts';
import { messagesOf } from './messages.ts';
import { withHitCallsMarked } from './step-fault-steps.ts';

it('makes key steps of the request that a fault hit, and of its reply', () => {
  const run = new ScriptedRun();
  run.task('worker').loseReply('redis', 'RPOP jobs', '7').call('redis', 'RPOP jobs', 'nil');
  const messages = messagesOf(run.actions);
  const steps = withHitCallsMarked(
    messageSteps(messages, [], new Set()),
    new Set([{ hit: { step: 'RPOP jobs' }, orders: [messages[0].order, messages[1].order] }]),
  );
  expect(steps.map(({ emphasis }) => emphasis)).toEqual(['related', 'related', undefined]);
});
