import { expect, it } from 'vitest';
import { ServiceLimits } from './service-limits.ts';

it.each([
  ['v1', { failcnt: 2 }, { failcnt: 9 }, 7],
  ['v2 with its first OOM event', { stats: { pgscan: 50 } }, { failcnt: 1, stats: { pgscan: 80 } }, 31],
  ['v2 after an OOM event', { failcnt: 1, stats: { pgscan: 80 } }, { failcnt: 1, stats: { pgscan: 90 } }, 10],
])('counts the hits of a memory limit on cgroup %s', async (_, before, after, limitHits) => {
  const samples = [before, after];
  const node = {
    view: { state: 'down' },
    state: async () => ({ StartedAt: 'once', Running: true }),
    catchUp: async () => {},
    container: {
      update: async () => {},
      stats: async () => ({ memory_stats: { usage: 2 ** 26, ...samples.shift() } }),
    },
  };
  const limits = new ServiceLimits(node, {}, { MemTotal: 2 ** 32 }, { inject: (act) => act() });
  await limits.limitMemory({ limitBytes: 2 ** 25 });
  expect(await limits.unlimitMemory()).toEqual({ limitHits, oomKills: 0 });
});
