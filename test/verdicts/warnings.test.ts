/** A warning reaches every place that shows the verdict. */
import { expect, it } from 'vitest';
import { qualifiedVerdict } from '../../src/text/warnings.ts';
import { InProcessUser } from '../cli/in-process.ts';

const LOAD = 'raft -w register --nodes 3 -t 4 -r 10 -c 2 --recovery 3';
const FILES = ['out.xml', 'out.md', 'out.json'];
const WEAK = 'only liveness was checked';
const CHECKER = `export default {
  name: 'weak',
  summary: 'always warns',
  anomalies: {},
  create: () => ({
    name: 'weak',
    check: () => ({ checker: 'weak', valid: true, summary: 'fine', anomalies: [], warnings: ['${WEAK} <img>'] }),
  }),
};`;

/** The console and the result files of a valid command. */
async function outputsOf(user, command) {
  const { exitCode, stdout, stderr } = await user.run(`${command} --results ${FILES}`);
  expect(exitCode, stdout + stderr).toBe(0);
  return [stdout, ...FILES.map((file) => user.read(file))];
}

it.each([
  `test ${LOAD} -s 1 --also-check ./weak.mjs --no-report`,
  `soak ${LOAD} --seeds 2 --nemesis kill --also-check ./weak.mjs`,
  'check history.jsonl --checker ./weak.mjs --no-report',
  'suite suite.yaml --night 1',
])("shows a checker's warning: %s", async (command) => {
  const test = {
    targets: 'raft',
    workloads: 'register',
    nemeses: 'kill',
    seeds: 1,
    nodes: 3,
    rate: 10,
    'time-limit': 4,
  };
  const user = new InProcessUser({
    'weak.mjs': CHECKER,
    'suite.yaml': JSON.stringify({ tests: [{ ...test, 'also-check': './weak.mjs' }] }),
    'history.jsonl': ['invoke', 'ok']
      .map((type) => JSON.stringify({ process: 0, type, f: 'write', value: 1 }))
      .join('\n'),
  });
  const [stdout, xml, markdown, json] = await outputsOf(user, command);
  for (const text of [stdout, markdown]) {
    expect(text).toContain('VALID (liveness only)');
    expect(text.split(WEAK)).toHaveLength(2);
  }
  expect(xml).toContain(`<system-out>warning: ${WEAK} &lt;img&gt;`);
  expect(markdown).not.toContain(' <img>');
  expect(JSON.parse(json).warnings).toContain(`${WEAK} <img>`);
});

it('warns if the system was down for most of the faults of a single run', async () => {
  const down = /he system was down for \d+ \\?% of/;
  const user = new InProcessUser({
    'all.yaml': '- { at: 1, for: 3, fault: kill, on: [n1, n2, n3] }',
    'none.yaml': '- { at: 1, for: 3, fault: clock, on: n1, offset: 1s }',
  });
  const commands = [`test ${LOAD} -s 1 --schedule all.yaml --no-report`, 'check latest --no-report'];
  for (const command of commands)
    for (const text of await outputsOf(user, command)) expect(text).toMatch(down);
  await user.run('report latest');
  expect(/<header class="hero.*?<\/header>/s.exec(user.read('runs/latest/report.html'))[0]).toMatch(down);
  for (const text of await outputsOf(user, `test ${LOAD} -s 1 --schedule none.yaml --no-report`))
    expect(text).not.toMatch(down);
});

it('does not warn that a single node was down while it was killed', async () => {
  const user = new InProcessUser({ 'kill.yaml': '- { at: 1, for: 3, fault: kill, on: n1 }' });
  const load = LOAD.replace('--nodes 3', '--nodes 1');
  const { stdout } = await user.run(`test ${load} -s 1 --schedule kill.yaml --no-report`);
  expect(stdout).toMatch(/\bVALID/);
  expect(stdout).not.toContain('was down for');
});

it('does not qualify the verdict of runs of which one checked more than liveness', () => {
  expect(qualifiedVerdict(true, [{ warnings: [WEAK] }, {}])).toBe('VALID');
});
