import { expect, it } from 'vitest';
import { Catalog } from '../../../src/catalog.ts';
import { resolveScenario } from '../../../src/run/resolve.ts';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import scheduler from '../index.ts';
import { SETTINGS } from '../settings.ts';

it.each([
  [{}, { type: 'ok' }],
  [{ retainedLedgerEntries: 3 }, { type: 'info', error: 'ledger-exceeds-retainedLedgerEntries' }],
  [{ retainedJobs: 3 }, { type: 'info', error: 'ledger-exceeds-retainedJobs' }],
])('a read of five effects with %j completes with %j', async (settings, completion) => {
  const invoke = new TestCluster(scheduler, { workload: 'effects', settings }).client('n1');
  for (let id = 1; id <= 5; id++) await invoke('submit', '', id);
  expect(await invoke('effects', '', null)).toMatchObject(completion);
});

it('a default run on real processes stays within the retention of the ledger', async () => {
  const input = { target: 'scheduler', workload: 'effects', on: 'local', seed: 1 };
  const { rate, timeLimitS, recoveryS } = await resolveScenario(input, new Catalog());
  expect(rate * (timeLimitS + recoveryS)).toBeLessThan(SETTINGS.retainedLedgerEntries.default);
});
