/** What the check learns about resources reaches every command that runs or repeats a scenario. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { InProcessUser } from '../cli/in-process.ts';

const EXAMPLE = new URL('../../examples/notes/', import.meta.url);
const START = 'run: node {dir}/server.mjs {host} {port} lost-update\nports: [8080]\n';
/** Learning the pages of a list would take most of the time. */
const TARGET = `${START}resources:\n  /notes: { example: { title: a, text: b }, list: false }\n`;
const OPTIONS = '--on sim -t 0.1 --rate 400 --concurrency 8';
const TEST = `test target.yaml ${OPTIONS} --seed 1 --no-report`;
const HEADING = '# Learned by trying requests';

function notesUser(): InProcessUser {
  const modules = readdirSync(EXAMPLE).filter((name) => name.endsWith('.mjs'));
  const files = Object.fromEntries(modules.map((name) => [name, readFileSync(new URL(name, EXAMPLE))]));
  return new InProcessUser({ ...files, 'target.yaml': TARGET });
}

const latestResult = (user: InProcessUser) => JSON.parse(user.read('runs/latest/result.json'));

it('a failure takes at most 25 lines, and the report and --verbose have the rest', async () => {
  const user = notesUser();
  const { exitCode, stdout, stderr } = await user.run(`test target.yaml ${OPTIONS} --seed 1`);
  expect(exitCode, stderr).toBe(1);
  expect(stdout).toMatch(
    /^INVALID .*\n {2}✗ resources: .*\n +lost-update: .*\n.*\n +expected .*\n +observed .*\n +1\. /,
  );
  expect(stdout).toMatch(/\nnext +npx --no-install faultline explain latest\n/);
  // Progress lines depend on the speed of the machine.
  const notes = stderr.split('\n').filter((line) => !line.startsWith('sim '));
  expect(notes.length + stdout.trimEnd().split('\n').length).toBeLessThanOrEqual(25);
  expect(user.read('runs/latest/report.html')).toContain('request: POST /notes');
  expect((await user.run('replay latest --verbose')).stdout).toMatch(
    /PATCH \/notes.*✓ stats.*\noperations /s,
  );
});

describe('learned resources', () => {
  it('are learned once for a soak, and its stored failure repeats with them', async () => {
    const user = notesUser();
    const soak = await user.run(
      `soak target.yaml ${OPTIONS} --nemesis none --first-seed 1 --seeds 20 --verbose`,
    );
    expect(soak.exitCode, soak.stderr).toBe(1);
    expect(soak.stderr.split(HEADING)).toHaveLength(2);
    const yaml = user.read('runs/latest/resources.yaml');
    expect(soak.stderr).toContain(yaml.trimEnd());
    expect(JSON.parse(user.read('runs/latest/scenario.json')).resources).toEqual(parse(yaml).resources);
    expect(user.read('runs/latest/report.html')).toContain('PATCH /notes/');
    for (const subject of ['runs/latest', 'runs/latest/history.jsonl --checker resources --no-report'])
      expect((await user.run(`check ${subject}`)).stdout).toMatch(/op \d+: PATCH \/notes\/\d+ .*\n +→ 200 /);

    const explained = await user.runHere('explain latest', { jobMs: 1000, interruptMs: 8000 });
    expect(explained.stdout).toMatch(/`accept: \[last-writer-wins\]`.*Shrunk to/s);

    const { traceHash, reproduce } = latestResult(user);
    const again = `${reproduce.split('faultline ')[1]} --no-report`;
    expect(await user.runJson(again)).toMatchObject({ valid: false, traceHash });
    user.write('target.yaml', `${START}${yaml}`);
    expect(await user.runJson(again)).toMatchObject({ valid: false, traceHash });
    // Without the check, the client reads an id before its first write to it, so the trace differs.
    user.write('target.yaml', `${START}${yaml}check: false\n`);
    expect(await user.runJson(again)).toMatchObject({ valid: false });
    user.write('target.yaml', `${TARGET}accept: last-writer-wins\n`);
    expect(await user.runJson(again)).toMatchObject({ valid: true });
  });

  it('are learned again if a stored request goes beyond the target', async () => {
    const user = notesUser();
    await user.run('test target.yaml --on sim -t 1 --rate 20 --seed 1 --no-report');
    const { traceHash } = latestResult(user);
    expect((await user.run('replay runs/latest')).stderr).not.toContain('learned again');
    const file = 'runs/latest/scenario.json';
    user.write(file, user.read(file).replace('POST /notes', 'POST /users'));
    const { stdout, stderr } = await user.run('replay runs/latest');
    expect(stderr).toContain('learned again, because the target does not allow the stored "create"');
    expect(stdout).toContain(traceHash);
  });

  it.each([
    ['at its start', 'end();'],
    ['during the check', "(await import('node:http')).createServer(end).listen(8080);"],
  ])('leave a run with the logs of a server that exits %s', async (_, code) => {
    const user = notesUser();
    user.write('server.mjs', `const end = () => { console.log('no database'); process.exit(3); };\n${code}`);
    const { exitCode, stderr } = await user.run(TEST);
    expect(exitCode, stderr).toBe(2);
    expect(user.read('runs/latest/logs/n1.log')).toContain('no database');
  });
});

it.each([
  ['the check', 'checking the client: trying requests', []],
  ['the check of a resource', 'checking the client: /notes (1 of 1)', []],
  ['the start of the nodes', 'loading', ['loading']],
])('an interrupt during %s starts nothing more', async (_, moment, expected) => {
  const user = notesUser();
  const slow =
    "console.log('loading'); setTimeout(() => { console.log('loaded'); import('./server.mjs'); }, 500);";
  user.write('slow.mjs', slow);
  user.write('target.yaml', TARGET.replace('server.mjs', 'slow.mjs'));
  const catalog = new Catalog();
  const scenario = await resolveScenario({ target: `${user.dir}/target.yaml`, on: 'sim', seed: 1 }, catalog);
  const interrupt = new AbortController();
  const lines: string[] = [];
  const onPhase = (text: string): void => void (text === moment && interrupt.abort());
  const log = ({ text }): void => {
    lines.push(text);
    onPhase(text);
  };
  const outcome = await run({ scenario, catalog, signal: interrupt.signal, onPhase, recorder: { log } });
  expect(outcome).toMatchObject({ valid: 'unknown', evidence: { interrupted: true } });
  expect(lines).toEqual(expected);
});
