/** Mistakes that a default workload would not show: each is reported once a run reaches it. */
import { afterEach, expect, it, vi } from 'vitest';
import { load, resolveScenario, run } from '../../../test/contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

const RUNS = {
  probing: {
    workload: 'crdt',
    nemeses: ['partition'],
    nemesisIntervalS: 1,
    settings: { requests: 'probing', segmentBytes: 2000, backlogBytes: 500 },
  },
  sequence: { workload: 'sequence' },
  varied: { workload: 'crdt', settings: { requests: 'varied' } },
  commands: { workload: 'crdt', settings: { requests: 'commands' } },
} as const;

async function violations(name: keyof typeof RUNS): Promise<string[]> {
  const base = { target: 'crdt', nodes: 3, rate: 150, timeLimitS: 4, recoveryS: 1, seed: 1 };
  const { results } = await run({ scenario: await resolveScenario({ ...base, ...RUNS[name] }) });
  return results.flatMap(({ checker, valid, anomalies }) =>
    valid === true ? [] : [checker, ...anomalies.map(({ type }) => type)],
  );
}

it.each(Object.keys(RUNS) as (keyof typeof RUNS)[])('the run %s is valid', async (name) => {
  expect(await violations(name)).toEqual([]);
});

it.each([
  ['probing', 'data/snapshot Snapshot beforeChange', undefined, 'checkpoints'],
  ['probing', 'data/store Store unwatch', undefined, 'anti-entropy'],
  ['probing', 'replica/backlog Backlog discardUpTo', undefined, 'broadcast'],
  ['varied', 'types/counter pnCounter read', 1, 'data-types'],
  ['sequence', 'types/sequence sequence update', [{ slot: 'a1a0a0>', value: '1', stamp: 0 }], 'data-types'],
  ['sequence', 'node CrdtNode role', 'joining', 'node-status'],
] as const)('%s with %s returning %j violates %s', async (name, method, result, invariant) => {
  const [file, owner, member] = method.split(' ');
  const exported = load(`../targets/crdt/${file}.js`)[owner!];
  vi.spyOn(exported.prototype ?? exported, member!).mockReturnValue(result);
  expect(await violations(name)).toContain(invariant);
});
