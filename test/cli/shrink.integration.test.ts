/**
 * Shrinking through the CLI: the run that finds a planted bug is reduced to a minimal one that replays in any
 * process.
 */
import { beforeAll, describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import type { PlanOp } from '../../src/core/plan.ts';
import type { Reproduction } from '../../src/core/reproduction.ts';
import { pluginsOf } from '../../src/engine/shrink.ts';
import { isFault, withoutFaults } from '../../src/rca/planned-faults.ts';
import { scaled } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';
import type { JsonOutput } from './user.ts';

const TIMEOUT_MS = 1_200_000;

interface Shrunk extends JsonOutput {
  readonly isMinimal: boolean;
  readonly replays: number;
  readonly size: { readonly faults: number; readonly operations: number };
  readonly originalSize: { readonly operations: number };
}

const SHORT_RUN =
  'test raft --bug ack-before-majority --schedule isolate-leader.yaml --nodes 3 -c 3 -t 2 -r 60 --recovery 2 --op-timeout 0.5 -s 1';
/** Every seed violates an invariant; in this one a client also reads a stale value. */
const LONG_RUN = 'soak raft --bug stale-read --search random --first-seed 9';

const isLoad = ({ thread }: PlanOp) => thread >= 0;

describe.each(scaled([SHORT_RUN], [SHORT_RUN, LONG_RUN]))('the failing run of %s', (command) => {
  const user = new InProcessUser({
    'isolate-leader.yaml': '- { at: 0.8, fault: partition, on: leader, for: 1.2 }',
  });
  let run: string;
  let shrunk: Shrunk;

  beforeAll(async () => {
    await user.runJson(`${command} --no-report`);
    run = `runs/${user.runs()[0]}`;
    shrunk = (await user.runJson(`shrink ${run} --no-report`)) as unknown as Shrunk;
  }, TIMEOUT_MS);

  it('becomes small', () => {
    expect(shrunk.isMinimal).toBe(true);
    expect(shrunk.size.operations).toBeLessThan(10);
    expect(shrunk.size.faults).toBeLessThan(6);
    expect(shrunk.originalSize.operations).toBeGreaterThan(100);
  });

  it('replays identically in a separate process', { timeout: TIMEOUT_MS }, async () => {
    const { exitCode, stdout } = await user.start(`test ${run}/shrunk.json --no-report --json`);
    expect([exitCode, JSON.parse(stdout).traceHash]).toEqual([1, shrunk.traceHash]);
  });

  it('uses the smallest keys and values', () => {
    const { ops } = (JSON.parse(user.read(run, 'shrunk.json')) as Reproduction).plan;
    const numbers = ops.filter(isLoad).flatMap(({ key, value }) => [key, value].flat());
    expect(Math.max(...numbers.map(Number))).toBeLessThanOrEqual(shrunk.size.operations);
  });

  it('passes if any single operation or fault is removed', { timeout: TIMEOUT_MS }, async () => {
    const small = JSON.parse(user.read(run, 'shrunk.json')) as Reproduction;
    const { plan, failure } = small;
    const { pairs } = await pluginsOf(small, new Catalog());
    const faults = plan.ops.filter((op) => isFault(op, pairs));
    expect(faults).toHaveLength(shrunk.size.faults);
    for (const ops of [
      ...plan.ops.filter(isLoad).map((gone) => plan.ops.filter((op) => op !== gone)),
      ...faults.map((gone) => withoutFaults(plan.ops, new Set([gone]), pairs)),
    ]) {
      user.write('less.json', JSON.stringify({ ...small, plan: { ...plan, ops } }));
      const { error, anomalies } = await user.runJson('test less.json --exact --no-report');
      expect(error).toBeUndefined();
      expect(anomalies).not.toContainEqual(expect.objectContaining(failure));
    }
  });

  it('shrinks to the same run again from the cached trials', { timeout: TIMEOUT_MS }, async () => {
    const again = await user.runJson(`shrink ${run} --no-report --jobs 1`);
    expect(again).toMatchObject({ traceHash: shrunk.traceHash, size: shrunk.size, replays: 1 });
  });
});

it('shrinks a scheduled run that needs only one of its nemeses', async () => {
  const user = new InProcessUser({
    'isolate-leader.yaml': `
      - { at: 0.8, fault: partition, on: leader, for: 1.2 }
      - { at: 1.9, fault: clock, on: n1, offset: 20ms, for: 0.1 }`,
  });
  await user.runJson(`${SHORT_RUN} --no-report`);
  const { valid, faults } = await user.runJson('shrink latest --no-report');
  expect(valid).toBe(false);
  expect(faults.map(({ nemesis }) => nemesis)).not.toContain('clock');
});
