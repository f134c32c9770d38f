import { expect, it } from 'vitest';
import { withoutNativeReads } from '../steps/native.ts';
import { keyActionsOf } from './key-actions.ts';

it("cites the two results, although the steps omit a native program's reads", () => {
  const read = () => ({ kind: 'file', node: 'n1', call: 'read' });
  const results = [{ kind: 'history' }, { kind: 'history' }];
  const actions = [{ kind: 'native', node: 'n1' }, { kind: 'ready' }, read(), results[0], read(), results[1]];
  const differences = { actions, completedAt: (op) => actions.indexOf(results[op]) };
  const finding = { trail: { differences, nodes: [] }, exposure: { op: 0 }, suspect: { observer: 1 } };
  const shown = withoutNativeReads(actions);
  expect(keyActionsOf(finding).cited.map(({ at }) => results.indexOf(shown[at]))).toEqual([0, 1]);
});
