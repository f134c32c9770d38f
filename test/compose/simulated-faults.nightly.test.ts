/** Each nemesis affects containers, spares the one with test commands, and raises no alarm. */
import { beforeAll, describe, expect, it } from 'vitest';
import {
  CAN_SIMULATE,
  project,
  REDIS,
  SET,
  SHORT,
  shell,
  stored,
  useTinyImages,
  withCompose,
} from './simulated-project.ts';

const RUN =
  'test compose.yaml --on sim --seed 1 --time-limit 3 --recovery 1 --nemesis-interval 0.4 ' +
  '--rate 2 --concurrency 1';
const STORE = { ...REDIS, command: '--appendonly yes --appendfsync always', restart: 'always' };
/** Each connection lasts a second, for the faults that need an open one. */
const WORKER = shell('while :; do redis-cli -h store -r 5 -i 0.2 incr n >>/log || sleep 0.5; done');

describe.runIf(CAN_SIMULATE)(withCompose('a simulated project under faults'), () => {
  beforeAll(useTinyImages);

  it.each([
    'clock',
    'crash-point --nemesis-targets write',
    // A run corrupts only one of two nodes, and the worker has no volume.
    'disk-corrupt --nemesis-targets store',
    'disk-error',
    'disk-full',
    'disk-slow',
    'dns',
    'drop',
    'kill',
    'lost-disk',
    'packet',
    'partition',
    'pause',
    'power',
    'reset',
    'restart',
    'step',
    'kill,pause --trigger any',
    'kill,pause --trigger any --pace adaptive',
  ])(
    '%s',
    async (nemesis) => {
      const user = project({
        services: { store: STORE, worker: { ...WORKER, init: true } },
        options: { survivesLostDisks: true },
        commands: { parallel_driver_count: 'redis-cli -h store incr m; sleep 1' },
      });
      const { valid, reasons, run, error } = await user.runJson(`${RUN} --nemesis ${nemesis}`);
      expect({ valid, reasons, error }).toEqual({ valid: true, reasons: [] });
      const { faults } = JSON.parse(stored(user, run, 'result.json'));
      expect(faults.filter(({ effectCount }) => effectCount > 0)).not.toEqual([]);
      expect(faults.flatMap(({ nodes }) => nodes)).not.toContain('tester');
    },
    60_000,
  );

  it('disconnects its clients', async () => {
    const user = project({ services: { store: STORE }, options: { clients: SET } });
    const { valid, run } = await user.runJson(
      `test compose.yaml ${SHORT} --nemesis disconnect --nemesis-interval 0.2`,
    );
    const { faults } = JSON.parse(stored(user, run, 'result.json'));
    expect([valid, faults.some(({ effectCount }) => effectCount > 0)]).toEqual([true, true]);
  }, 60_000);
});
