/** A run in which a former leader continues to accept updates beside its successor. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const targetFile = (flaws) => `run: node {dir}/server.mjs {host} {hosts}
count: 3
ports: [8080, 4000]
environment: { FLAWS: 'failover,${flaws}' }
lists: { hosts: { each: '{host}' } }
leader: { log: leading, until: following }
clients:
  set: { check: false, http: { add: 'POST /set/{key}/{value}', read: 'GET /set/{key}' } }
`;
const user = new InProcessUser({
  'server.mjs': readFileSync(new URL('../fixtures/replicas/server.mjs', import.meta.url), 'utf8'),
  'cut.yaml': '- { at: 0.5, fault: partition, on: leader, for: 2 }',
});

/** The times count from the heal, in seconds. */
async function failedRun(flaws) {
  user.write('db.yaml', targetFile(flaws));
  const load = '--workload set -t 3 -r 10 -c 3 --recovery 2 --seed 1 --no-report';
  const { exitCode, stdout, stderr } = await user.run(`test db.yaml --on sim --schedule cut.yaml ${load}`);
  expect(exitCode, stdout + stderr).toBe(1);
  const { faults, evidence } = JSON.parse(user.read('runs/latest/result.json'));
  const ops = user.read('runs/latest/history.jsonl').trim().split('\n').map(JSON.parse);
  const sinceHeal = (ms) => (ms - faults[0].untilMs) / 1000;
  const lastAddS = sinceHeal(ops.findLast(({ f, type }) => f === 'add' && type === 'invoke').time / 1e6);
  return { stdout, stderr, lastAddS, stepDownS: sinceHeal(evidence.leaderships[0].untilMs) };
}

it('gives the system a whole recovery period after the former leader has stepped down', async () => {
  const { stdout, stderr, lastAddS, stepDownS } = await failedRun('resyncs,late-resync');
  expect(stepDownS).toBeGreaterThan(3);
  expect(lastAddS).toBeGreaterThan(stepDownS + 1);
  expect(lastAddS).toBeLessThan(stepDownS + 2);
  expect(stderr).toContain('both still claim to lead, so the final reads wait');
  expect(stdout).toContain('both claimed to lead');
  expect(stdout).not.toContain('had stepped down');
});

it('ends after three periods if the former leader never steps down, and says so in explain', async () => {
  const { stdout, lastAddS } = await failedRun('unreplicated');
  expect(lastAddS).toBeGreaterThan(5);
  expect(lastAddS).toBeLessThan(6);
  expect(stdout).toMatch(/had stepped down.*--recovery 30/);
  const explained = await user.runHere('explain latest', { jobMs: 1000, interruptMs: 1000 });
  expect(explained.stdout).toMatch(/^Warning: the run ended before .* had stepped down/);
});

it('explain repeats the warnings about leaders if it has no write to follow', async () => {
  user.write('db.yaml', targetFile('none').replace('run: node', 'run: node --import {dir}/exit.mjs'));
  user.write('exit.mjs', 'setTimeout(() => process.exit(1), 1000);');
  expect((await user.run('test db.yaml --on sim -t 2 -r 5 --seed 1 --no-report')).exitCode).toBe(1);
  const result = JSON.parse(user.read('runs/latest/result.json'));
  const rivalry = { nodes: ['n1', 'n2'], updateCounts: [2, 1], fromMs: 1, untilMs: 2, isOpen: false };
  result.warnings = ['REFUTED', 'RIVALS'];
  result.warningDetails = [
    { code: 'refuted-leader', subject: '', message: 'REFUTED', data: {} },
    { code: 'rival-leaders', subject: '', message: 'RIVALS', data: rivalry },
  ];
  user.write('runs/latest/result.json', JSON.stringify(result));
  const { stdout, stderr } = await user.runHere('explain latest --budget 20', { jobMs: 1000 });
  expect(stdout, stderr).toMatch(/^Warning: REFUTED/);
  expect(stdout).toMatch(/^In the original .*run, the nodes n1 and n2 both claimed to lead/m);

  const scenario = JSON.parse(user.read('runs/latest/scenario.json'));
  user.write('runs/latest/scenario.json', JSON.stringify({ ...scenario, on: 'local' }));
  const real = await user.runHere('explain latest', { interruptMs: 0 });
  expect(real.stdout, real.stderr).toMatch(/^In the original run on local, the nodes n1 and n2 both/m);
});
