import { expect, it } from 'vitest';
import { fileSteps } from './file-steps.ts';

it.each([
  ['rename', 'rename state.new to state'],
  ['exchange', 'swap the names of state.new and state'],
])('describes the call %s', (call, title) => {
  const action = { kind: 'file', node: 'n1', timeNs: 0, stack: [], call, paths: ['state.new', 'state'] };
  expect(fileSteps([action], new Set(['n1'])).steps).toMatchObject([{ title }]);
});

it.each([
  ['n1', ['not synced']],
  ['n2', []],
])('notes a missing sync only on the node that loses power: %s', (node, notes) => {
  const write = { kind: 'file', node, call: 'write', paths: ['log'], offset: 0, data: Buffer.from('7') };
  const { steps } = fileSteps([write, { kind: 'power-loss', node: 'n1', losses: [] }], new Set());
  expect(steps[0].notes).toEqual(notes);
});
