import { expect, it } from 'vitest';
import { testCommands } from './test-commands.ts';
import { historyOf } from './testing/history.ts';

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

function check(ops: readonly { f: string }[], logs: string[] = []) {
  const history = historyOf(ops.map((op, i) => ({ ...op, process: i, fromMs: 2 * i, toMs: 2 * i + 1 })));
  const lines = logs.map((text) => ({ node: 's', timeNs: 0, text }));
  return testCommands().check(history, { faults: [], stepsMax: 0, logs: lines });
}

it('reports a non-zero exit with the output of the command', () => {
  const { valid, anomalies } = check([run('anytime_a', 0), run('anytime_a', 3, ['lost 7'])]);
  expect(valid).toBe(false);
  expect(anomalies).toEqual([
    {
      type: 'command-failed',
      message: 'anytime_a in s exited with code 3',
      ops: [2],
      steps: ['It printed: lost 7'],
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
