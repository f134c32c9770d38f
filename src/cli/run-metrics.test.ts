import { expect, test } from 'vitest';
import type { FaultRecord } from '../core/faults/faults.ts';
import type { Scenario } from '../core/scenario.ts';
import { RunMetrics } from './run-metrics.ts';

function progress(ok: number, on: readonly string[]) {
  const activeFaults = () => on.map((nemesis) => ({ nemesis }) as FaultRecord);
  return { nowNs: () => 0, counts: () => ({ ok, fail: 1, info: 0 }), activeFaults };
}

const scenario = { nemeses: ['kill', 'partition'] } as unknown as Scenario;

function values(metrics: RunMetrics): (readonly [string, number])[] {
  return metrics
    .metrics()
    .flatMap(({ samples }) =>
      samples.map(({ labels, value }) => [Object.values(labels!)[0]!, value] as const),
    );
}

test('operations accumulate across runs, and an inactive fault is reported as zero', () => {
  const metrics = new RunMetrics();
  expect(values(metrics)).toEqual([
    ['ok', 0],
    ['fail', 0],
    ['info', 0],
  ]);
  metrics.begin(scenario, progress(10, ['kill']));
  expect(values(metrics)).toEqual([
    ['ok', 10],
    ['fail', 1],
    ['info', 0],
    ['kill', 1],
    ['partition', 0],
  ]);
  metrics.begin(scenario, progress(5, []));
  expect(values(metrics)).toEqual([
    ['ok', 15],
    ['fail', 2],
    ['info', 0],
    ['kill', 0],
    ['partition', 0],
  ]);
});

test.each(['x', '0', '70000', 'host:'])('"%s" is not an address', async (text) => {
  await expect(RunMetrics.serve(text)).rejects.toThrow('--metrics takes a port');
});
