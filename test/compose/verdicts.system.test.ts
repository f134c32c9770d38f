/** What a Compose project must show to be valid: recovery, every assertion, and faults under load. */
import { describe, expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { CAN_RUN, IDLE, leftovers, RUN_MS_MAX, start, title, writeCommand } from './compose-user.ts';

const ASSERT = `printf '{"antithesis_assert":{"message":"%s","assert_type":"always","must_hit":true,"hit":true,"condition":%s}}\\n' \\
  "$1" "$2" > "$ANTITHESIS_SDK_LOCAL_OUTPUT"`;

const running = (script: string, more = {}) => ({
  ...IDLE,
  command: ['sh', '-c', `${script}; exec sleep infinity`],
  volumes: ['./assert:/assert:ro'],
  ...more,
});
const healthcheck = (test: string) => ({ healthcheck: { test, interval: '0.5s', retries: 100 } });

/** Exits with code 0 when `db` is killed. */
const endsWithKill = (more = {}) => ({
  db: running('exec 9> /state/lock; flock 9; touch /state/locked', { volumes: ['./state:/state'] }),
  late: {
    ...IDLE,
    command: ['sh', '-c', 'until [ -e /state/locked ]; do sleep 0.1; done; flock /state/lock true'],
    volumes: ['./state:/state'],
    ...more,
  },
});

const CASES = [
  [
    'a service that exits with code 0 after a fault',
    endsWithKill(),
    2,
    /node late exited with code 0 after a fault.*--set\s+jobs=late/s,
  ],
  [
    'a worker with restart: "no" that gives up after a fault',
    endsWithKill({ restart: 'no' }),
    2,
    /node late exited with code 0 after a fault/,
  ],
  [
    'a server that exits with code 0 after a fault',
    endsWithKill(healthcheck('true')),
    1,
    /node late exited unexpectedly/,
  ],
  [
    'services that recover, beside a one-shot service',
    { db: running('true', healthcheck('true')), api: IDLE, init: { ...IDLE, command: 'true' } },
    0,
    /covers only exits.*no health check in api; init ran to completion.*; init exited with code 0/s,
  ],
  [
    'a violation that a later process, of another user, would overwrite',
    { db: running('sh /assert a true; setpriv --reuid 1000 sh /assert b false; sh /assert c true') },
    1,
    /always "b" was false on db/,
  ],
  [
    'a service that its restart policy keeps restarting after a kill',
    { db: running('mkdir /lock || exit 3', { restart: 'always' }), api: IDLE },
    1,
    /node db keeps exiting and being restarted.*exit code 3/,
  ],
  [
    'a service that stays unhealthy after a kill',
    { db: running('mkdir /lock || touch /broken', healthcheck('test ! -e /broken')), api: IDLE },
    1,
    /node db fails its health check/,
  ],
] as const;

describe.runIf(CAN_RUN)(title('a project without test commands, with'), { timeout: RUN_MS_MAX }, () => {
  it.each(CASES)('%s', async (_, services, code, output) => {
    const user = new User({
      'compose.yaml': JSON.stringify({ services }),
      'kill.yaml': '- { at: 2, fault: kill, on: [db], for: 0.2 }',
      assert: ASSERT,
    });
    const words =
      'test compose.yaml --schedule kill.yaml -t 3 --recovery 1 --no-report --set startTimeoutS=15';
    const { exitCode, stdout, stderr } = await start(user, words);
    expect(stdout, stderr).toMatch(output);
    expect(exitCode, stdout).toBe(code);
    expect(await leftovers(user)).toEqual([]);
  });
});

const TESTER = { ...IDLE, volumes: ['./test:/opt/antithesis/test/v1/main:ro', './state:/state'] };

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
    const db = running(`${delay}; touch /state/ready; ${signal}`, { volumes: ['./state:/state'] });
    const user = new User({
      'compose.yaml': JSON.stringify({ 'x-faultline': extension, services: { db, tester: TESTER } }),
    });
    writeCommand(user, 'serial_driver_use', 'test -e /state/ready || { touch /state/tried; exit 1; }');
    const { exitCode, stdout } = await start(user, 'test compose.yaml -t 3 --recovery 0 --no-report --json');
    expect(stdout.includes('--set waitForSetup=yes'), stdout).toBe(code === 2);
    expect(exitCode, stdout).toBe(code);
  });
});

describe.runIf(CAN_RUN)(title('a suite of a Compose file'), { timeout: RUN_MS_MAX }, () => {
  it('runs on compose, draws faults, and gives each seed fresh files', async () => {
    const tester = {
      ...IDLE,
      // A network fault needs traffic to take effect, and may be over before the engine has started a driver.
      command: ['bash', '-c', 'while sleep 0.05; do echo > /dev/udp/db/1; done'],
      volumes: ['./test:/opt/antithesis/test/v1/main:ro', './data:/data'],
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
