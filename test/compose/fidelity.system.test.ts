/** What works under Compose, or under Antithesis, works in a run. */
import { describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import {
  CAN_RUN,
  historyText,
  IDLE,
  leftovers,
  RUN_MS_MAX,
  start,
  title,
  writeCommand,
} from './compose-user.ts';

const TEST = './test:/opt/antithesis/test/v1/main:ro';

async function expectValid(user: User, words: string) {
  const { exitCode, stdout, stderr } = await start(user, `test ${words} --recovery 0 --no-report --json`);
  expect(exitCode, stdout + stderr).toBe(0);
  expect(await leftovers(user)).toEqual([]);
  return { stderr, ...JSON.parse(user.read('runs', user.runs()[0], 'result.json')) };
}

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
        volumes: [TEST, state],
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
    await expectValid(user, 'target.mjs --schedule kill.yaml -t 2');
    const ops = historyText(user)
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const commands = ops.filter(({ f, type }) => f === 'run' && type === 'ok');
    expect(commands.map(({ node }) => node)).toEqual(['tester', 'tester']);
  });

  it.each([
    ['a heal', 0.2, 'until restarted; do sleep 0.1; done'],
    // On a busy engine, the driver may start only after the scheduled restart.
    ['a quiet period', 6, 'while reach && ! restarted; do sleep 0.1; done; "$ANTITHESIS_STOP_FAULTS" 60'],
  ])('is restarted in order and with its hooks after %s', async (_, seconds, driver) => {
    const reach = 'bash -c ": </dev/tcp/db/7000"';
    const listen = 'require("net").createServer((s) => s.on("error", () => {})).listen(7000)';
    const volumes = ['./state:/state'];
    const services = {
      db: {
        ...IDLE,
        command: ['node', '-e', `setTimeout(() => ${listen}, 1500)`],
        healthcheck: { test: reach, interval: '0.5s', retries: 200 },
      },
      api: {
        ...IDLE,
        command: ['sh', '-c', `${reach} && exec sleep infinity`],
        depends_on: { db: { condition: 'service_healthy' } },
        post_start: [{ command: ['sh', '-c', 'id -u >> hooks'], user: '0:7', working_dir: '/state' }],
        user: '1000',
        volumes,
      },
      tester: { ...IDLE, volumes: [TEST, ...volumes] },
    };
    const user = new User({
      'compose.yaml': JSON.stringify({ services }),
      'kill.yaml': `- { at: 1, fault: kill, on: [db, api], for: ${seconds} }`,
    });
    const helpers = `reach() { ${reach}; }; restarted() { [ "$(xargs < /state/hooks)" = "0 0" ]; }`;
    writeCommand(user, 'singleton_driver_wait', `${helpers}\n${driver}; restarted`);
    await expectValid(user, `compose.yaml --schedule kill.yaml -t ${seconds + 2}`);
  });

  it('is healthy if a kill ends while a quiet period is still restarting its services', async () => {
    const listen = 'require("net").createServer((s) => s.on("error", () => {})).listen(7000)';
    const reach = 'bash -c ": </dev/tcp/db/7000"';
    const volumes = ['./state:/state'];
    const slowRestart = 'mkdir /state/first || { mkdir /state/second; sleep 5; }';
    const services = {
      db: {
        ...IDLE,
        command: ['sh', '-c', `${slowRestart}; exec node -e '${listen}'`],
        healthcheck: { test: reach, interval: '0.5s', retries: 200 },
        volumes,
      },
      api: { ...IDLE, depends_on: { db: { condition: 'service_healthy' } } },
      tester: { ...IDLE, volumes: [TEST, ...volumes] },
    };
    const user = new User({
      'compose.yaml': JSON.stringify({ services }),
      'kill.yaml': '- { at: 0.5, fault: kill, on: [db, api], for: 4 }',
    });
    const outage = `while ${reach} && [ ! -e /state/second ]; do sleep 0.1; done`;
    writeCommand(user, 'singleton_driver_ask', `${outage}; "$ANTITHESIS_STOP_FAULTS" 60`);
    await expectValid(user, 'compose.yaml --schedule kill.yaml -t 5 --set startTimeoutS=60');
  });

  it('may consist of several files, of which the later ones prevail', async () => {
    const file = (tester: object) => JSON.stringify({ services: { tester } });
    const user = new User({
      'a.yaml': file({ ...IDLE, environment: { A: 'a', B: 'a' } }),
      'b.yml': file({ environment: { B: 'b' }, volumes: [TEST] }),
    });
    writeCommand(user, 'singleton_driver_check', 'test "$A$B" = ab');
    const { scenario } = await expectValid(user, 'a.yaml:b.yml -t 1');
    expect(scenario.target).toBe('a.yaml:b.yml');
  });

  it('gets a quiet period when it asks for one, and names the service that ran a command', async () => {
    const server = {
      ...IDLE,
      command: ['node', '-e', 'require("net").createServer((s) => s.on("error", () => {})).listen(7000)'],
      // The driver would take a server that is still starting for one that a fault has hit.
      healthcheck: { test: 'bash -c ": </dev/tcp/127.0.0.1/7000"', interval: '1s', start_period: '60s' },
    };
    const user = new User({
      'compose.yaml': JSON.stringify({
        services: { a: server, b: server, tester: { ...IDLE, volumes: [TEST] } },
      }),
      'faults.yaml': [
        '- { at: 0, fault: partition, on: [a], for: 16 }',
        '- { at: 0, fault: kill, on: [b], for: 16 }',
        '- { at: 15, fault: pause, on: [a], for: 0.1 }',
      ].join('\n'),
    });
    const driver = [
      'reach() { timeout $2 bash -c ": </dev/tcp/$1/7000"; }',
      'while reach a 1; do :; done; while reach b 10; do :; done; ! reach a 1 || exit 1',
      '"$ANTITHESIS_STOP_FAULTS" 60 && reach a 10 || exit 1',
      'until reach b 1; do sleep 0.1; done',
    ];
    writeCommand(user, 'singleton_driver_quiet', driver.join('\n'));
    await start(user, 'test . --schedule faults.yaml -t 16 --recovery 0 --no-report');
    const read = (file: string) => user.read('runs', user.runs()[0], file);
    const ops = read('history.jsonl')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const ran = ops.findIndex(({ f, type }) => f === 'run' && type !== 'invoke');
    expect(ops[ran]).toMatchObject({ node: 'tester', value: { exitCode: 0 } });
    expect(ran).toBeLessThan(ops.findIndex(({ f }) => f === 'stop-partition'));
    const { faults } = JSON.parse(read('result.json'));
    const effects = Object.fromEntries(faults.map(({ nemesis, effectCount }) => [nemesis, effectCount > 0]));
    expect(effects).toEqual({ partition: true, kill: true, pause: false });
  });
});
