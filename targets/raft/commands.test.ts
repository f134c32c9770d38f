import { expect, it } from 'vitest';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import { parseRestoreArguments } from './backup/restore-arguments.ts';
import raft from './index.ts';

function ctlOf() {
  const sim = new TestCluster({ ...raft, clients: { ctl: raft.operator } }, { workload: 'ctl' });
  return async (f, ...args) => (await sim.client('n1')(f, '', args)).value;
}

it('restores up to an index only if the backups reach it', async () => {
  const ctl = ctlOf();
  await ctl('put', 'key', 'old');
  const file = await ctl('backup');
  await ctl('put', 'key', 'live');
  const { index } = await ctl('verify', file);
  await ctl('restore', file, { index });
  expect(await ctl('get', 'key')).toBe('old');
  await expect(ctl('restore', file, { index: index + 1 })).rejects.toThrow(`end at log entry ${index},`);
});

it.each([
  [{ index: 0 }, { until: { index: 0 }, force: false }],
  [
    { index: '5', timeMs: '1700000000000.5' },
    { until: { index: 5, timeMs: 1_700_000_000_000.5 }, force: false },
  ],
  [{ force: 1 }, { force: true }],
  [{ force: 'true' }, { force: true }],
  [{ force: 'false' }, { force: false }],
])('reads the restore options %j', (options, parsed) => {
  expect(parseRestoreArguments('restore', [Uint8Array.of(1), options])).toMatchObject(parsed);
});

it('lists a range that exceeds one response in pages', async () => {
  const ctl = ctlOf();
  const keys = ['k/1', 'k/10', 'k/2', 'k/3', 'k/4'];
  for (const key of ['j', ...keys, 'l']) await ctl('put', key, 'x'.repeat(400_000));
  const first = await ctl('list', 'k/');
  const second = await ctl('list', 'k/', first.last);
  expect([first.more, second.more]).toEqual([true, false]);
  expect([first, second].flatMap(({ items }) => Object.keys(items))).toEqual(keys);
});
