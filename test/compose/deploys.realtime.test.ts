/** Graceful restarts and upgrades of Compose services. */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { User } from '../cli/user.ts';
import { nightly, sample } from '../tiers.ts';
import { CAN_RUN, historyText, IDLE, leftovers, RUN_MS_MAX, start, title } from './compose-user.ts';

/** Each start prints what all earlier ones have written to the volume. */
const SCRIPT = `echo $$VERSION >> /state/log; echo saw $$(cat /state/log);
trap 'echo INT >> /state/log; exit 7' INT; touch /dev/shm/up; while :; do sleep 0.1; done`;
const volumes = ['state:/state'];
const SERVICES = {
  migrate: {
    ...IDLE,
    command: ['sh', '-c', 'echo schema-$$VERSION >> /state/log'],
    environment: { VERSION: 1 },
    volumes,
  },
  api: {
    ...IDLE,
    command: ['bash', '-c', SCRIPT],
    environment: { VERSION: 1 },
    volumes,
    // As process 1, it ignores the signal until it has set the trap. A restart removes the file.
    healthcheck: { test: 'test -e /dev/shm/up', interval: '1s', start_period: '60s' },
    stop_signal: 'SIGINT',
    restart: 'always',
    depends_on: { migrate: { condition: 'service_completed_successfully' } },
  },
  // As process 1, it ignores SIGTERM.
  idle: { ...IDLE, stop_grace_period: '1s' },
};

function project(upgrade, files = {}) {
  const compose = { services: SERVICES, volumes: { state: null }, 'x-faultline': { upgrade } };
  return new InProcessUser({ 'compose.yaml': JSON.stringify(compose), ...files });
}

describe.runIf(CAN_RUN)(title('a Compose project'), { timeout: RUN_MS_MAX }, () => {
  it('is restarted with its own signal and grace period, upgraded after its migration, and rolled back', async () => {
    const next = { environment: { VERSION: 2 } };
    const user = project('next.yaml', {
      'next.yaml': JSON.stringify({ services: { api: next, migrate: next } }),
      'faults.yaml': JSON.stringify([
        { at: 1, for: 0.1, fault: 'restart', on: ['idle'] },
        { at: 1.2, for: 0.1, fault: 'upgrade' },
        { at: 1.4, for: 0.1, fault: 'restart', on: ['idle'], grace: '300ms' },
        { at: 1.6, for: 0.1, fault: 'rollback' },
      ]),
    });
    const words = 'test compose.yaml --schedule faults.yaml --time-limit 2 --recovery 1 --no-report';
    const { exitCode, stdout, stderr } = await start(user, words);
    expect(exitCode, stdout + stderr).toBe(0);
    const stops = historyText(user)
      .split('\n')
      .filter((line) => line.includes('"ended"'))
      .map((line) => JSON.parse(line).value.effect.evidence);
    const killed = { signal: 'SIGTERM', killedAfterGrace: ['idle'] };
    const exited = { signal: 'SIGINT', ended: { api: 'exit code 7' }, unreadRequests: { api: 0 } };
    expect(stops).toMatchObject([
      killed,
      { ...exited, version: { api: 'current to next' } },
      killed,
      { ...exited, version: { api: 'next to current' } },
    ]);
    expect(stops[0].shutdownMs.idle).toBeGreaterThanOrEqual(1000);
    expect(user.read('runs/latest/logs/api.log')).toContain('saw schema-1 1 INT schema-2 2 INT 1');
    expect(await leftovers(user)).toEqual([]);
  });

  nightly(() => {
    it('whose next version keeps exiting is invalid, and is rolled back', async () => {
      const healthcheck = { test: ['CMD', 'test', '-e', '/tmp/ready'], interval: '1s' };
      const command = ['sh', '-c', 'touch /tmp/ready; exec sleep infinity'];
      const services = { api: { ...IDLE, command, healthcheck, restart: 'always' } };
      const user = new User({
        'compose.yaml': JSON.stringify({
          services,
          'x-faultline': { upgrade: 'next.yaml', startTimeoutS: 15 },
        }),
        'next.yaml': JSON.stringify({ services: { api: { command: ['false'] } } }),
        'faults.yaml': JSON.stringify([
          { at: 1, for: 0.1, fault: 'upgrade', grace: '300ms' },
          { at: 1.5, for: 0.1, fault: 'rollback', grace: '300ms' },
        ]),
      });
      const words = 'test compose.yaml --schedule faults.yaml --time-limit 2 --recovery 1 --no-report';
      const { exitCode, stdout, stderr } = await start(user, words);
      expect(exitCode, stdout + stderr).toBe(1);
      expect(stdout).toContain('service api did not get ready in version "next"');
      expect(historyText(user)).toContain('next to current');
      expect(await leftovers(user)).toEqual([]);
    });
  });

  it.each(
    sample(
      [
        [undefined, 'x-faultline.upgrade'],
        ['absent.yaml', 'there is no Compose file'],
        [{ apu: IDLE.image }, 'service in "upgrade"'],
        [{ api: IDLE.image }, 'changes no service'],
        ['ports.yaml', 'changes "ports" of "api"'],
      ],
      2,
    ),
  )('with the upgrade %j is rejected', async (upgrade, message) => {
    const user = project(upgrade, { 'ports.yaml': 'services: { api: { ports: ["80"] } }' });
    const { exitCode, stderr } = await user.run('test compose.yaml --nemesis upgrade');
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining(message)]);
  });
});
