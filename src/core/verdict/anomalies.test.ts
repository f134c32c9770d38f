import { expect, it } from 'vitest';
import { History } from '../history/history.ts';
import { anomalyCount, bySeverity, invalidBySeverity, withServingNodes } from './anomalies.ts';
import type { CheckResult } from './verdict.ts';

function failed(checker: string, types: readonly string[], stats = {}): CheckResult {
  const anomalies = types.map((type) => ({ type, message: '', ops: [0, 2, 99] }));
  return { checker, valid: false, summary: '', anomalies, stats };
}

it('ranks loss, inconsistency, duplication, crashes and unavailability, in that order', () => {
  const ranked = ['node-exit', 'lost', 'lost-effect', 'G1c', 'my-own-type', 'duplicated', 'unavailable'];
  const found = ['unavailable', 'duplicated', 'G1c', 'lost', 'node-exit', 'my-own-type', 'lost-effect'];
  expect(bySeverity(found.map((type) => ({ type }))).map(({ type }) => type)).toEqual(ranked);
  const results = [failed('a', []), failed('b', ['duplicated']), failed('c', ['unavailable', 'lost'])];
  expect(invalidBySeverity(results).map(({ checker }) => checker)).toEqual(['c', 'b', 'a']);
});

it('counts the anomalies that have no witness too', () => {
  const check = failed('a', ['lost', 'odd', 'odd'], { anomalies: { lost: 71 }, lowerBounds: ['lost'] });
  expect(anomalyCount(check, 'lost')).toEqual({ count: 71, isLowerBound: true });
  expect(anomalyCount(check, 'odd')).toEqual({ count: 2, isLowerBound: false });
});

it('names the serving nodes that the history records', () => {
  const op = { process: 3, f: 'read', value: null, timeNs: 0 };
  const history = History.of([
    { ...op, type: 'invoke' },
    { ...op, type: 'ok', node: 'n2' },
    { ...op, type: 'invoke' },
  ]);
  const [anomaly] = withServingNodes(failed('a', ['lost']), history).anomalies;
  expect(anomaly!.servedBy).toEqual([{ op: 0, process: 3, f: 'read', node: 'n2' }]);
});

it('shows the request of the add that a wrong sum blames, instead of the latest adds', () => {
  const exchanges = [{ request: 'POST /', response: '200' }];
  const history = History.of(
    ['add', 'add', 'read'].flatMap((f) => [
      { type: 'invoke', process: 0, f, value: null, timeNs: 0 },
      { type: 'ok', process: 0, f, value: 1, timeNs: 0, exchanges },
    ]),
  );
  const anomalies = [{ ops: [2, 4], misapplied: { writes: [{ op: 0, effect: 'repeated' }] } }];
  expect(withServingNodes({ anomalies }, history).anomalies[0].exchanges.map(({ op }) => op)).toEqual([0, 4]);
});
