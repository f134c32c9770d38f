/** A run carries out every line of its schedule, or says which line it did not. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const LOAD = 'raft -w register --nodes 3 -t 8 -r 10 -c 2 --recovery 3 --schedule faults.yaml';

async function runWith(...lines) {
  const user = new InProcessUser({ 'faults.yaml': lines.map((line) => `- { ${line} }`).join('\n') });
  const result = await user.runJson(`test ${LOAD} -s 1 --no-report`);
  return { ...result, user, warnings: result.warnings.filter((text) => text.includes('faults.yaml')) };
}

it('continues after a fault that is due while no node is up, and names its line', async () => {
  const { user, faults, warnings } = await runWith(
    'at: 6, for: 1, fault: power, on: n2',
    'at: 2, for: 1, fault: kill, on: all',
    'at: 2.5, for: 1, fault: cut-power, on: n1',
  );
  expect(faults.map(({ scheduleIndex, effectCount }) => [scheduleIndex, effectCount])).toEqual([
    [1, 3],
    [2, 0],
    [0, 1],
  ]);
  expect(warnings).toEqual([
    'in faults.yaml, line 3: the cut-power fault found no running process to stop on n1',
  ]);
  expect((await user.runJson('check latest --no-report')).warnings).toContain(warnings[0]);
  expect((await user.run(`soak ${LOAD} --seeds 1`)).stdout).toContain(warnings[0]);
});

it.each([
  ['power', ['n1', 'n2', 'n3']],
  ['kill', ['n1', 'n2', 'n3']],
  ['clock', ['n1', 'n2', 'n3']],
  ['pause', ['n2', 'n3']],
])('while n1 is paused, %s on all nodes hits %j', async (fault, nodes) => {
  const { faults } = await runWith(
    'at: 2, for: 3, fault: pause, on: n1',
    `at: 3, for: 1, fault: ${fault}, on: all`,
  );
  expect(faults[1].nodes.toSorted()).toEqual(nodes);
});

const MISSED = /line 2: .* found no running process to stop on n1$/;

it.each([
  ['kill', 'kill', [/line 1: .* lasted 2.0 s instead of 4.0 s on n1, .* "start" of line 2/, MISSED]],
  ['kill', 'power', [/line 1: .* lasted 2.0 s .* "restore-power" of line 2/, MISSED]],
  ['kill', 'pause', [MISSED]],
  ['pause', 'kill', [/line 1: .* lasted 1.0 s .* "kill" of line 2/]],
])('says what happens on a node where %s and %s overlap', async (long, short, expected) => {
  const { warnings } = await runWith(
    `at: 2, for: 4, fault: ${long}, on: [n1, n3]`,
    `at: 3, for: 1, fault: ${short}, on: [n1, n2]`,
  );
  expect(warnings).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
});

it.each(['kill', 'partition'])(
  'heals a %s before the next one, which is due at the same time',
  async (fault) => {
    const { faults, warnings } = await runWith(
      `at: 2, for: 1, fault: ${fault}, on: n1`,
      `at: 3, for: 3, fault: ${fault}, on: n1`,
    );
    expect(faults.map(({ atMs, untilMs }) => Math.round(untilMs - atMs))).toEqual([1000, 3000]);
    expect(warnings).toEqual([]);
  },
);

it('does not warn about the brief steps of a rolling restart', async () => {
  const { valid, faults, warnings } = await runWith('at: 2, for: 6, fault: restart, on: rolling');
  expect([valid, faults.map(({ scheduleIndex }) => scheduleIndex), warnings]).toEqual([true, [0, 0, 0], []]);
});

it('resumes a node before the step of a rolling restart that is due at the same time', async () => {
  const { faults, warnings } = await runWith(
    'at: 2, for: 6, fault: restart, on: rolling',
    'at: 3, for: 1, fault: pause, on: n2',
  );
  expect([faults.map(({ effectCount }) => effectCount), warnings]).toEqual([[1, 1, 1, 1], []]);
});

it('gives the system a whole recovery period after a late heal', async () => {
  // The fault is late because it waits for the first success, which needs an election.
  const user = new InProcessUser({ 'faults.yaml': '- { at: 0, for: 1, fault: pause, on: n1 }' });
  const { faults } = await user.runJson(`test ${LOAD} -t 1 -r 100 -s 1 --no-report`);
  const lastOp = JSON.parse(user.read('runs/latest/history.jsonl').trim().split('\n').at(-1));
  expect(faults[0].untilMs).toBeGreaterThan(1100);
  expect(lastOp.time / 1e6 - faults[0].untilMs).toBeGreaterThan(2950);
});
