/** What a Compose project must show to be valid: its services recover, and every assertion holds. */
import { describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { type Gate, gates } from '../deployments/gates.ts';
import { nightly } from '../tiers.ts';
import { CAN_RUN, IDLE, leftovers, RUN_MS_MAX, start, title } from './compose-user.ts';

const ASSERT = `printf '{"antithesis_assert":{"message":"%s","assert_type":"always","must_hit":true,"hit":true,"condition":%s}}\\n' \\
  "$1" "$2" > "$ANTITHESIS_SDK_LOCAL_OUTPUT"`;

const running = (script: string, more = {}) => ({
  ...IDLE,
  command: ['sh', '-c', `${script}; echo running; exec sleep infinity`],
  volumes: ['./assert:/assert:ro', './state:/state'],
  ...more,
});
const healthcheck = (test: string) => ({ healthcheck: { test, interval: '0.5s', retries: 100 } });

const LOCK_HOLDER = running('exec 9> /state/lock; flock 9; touch /state/locked');

/** Exits with code 0 when the lock holder is killed. */
const endsWithKill = (more = {}) => ({
  ...IDLE,
  command: [
    'sh',
    '-c',
    'until [ -e /state/locked ]; do sleep 0.1; done; echo running; flock /state/lock true',
  ],
  volumes: ['./state:/state'],
  ...more,
});

/** Logs `running` at the second request, by which time the probe has seen the first response. */
const FAILS_AFTER_RESTART = `
  const status = fs.existsSync('/lock') ? 500 : 200;
  fs.writeFileSync('/lock', '');
  let requests = 0;
  http.createServer((_, response) => {
    if (++requests === 2) console.log('running');
    response.writeHead(status).end();
  }).listen(80);`;

const isRunning = (log: string): Gate => ({ before: 'kill', log, match: /running/ });
const hasEnded = (log: string): Gate => ({ after: 'kill', log, match: /"finished"|"exited"/ });

/** Kills and restarts the victims once. */
async function tested(services: object, victims: string, waits: readonly Gate[]) {
  const user = new User({
    'compose.yaml': JSON.stringify({ services }),
    'kill.yaml': `- { at: 0.5, fault: kill, on: [${victims}], for: 0.1 }`,
    assert: ASSERT,
    ...gates(...waits),
  });
  const words = 'test compose.yaml --schedule kill.yaml -t 2 --recovery 1 --no-report --set startTimeoutS=25';
  const { exitCode, stdout, stderr } = await start(user, words);
  expect(exitCode, stdout + stderr).toBeLessThan(254);
  expect(await leftovers(user)).toEqual([]);
  return { exitCode, stdout, ...JSON.parse(user.read('runs/latest/result.json')) };
}

describe.runIf(CAN_RUN)(title('a project without test commands'), { timeout: RUN_MS_MAX }, () => {
  nightly(() => {
    // In CI, the tests of disks and of deploys have valid projects without test commands.
    it('is valid if its services recover, beside a one-shot service', async () => {
      const { exitCode, stdout } = await tested(
        { db: running('true', healthcheck('true')), api: IDLE, init: { ...IDLE, command: 'true' } },
        'db',
        [
          { before: 'kill', log: 'init', match: /"finished"/ },
          { before: 'kill', match: /"found":"finished"/ },
        ],
      );
      expect(stdout).toMatch(
        /covers only exits.*published port in api; init ran to completion.*; init exited with code 0/s,
      );
      expect(stdout).toMatch(/^VALID \(liveness only\).*warning: only liveness.*probes +ok \d/ms);
      expect(stdout).not.toContain('operations');
      expect(exitCode, stdout).toBe(0);
    });

    it('is unknown if a service exits with code 0 after a fault, even with restart: "no"', async () => {
      const { exitCode, stdout } = await tested(
        { db: LOCK_HOLDER, late: endsWithKill(), worker: endsWithKill({ restart: 'no' }) },
        'db',
        [...['late', 'worker'].map(isRunning), ...['late', 'worker'].map(hasEnded)],
      );
      expect(stdout).toMatch(/service late exited with code 0 after a fault.*--set\s+jobs=late/s);
      expect(stdout).toMatch(/service\s+worker\s+exited\s+with\s+code\s+0\s+after\s+a\s+fault/);
      expect(stdout).toContain('nothing was tested');
      expect(exitCode, stdout).toBe(2);
    });
  });

  it('is invalid for each service that exits, keeps restarting, stays unhealthy or fails an assertion', async () => {
    const services = {
      db: LOCK_HOLDER,
      server: endsWithKill(healthcheck('true')),
      looping: running('mkdir /lock || exit 3', { restart: 'always' }),
      broken: running('mkdir /lock || touch /broken', healthcheck('test ! -e /broken')),
      web: {
        ...IDLE,
        command: ['node', '-e', FAILS_AFTER_RESTART],
        ports: ['9229', '53/udp', '80'],
      },
      // A later process, of another user, would overwrite the violation.
      asserting: running('sh /assert a true; setpriv --reuid 1000 sh /assert b false; sh /assert c true'),
    };
    const waits = [...Object.keys(services).map(isRunning), hasEnded('server')];
    const { exitCode, stdout, results } = await tested(services, 'db, looping, broken, web', waits);
    const messages = results
      .filter(({ valid }) => valid === false)
      .flatMap(({ anomalies }) => anomalies.map(({ message }) => message))
      .join('\n');
    expect(messages).toMatch(/service server exited unexpectedly/);
    expect(messages).toMatch(/service looping keeps exiting and being restarted.*exit code 3/);
    expect(messages).toMatch(/service broken fails its health check/);
    expect(messages).toMatch(/service web responds to GET \/ on port 80 with status 500/);
    expect(messages).toMatch(/always "b" was false on asserting/);
    expect(exitCode, stdout).toBe(1);
  });
});
