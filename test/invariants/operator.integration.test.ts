/** The invariants of `operator` and `lab`: each reports a method that has stopped working. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../contract/compiled.ts';
import { SHORT_WAIT, violationsOf, violationsUntil } from './violations.ts';

afterEach(() => vi.restoreAllMocks());

const SHORT = { nodes: 3, rate: 10, timeLimitS: 1, recoveryS: 1, seed: 1 };

function violations(target: string, settings: object = {}): Promise<string[]> {
  return violationsOf({ target, settings, ...SHORT }, SHORT_WAIT);
}

function prototypeOf(target: string, file: string, type: string) {
  return compiled.load(`../targets/${target}/${file}.js`)[type].prototype;
}

it.each(['none', 'conformance', 'database'])(
  'the operator is correct with background=%s',
  async (background) => {
    expect(await violations('operator', { background })).toEqual([]);
  },
);

it.each([
  ['api/watch-cache WatchCache push', undefined, 'object-rules'],
  ['kubelet/volumes Volumes keep', undefined, 'drained'],
  ['gateway/http-watch HttpWatch start', undefined, 'client-error'],
])('the operator with %s returning %s violates %s', async (method, result, invariant) => {
  const [file, type, name] = method.split(' ');
  vi.spyOn(prototypeOf('operator', file!, type!), name!).mockReturnValue(result);
  const background = invariant === 'client-error' ? 'conformance' : 'none';
  const input = { target: 'operator', settings: { background }, ...SHORT };
  expect(await violationsUntil(invariant, input, SHORT_WAIT)).toContain(invariant);
});

it('an operator that deletes a volume in use violates justified-step', async () => {
  vi.spyOn(prototypeOf('operator', 'controller/planner', 'Planner'), 'deleteVolume').mockImplementationOnce(
    ({ claims: [object] }) => ({ kind: 'delete', object }),
  );
  expect(await violations('operator', { background: 'none' })).toContain('justified-step');
});

it('a lab whose inner system miscounts lost messages violates ground-truth', async () => {
  expect(await violations('lab')).toEqual([]);
  const system = prototypeOf('lab', 'inner-system', 'InnerSystem');
  vi.spyOn(system, 'partition').mockImplementation(function (this: { faults: object[] }, node: unknown) {
    this.faults.push({ node, fromNs: 0, untilNs: null, lost: 1 });
  });
  expect(await violations('lab')).toContain('ground-truth');
});

it('a lab that miscounts its reports violates report-numbers', async () => {
  vi.spyOn(prototypeOf('lab', 'node', 'LabNode'), 'status').mockReturnValue({ reports: -1 });
  expect(await violations('lab')).toContain('report-numbers');
});
