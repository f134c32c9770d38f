import { expect, it } from 'vitest';
import { isEnteringAsyncContext } from './stall-monitor.ts';

it.each([
  ['promiseBeforeHook (node:internal/async_hooks:338:27)', true],
  ['processTicksAndRejections (node:internal/process/task_queues:68:5)', true],
  ['promiseAfterHook (node:internal/async_hooks:345:26)', false],
  ['beforeCommit (/app/server.mjs:16:79)', false],
])('code that is blocked at %s is entering an async context: %s', (frame, expected) => {
  const frames = [
    'notify (stall-monitor.js:1:1)',
    '<anonymous>:1:51',
    frame,
    'runNextTicks (node:internal/a:1:1)',
  ];
  expect(isEnteringAsyncContext(['Error', ...frames].join('\n    at '))).toBe(expected);
});
