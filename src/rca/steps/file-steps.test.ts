import { expect, it } from 'vitest';
import { fileSteps } from './file-steps.ts';

it.each([
  ['rename', 'rename state.new to state'],
  ['exchange', 'swap the names of state.new and state'],
])('describes the call %s', (call, title) => {
  const action = { kind: 'file', node: 'n1', timeNs: 0, stack: [], call, paths: ['state.new', 'state'] };
  expect(fileSteps([action], new Set(['n1'])).steps).toMatchObject([{ title }]);
});
