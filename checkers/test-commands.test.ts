import { expect, it } from 'vitest';
import { testCommands } from './test-commands.ts';
import { faultOf, historyOf } from './testing/history.ts';

const command = (name: string, more = {}) => ({ service: 's', command: name, ...more });
const run = (name: string, exitCode: number | null, output?: string[]) => ({
  f: 'run',
  value: command(name),
  output: command(name, { exitCode, output }),
  outcome: exitCode === null ? ('info' as const) : ('ok' as const),
});
const first = (exitCode: number | null) => ({
  f: 'setup',
  output: { commands: [], first: command('first_a', { exitCode }) },
});
const finals = (names: string[], skipped: string[] = []) => ({
  f: 'list-final',
  output: { commands: names.map((name) => command(name)), skipped: skipped.map((name) => command(name)) },
});

function check(ops: readonly { f: string }[], logs: string[] = [], { faults = [], logMs = 0 } = {}) {
  const history = historyOf(ops.map((op, i) => ({ ...op, process: i, fromMs: 2 * i, toMs: 2 * i + 1 })));
  const lines = logs.map((text) => ({ node: 's', timeNs: logMs * 1e6, text }));
  return testCommands().check(history, { faults, stepsMax: 0, logs: lines });
}

it('reports a non-zero exit with the output of the command', () => {
  const { valid, anomalies } = check([run('anytime_a', 0), run('anytime_a', 3, ['lost 7'])]);
  expect(valid).toBe(false);
  expect(anomalies).toEqual([
    {
      type: 'command-failed',
      message: 'anytime_a in s exited with code 3',
      ops: [2],
      mayBeError: true,
      steps: ['Its output ended with:\nlost 7'],
    },
  ]);
  expect(check([first(1)]).valid).toBe(false);
});

const KILLED = run('parallel_driver_a', null);

it.each([
  [[finals([])], 'no test command ran'],
  [[first(null)], 'first_a in s did not finish'],
  [[first(0), finals(['eventually_a']), run('eventually_a', 0)], 'no driver or anytime_ command ran'],
  [
    [run('anytime_a', 0), finals(['eventually_a']), run('eventually_a', null)],
    'eventually_a in s did not finish',
  ],
  [
    [run('anytime_a', 0), KILLED, finals([], ['finally_a'])],
    'finally_a in s was skipped because parallel_driver_a',
  ],
  [[first(0), KILLED], 'no command finished and none reported an assertion'],
])('is unknown in case %#: %j', (ops, reason) => {
  expect(check(ops)).toMatchObject({ valid: 'unknown', summary: expect.stringContaining(reason) });
});

it('accepts killed drivers if a final command or an assertion checked something', () => {
  expect(check([KILLED, finals(['eventually_a'], ['finally_a']), run('eventually_a', 0)]).valid).toBe(true);
  const line = (hit: boolean) =>
    JSON.stringify({ antithesis_assert: { message: 'm', assert_type: 'reachability', must_hit: true, hit } });
  expect(check([KILLED], [line(true)]).valid).toBe(true);
  expect(check([KILLED], [line(false)]).valid).toBe('unknown');
});

it('is unknown unless a fault overlaps the drivers', () => {
  const ops = [
    run('singleton_driver_a', 0),
    run('anytime_a', 0),
    run('anytime_a', 0),
    run('eventually_a', 0),
  ];
  const summary = expect.stringContaining('no fault overlapped a driver: singleton_driver_a in s ended');
  expect(check(ops, [], { faults: [faultOf(3, 4)] })).toMatchObject({ valid: 'unknown', summary });
  expect(check(ops, [], { faults: [{ ...faultOf(0, 1), effectCount: 0 }, faultOf(3, 4)] }).valid).toBe(
    'unknown',
  );
  expect(check(ops, [], { faults: [faultOf(0.5, null), faultOf(3, 4)] }).valid).toBe(true);
  // Between two executions of a repeated driver.
  const repeated = [run('serial_driver_a', 0), run('serial_driver_a', 0)];
  expect(check(repeated, [], { faults: [faultOf(1.2, 1.8)] }).valid).toBe(true);
  expect(check([run('singleton_driver_a', 1)], [], { faults: [faultOf(3, 4)] }).valid).toBe(false);
});

