/** Every code in the table of warnings reaches every output of every command that runs seeds. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { soak } from '../../src/api/testing.ts';
import { WARNINGS } from '../../src/core/warnings/table.ts';
import { InProcessUser } from '../cli/in-process.ts';

// A summary makes these from the data of all seeds, and not from the warnings of their checkers.
const OF_RECOVERY = ['slow-recovery', 'untested-bound', 'untested-failover'];
const CODES = Object.keys(WARNINGS).filter((code) => !OF_RECOVERY.includes(code));
/** Each code occurs twice, with subjects that differ only in a digit. No message says what it is about. */
const SAMPLES = CODES.flatMap((code, i) =>
  ['1', '2'].map((subject) => ({ code, subject, data: { i }, message: `Zq${i}x${subject}z` })),
);
const FIELDS = { warnings: SAMPLES.map(({ message }) => message), warningDetails: SAMPLES };
const RESULT = { checker: 'warns', valid: true, summary: 'fine', anomalies: [], ...FIELDS };
const CHECKER = `export default {
  name: 'warns',
  summary: 'gives every warning',
  anomalies: {},
  create: () => ({ name: 'warns', check: () => (${JSON.stringify(RESULT)}) }),
};`;
const LOAD =
  'raft -w register --nodes 3 -t 4 -r 10 -c 2 --recovery 3 --nemesis kill --also-check ./warns.mjs';
const TEST = { targets: 'raft', workloads: 'register', nemeses: 'kill', seeds: 1, nodes: 3, rate: 10 };
const FILES = ['out.xml', 'out.md', 'out.json'];

const newUser = () =>
  new InProcessUser({
    'warns.mjs': CHECKER,
    'suite.yaml': JSON.stringify({ tests: [{ ...TEST, 'time-limit': 4, 'also-check': './warns.mjs' }] }),
  });
const missingIn = (text) => SAMPLES.filter(({ message }) => !text.includes(message)).map(({ code }) => code);

async function expectEveryWarning(user, command) {
  const { exitCode, stdout, stderr } = await user.run(`${command} --results ${FILES}`);
  expect(exitCode, stdout + stderr).toBe(0);
  expect(missingIn(stdout), 'console').toEqual([]);
  for (const file of FILES) expect(missingIn(user.read(file)), file).toEqual([]);
  const json = JSON.parse(user.read('out.json'));
  expect(json.warningDetails).toEqual(expect.arrayContaining(SAMPLES));
  return json;
}

it('test, replay and check, with the report', async () => {
  const user = newUser();
  await expectEveryWarning(user, `test ${LOAD} -s 1`);
  expect(missingIn(user.read('runs/latest/report.html'))).toEqual([]);
  await expectEveryWarning(user, 'replay latest');
  await expectEveryWarning(user, 'check latest --no-report');
});

it('soak', async () => {
  await expectEveryWarning(newUser(), `soak ${LOAD} --seeds 2`);
});

it('suite, with its page', async () => {
  const user = newUser();
  const { page } = await expectEveryWarning(user, 'suite suite.yaml --night 1');
  expect(missingIn(readFileSync(page, 'utf8'))).toEqual([]);
});

it('the library', async () => {
  const extraCheckers = [path.join(newUser().dir, 'warns.mjs')];
  const outcome = await soak({ target: 'raft', nodes: 3, rate: 10, timeLimitS: 4, seeds: 1, extraCheckers });
  expect(outcome.warningDetails).toEqual(expect.arrayContaining(SAMPLES));
  expect(missingIn(outcome.text)).toEqual([]);
});
