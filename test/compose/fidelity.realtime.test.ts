/** What works under Compose, or under Antithesis, works in a run. */
import { describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { nightly } from '../tiers.ts';
import {
  CAN_RUN,
  DRIVER_TIME_LIMIT,
  expectValid,
  historyText,
  IDLE,
  RUN_MS_MAX,
  TEST_VOLUME,
  title,
  writeCommand,
} from './compose-user.ts';

describe.runIf(CAN_RUN)(title('a Compose project'), { timeout: RUN_MS_MAX }, () => {
  it('keeps its override file, names, addresses, hooks, limits, secrets and unstarted builds', async () => {
    // Outside the range from which other runs draw their subnets.
    const subnet = `10.199.${process.pid % 250}`;
    const state = 'state:/state';
    const services = {
      base: { image: 'faultline-test-base', build: '.', deploy: { replicas: 0 } },
      db: {
        image: 'faultline-test-base',
        command: ['sh', '-c', 'echo >> /state/starts; exec sleep infinity'],
        post_start: [{ command: ['sh', '-c', 'echo $$WORD >> /state/hooks'], environment: { WORD: 'hook' } }],
        volumes: [state],
        networks: { default: { ipv4_address: `${subnet}.2` } },
      },
      api: { ...IDLE, links: ['tester:store'], depends_on: ['db'] },
      tester: {
        ...IDLE,
        links: ['db:store'],
        volumes: [TEST_VOLUME, state],
        ulimits: { core: { soft: 0, hard: 0 } },
      },
    };
    const user = new User({
      'compose.yaml': JSON.stringify({
        name: 'shop',
        services,
        networks: { default: { name: 'backend', ipam: { config: [{ subnet: `${subnet}.0/24` }] } } },
        volumes: { state: null },
        secrets: { token: { environment: 'TOKEN' } },
      }),
      'compose.override.yaml':
        'services: { tester: { secrets: [token], environment: [PROJECT=$COMPOSE_PROJECT_NAME] } }',
      'target.mjs':
        "export default { name: 'shop', compose: '.', environment: { TOKEN: 'word' }, clients: {} };",
      'kill.yaml': '- { at: 0.5, fault: kill, on: [db], for: 0.1 }',
      Dockerfile: `FROM ${IDLE.image}\nENV BUILT=1\n`,
    });
    writeCommand(
      user,
      'singleton_driver_wait',
      'until [ "$(xargs < /state/hooks)" = "hook hook" ]; do sleep 0.1; done',
    );
    const checks = [
      'set -ex',
      'for name in shop-db-1 $PROJECT-db-1 db.backend store; do',
      `  test "$(getent ahostsv4 $name | cut -d' ' -f1 | sort -u)" = ${subnet}.2`,
      'done',
      'test "$(cat /run/secrets/token) $(ulimit -Hc) $(wc -l < /state/starts)" = "word 0 2"',
    ];
    writeCommand(user, 'finally_check', checks.join('\n'));
    const { faults, outages } = await expectValid(
      user,
      `target.mjs --schedule kill.yaml ${DRIVER_TIME_LIMIT}`,
    );
    expect(outages).toEqual([{ node: 'db', fromMs: expect.any(Number), untilMs: expect.any(Number) }]);
    expect(outages[0].fromMs).toBeGreaterThanOrEqual(faults[0].atMs);
    expect(outages[0].untilMs).toBeGreaterThan(outages[0].fromMs);
    const ops = historyText(user)
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const commands = ops.filter(({ f, type }) => f === 'run' && type === 'ok');
    expect(commands.map(({ node }) => node)).toEqual(['tester', 'tester']);
  });

  nightly(() => {
    it('may consist of several files, of which the later ones prevail', async () => {
      const file = (tester: object) => JSON.stringify({ services: { tester } });
      const user = new User({
        'a.yaml': file({ ...IDLE, environment: { A: 'a', B: 'a' } }),
        'b.yml': file({ environment: { B: 'b' }, volumes: [TEST_VOLUME] }),
      });
      writeCommand(user, 'singleton_driver_check', 'test "$A$B" = ab');
      const { scenario } = await expectValid(user, `a.yaml:b.yml ${DRIVER_TIME_LIMIT}`);
      expect(scenario.target).toBe('a.yaml:b.yml');
    });
  });
});