const SETUP = '{"antithesis_setup": {"status": "complete"}}';

it('is unknown if the system was set up only after the first command', () => {
  const late = { valid: 'unknown', summary: expect.stringContaining('--set waitForSetup=yes') };
  const failing = [run('parallel_driver_a', 1), run('parallel_driver_a', 0)];
  expect(check(failing, [SETUP], { logMs: 1.5 })).toMatchObject(late);
  expect(check([first(1)], [SETUP], { logMs: 0.5 })).toMatchObject(late);
  expect(check(failing, [SETUP]).valid).toBe(false);
  expect(check([first(0), run('anytime_a', 0)], [SETUP], { logMs: 0.5 }).valid).toBe(true);
});

it('says what the probes of a project without commands cover', () => {
  const setup = { f: 'setup', output: { commands: [], services: ['api', 'db'] } };
  const probe = (service: string, found: string) => ({
    f: 'probe',
    value: { service },
    output: { service, found },
  });
  const ops = [setup, probe('api', 'running'), probe('db', 'healthy')];
  expect(check(ops)).toMatchObject({
    valid: true,
    summary: expect.stringMatching(
      /covers only exits, health checks, ports and assertions.*no health check or .* port in api$/,
    ),
    stats: { probeCounts: { ok: 2, fail: 0, info: 0 } },
    warnings: [expect.stringContaining('only liveness was checked')],
  });
  expect(check([setup, probe('api', 'listening'), probe('db', 'running')]).valid).toBe(true);
  const tcpOnly = { ...ops[1], output: { service: 'api', found: 'listening', tcpOnlyPorts: [4000] } };
  expect(check([...ops, tcpOnly]).warnings).toEqual([
    expect.stringMatching(/^only liveness.*; api:4000 got only a TCP probe.*`app_protocol: http`/),
  ]);
  expect(check([setup, tcpOnly, ...ops.slice(1)]).warnings[0]).not.toContain('TCP');
  const local = { ...ops[1], output: { service: 'api', found: 'running', loopbackPorts: [8080] } };
  for (const found of ['healthy', 'running'])
    expect(check([setup, local, probe('db', found)]).warnings.at(-1)).toMatch(
      /can reach api:8080.*0\.0\.0\.0$/,
    );
  const bare = [setup, probe('api', 'running'), probe('db', 'finished')];
  const assertion = (hit: boolean) =>
    JSON.stringify({
      antithesis_assert: { message: 'a', assert_type: 'always', must_hit: true, hit, condition: hit },
    });
  for (const logs of [[], [assertion(false)]])
    expect(check(bare, logs)).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(/^nothing was tested.*add a test command.*healthcheck/),
    });
  const asserted = check(bare, [assertion(true)]);
  expect([asserted.valid, asserted.warnings]).toEqual([true, undefined]);
  expect(check(ops.slice(0, 2))).toMatchObject({ valid: 'unknown', summary: 'no probe of db succeeded' });
  expect(check([setup, probe('api', 'finished'), probe('db', 'finished')]).valid).toBe('unknown');
  expect(check(ops, [SETUP], { logMs: 3, faults: [faultOf(2, 4)] }).valid).toBe('unknown');
  expect(check(ops, [SETUP], { logMs: 1, faults: [faultOf(2, 4)] }).valid).toBe(true);
});

it.each([
  ['fail only under a fault', [0, 1, 0], 3, true],
  ['fail after recovery', [0, 1, 1], 3, false],
  ['fail before the fault', [1, 1, 1], 3, 'unknown'],
  ['never finish', [0, 1, null], 3, 'unknown'],
  ['end before the heal', [0, 1, 1], 9, 'unknown'],
])('existing tests that %s', (_, exitCodes, untilMs, valid) => {
  const ops = exitCodes.map((exitCode, i) => {
    const value = command('npm test', { phase: i === 2 ? 'final' : 'load' });
    return { ...run('npm test', exitCode), value, output: { ...value, exitCode } };
  });
  expect(check(ops, [], { faults: [{ atMs: 2, untilMs, effectCount: 1 }] }).valid).toBe(valid);
});
