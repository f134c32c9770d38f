/** When the test commands of a Compose project count: under faults, after its setup, and in a suite. */
import { describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import {
  CAN_RUN,
  DRIVER_TIME_LIMIT,
  IDLE,
  RUN_MS_MAX,
  start,
  TEST_VOLUME,
  title,
  writeCommand,
} from './compose-user.ts';

const TESTER = { ...IDLE, volumes: [TEST_VOLUME, './state:/state'] };

describe.runIf(CAN_RUN)(title('test commands'), { timeout: RUN_MS_MAX }, () => {
  it.each([
    ['kill', 'singleton_driver_once'],
    ['pause', 'singleton_driver_once anytime_watch eventually_check'],
  ])('show nothing about a %s that comes after the driver: %s', async (fault, commands) => {
    const user = new User({
      'compose.yaml': JSON.stringify({ services: { db: IDLE, tester: TESTER } }),
      'late.yaml': `- { at: 5, fault: ${fault}, on: [db], for: 0.2 }`,
    });
    for (const name of commands.split(' ')) writeCommand(user, name, 'true');
    const words = 'test compose.yaml --schedule late.yaml -t 6 --recovery 0 --no-report --json';
    const { exitCode, stdout } = await start(user, words);
    expect(stdout).toContain('no fault overlapped a driver: singleton_driver_once in tester ended');
    expect(exitCode).toBe(2);
  });

  it.each([
    [
      'that precede the setup signal make the run unknown',
      {},
      'until [ -e /state/tried ]; do sleep 0.1; done',
      2,
    ],
    ['wait for the setup signal on request', { waitForSetup: true }, 'sleep 3', 0],
  ])('%s', async (_, extension, delay, code) => {
    const signal = `echo '{"antithesis_setup":{"status":"complete"}}' >> $$ANTITHESIS_OUTPUT_DIR/sdk.jsonl`;
    const script = `${delay}; touch /state/ready; ${signal}; touch /state/signalled; exec sleep infinity`;
    const db = { ...IDLE, command: ['sh', '-c', script], volumes: ['./state:/state'] };
    const user = new User({
      'compose.yaml': JSON.stringify({ 'x-faultline': extension, services: { db, tester: TESTER } }),
    });
    const fail = 'touch /state/tried; until [ -e /state/signalled ]; do sleep 0.1; done; exit 1';
    writeCommand(user, 'singleton_driver_use', `test -e /state/ready || { ${fail}; }`);
    const words = `test compose.yaml ${DRIVER_TIME_LIMIT} --recovery 0 --no-report --json`;
    const { exitCode, stdout } = await start(user, words);
    expect(stdout.includes('--set waitForSetup=yes'), stdout).toBe(code === 2);
    expect(exitCode, stdout).toBe(code);
  });
});

describe.runIf(CAN_RUN)(title('a suite of a Compose file'), { timeout: RUN_MS_MAX }, () => {
  it('runs on compose, draws faults, and gives each seed fresh files', async () => {
    const tester = {
      ...IDLE,
      // A network fault needs traffic, and may be over before the engine has started a driver.
      command: ['bash', '-c', 'while sleep 0.05; do echo > /dev/udp/db/1; done'],
      volumes: [TEST_VOLUME, './data:/data'],
    };
    const test = {
      targets: './compose.yaml',
      seeds: 2,
      'time-limit': 3,
      recovery: 1,
      'nemesis-interval': 0.5,
    };
    const user = new User({
      'compose.yaml': JSON.stringify({ services: { db: IDLE, tester } }),
      'suite.yaml': JSON.stringify({ shrink: 0, tests: [test] }),
    });
    writeCommand(user, 'first_create', 'mkdir /data/orders');
    writeCommand(user, 'parallel_driver_connect', 'timeout 0.5 bash -c ": </dev/tcp/db/1"; true');
    const { exitCode, stdout, stderr } = await start(
      user,
      'suite suite.yaml --jobs 1 --night fixed --out out',
    );
    expect(exitCode, stdout + stderr).toBe(0);
    const lines = user.read('out', 'results.jsonl').trim().split('\n');
    expect(lines.map((line) => JSON.parse(line).faultCount > 0)).toEqual([true, true]);
  });
});
