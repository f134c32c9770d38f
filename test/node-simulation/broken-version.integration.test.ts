/** A version that does not start, and its rollback. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { faultSummaries } from '../../src/text/faults.ts';
import { runShutdown, scheduled } from '../deployments/shutdown.ts';
import { sample } from '../tiers.ts';

const UPGRADE = { fault: 'upgrade', atS: 1 };
const ROLLBACK = { fault: 'rollback', atS: 3 };

async function deploy(next, faults, file = 'target.mjs') {
  const target = path.join(import.meta.dirname, '../fixtures/broken-version', file);
  const input = { target, on: 'sim', settings: { next }, rate: 3, timeLimitS: 16, recoveryS: 3 };
  const outcome = await runShutdown({ ...input, schedule: scheduled(...faults) });
  const rollback = outcome.faults.find(({ f }) => f === 'rollback');
  return { ...outcome, rollback, health: outcome.results.find(({ checker }) => checker === 'node-health') };
}

it.each([
  ['port', 'target.mjs', 'did not open port'],
  ['unready', 'target.mjs', 'returned false'],
  ['crash', 'target.mjs', 'a module is missing'],
  ['crash', 'restarting.mjs', 'kept exiting'],
])('the version "%s" of %s is invalid, and is rolled back', async (next, file, cause) => {
  const { valid, health, rollback } = await deploy(next, [UPGRADE, ROLLBACK], file);
  expect(valid).toBe(false);
  expect(health.anomalies).toHaveLength(1);
  expect(health.anomalies[0].message).toContain('node api-1 did not get ready in version "new"');
  expect(health.anomalies[0].message).toContain(cause);
  expect(rollback).toMatchObject({ effectCount: 1, evidence: { version: { 'api-1': 'new to old' } } });
  expect(rollback.untilMs - rollback.atMs).toBeLessThan(2000);
  expect(health.stats.nodes.filter(({ problem }) => problem)).toEqual([]);
});

it.each(sample(['kill', 'pause'], 1))(
  'a start that a %s of its dependency holds up is valid',
  async (fault) => {
    const faults = [{ fault, on: ['db'], atS: 0.5, forS: 10 }, UPGRADE, { ...ROLLBACK, atS: 13 }];
    const { valid, reasons } = await deploy('correct', faults);
    expect(valid, reasons.join()).toBe(true);
  },
);

it('a version that comes and goes during another fault is unknown', async () => {
  const faults = [{ fault: 'kill', on: ['db'], atS: 0.5, forS: 10 }, UPGRADE, ROLLBACK];
  const { valid, health } = await deploy('port', faults);
  expect(valid).toBe('unknown');
  expect(health.summary).toContain('node api-1 left version "new" without ever being ready');
});

it('a rollback does not move a node that a fault has killed', async () => {
  const kill = { fault: 'kill', on: ['api'], atS: 2, forS: 3 };
  expect((await deploy('correct', [UPGRADE, kill, ROLLBACK])).rollback.effectCount).toBe(0);
});

it('the summary says if no rollback was tested', async () => {
  const summaryOf = async (faults) => faultSummaries((await deploy('correct', faults)).faults)[0].text;
  expect(await summaryOf([UPGRADE])).toContain('no rollback was tested');
  expect(await summaryOf([UPGRADE, ROLLBACK])).not.toContain('no rollback');
});
