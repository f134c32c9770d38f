/** Test commands that ask for a time without faults, with `$ANTITHESIS_STOP_FAULTS`. */
import { describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { gates } from '../deployments/gates.ts';
import { nightly } from '../tiers.ts';
import {
  CAN_RUN,
  DRIVER_TIME_LIMIT,
  expectValid,
  IDLE,
  RUN_MS_MAX,
  start,
  TEST_VOLUME,
  title,
  writeCommand,
} from './compose-user.ts';

/** The history's line for a driver that has exited. */
const DRIVER_ENDED = /"ok".*"run"/;

describe.runIf(CAN_RUN)(title('a Compose project'), { timeout: RUN_MS_MAX }, () => {
  it('is restarted in order and with its hooks, after a heal and after a quiet period', async () => {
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
      tester: { ...IDLE, volumes: [TEST_VOLUME, ...volumes] },
    };
    const user = new User({
      'compose.yaml': JSON.stringify({ services }),
      'kill.yaml': [0.1, 0.3].map((at) => `- { at: ${at}, fault: kill, on: [db, api], for: 0.1 }`).join('\n'),
      ...gates(
        { after: 'start', log: 'tester', match: /restarted by the heal/ },
        { before: 'start', match: DRIVER_ENDED },
      ),
    });
    const driver = [
      'until [ "$(xargs < /state/hooks)" = "0 0" ]; do sleep 0.1; done; echo restarted by the heal',
      `while ${reach}; do sleep 0.1; done`,
      '"$ANTITHESIS_STOP_FAULTS" 60; [ "$(xargs < /state/hooks)" = "0 0 0" ]',
    ];
    writeCommand(user, 'singleton_driver_wait', driver.join('\n'));
    await expectValid(user, `compose.yaml --schedule kill.yaml ${DRIVER_TIME_LIMIT}`);
  });

  nightly(() => {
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
        tester: { ...IDLE, volumes: [TEST_VOLUME, ...volumes] },
      };
      const user = new User({
        'compose.yaml': JSON.stringify({ services }),
        'kill.yaml': '- { at: 0.5, fault: kill, on: [db, api], for: 4 }',
      });
      const outage = `while ${reach} && [ ! -e /state/second ]; do sleep 0.1; done`;
      writeCommand(user, 'singleton_driver_ask', `${outage}; "$ANTITHESIS_STOP_FAULTS" 60`);
      await expectValid(
        user,
        `compose.yaml --schedule kill.yaml ${DRIVER_TIME_LIMIT} --set startTimeoutS=60`,
      );
    });
  });

  // In CI, the tests above ask for a quiet period during a kill.
  nightly(() => {
    it('gets a quiet period when it asks for one, and names the service that ran a command', async () => {
      const server = {
        ...IDLE,
        command: ['node', '-e', 'require("net").createServer((s) => s.on("error", () => {})).listen(7000)'],
        // The driver would take a server that is still starting for one that a fault has hit.
        healthcheck: { test: 'bash -c ": </dev/tcp/127.0.0.1/7000"', interval: '1s', start_period: '60s' },
      };
      const user = new User({
        'compose.yaml': JSON.stringify({
          services: { a: server, b: server, tester: { ...IDLE, volumes: [TEST_VOLUME] } },
        }),
        'faults.yaml': [
          '- { at: 0, fault: partition, on: [a], for: 0.2 }',
          '- { at: 0, fault: kill, on: [b], for: 0.2 }',
          '- { at: 0.1, fault: pause, on: [a], for: 0.05 }',
        ].join('\n'),
        ...gates({ before: 'pause', match: DRIVER_ENDED }),
      });
      const driver = [
        'reach() { timeout $2 bash -c ": </dev/tcp/$1/7000"; }',
        'while reach a 1; do :; done; while reach b 10; do :; done; ! reach a 1 || exit 1',
        '"$ANTITHESIS_STOP_FAULTS" 60 && reach a 10 || exit 1',
        'until reach b 1; do sleep 0.1; done',
      ];
      writeCommand(user, 'singleton_driver_quiet', driver.join('\n'));
      await start(user, `test . --schedule faults.yaml ${DRIVER_TIME_LIMIT} --recovery 0 --no-report`);
      const read = (file: string) => user.read('runs', user.runs()[0], file);
      const ops = read('history.jsonl')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      const ran = ops.findIndex(({ f, type }) => f === 'run' && type !== 'invoke');
      expect(ops[ran]).toMatchObject({ node: 'tester', value: { exitCode: 0 } });
      expect(ran).toBeLessThan(ops.findIndex(({ f }) => f === 'stop-partition'));
      const { faults } = JSON.parse(read('result.json'));
      const effects = Object.fromEntries(
        faults.map(({ nemesis, effectCount }) => [nemesis, effectCount > 0]),
      );
      expect(effects).toEqual({ partition: true, kill: true, pause: false });
    });
  });
});
