/** `faultline test`: the verdict, the exit code, the stored run, and the commands that use it. */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { FORGETFUL, UNREPEATABLE } from './modules.ts';

const FIELDS = [
  'version command valid reasons run report traceHash replayed seed counts faults anomalies checkers',
  'durationMs wallMs scenario reproduce tests',
].flatMap((line) => line.split(' '));

describe.concurrent('a run under faults', () => {
  it('prints one JSON object, and repeats the run for the same seed', async () => {
    const user = new InProcessUser();
    const words = 'test raft --nemesis kill -t 3 -r 50 --recovery 1 --nemesis-interval 0.5 -s 11 --no-report';
    const [first, second] = [await user.runJson(words), await user.runJson(words)];
    expect(Object.keys(first)).toEqual(expect.arrayContaining(FIELDS));
    expect(first).toMatchObject({
      version: 1,
      command: 'test',
      valid: true,
      seed: 11,
      report: null,
      exitCode: 0,
    });
    expect(first.faults).toContainEqual(
      expect.objectContaining({
        nemesis: 'kill',
        f: 'kill',
        nodes: expect.any(Array),
        evidence: expect.any(Object),
      }),
    );
    expect(first.traceHash).toMatch(/^[0-9a-f]{16}$/);
    expect(second.traceHash).toBe(first.traceHash);
    expect(second.run).not.toBe(first.run);
  });

  it('picks and prints a seed if none is given', async () => {
    const { stdout, stderr } = await new InProcessUser().run('test raft -t 1 -r 20 --no-report');
    const seed = /seed (\d+)$/m.exec(stderr)?.[1];
    expect(stdout).toContain(`, seed ${seed}\n`);
    expect(stdout).toContain(`--seed ${seed}`);
  });

  it('reads options from a file, and the command line takes precedence', async () => {
    const user = new InProcessUser({
      'ci.yaml':
        'target: raft\nnodes: 3\nseed: 5\ntime-limit: 1\nnemesis: [kill, partition]\nno-report: true\n',
    });
    const { scenario } = await user.runJson('test --config ci.yaml --seed 6 --nemesis none --rate 50');
    expect(scenario).toMatchObject({ nodes: 3, seed: 6, timeLimitS: 1, nemeses: [], rate: 50 });
  });

  it('is verified on request', async () => {
    const { exitCode, stdout } = await new InProcessUser().run(
      'test raft -t 2 -r 50 -s 1 --verify --no-report',
    );
    expect(stdout).toMatch(/\nreplayed +same trace hash [0-9a-f]{16}\n/);
    expect(exitCode).toBe(0);
  });
});

describe.concurrent('a faulty system', () => {
  it('is invalid: exit code 1, a witness, and a replay that reproduces it', async () => {
    const user = new InProcessUser({ 'forgetful.ts': FORGETFUL });
    const { exitCode, stdout } = await user.run('test ./forgetful.ts -t 2 -s 1');
    expect(stdout).toMatch(/^INVALID {2}\.\/forgetful\.ts register on sim, seed 1\n/);
    expect(stdout).toMatch(/✗ linearizable: .*\n +nonlinearizable: key .*\n +the result of process \d/);
    expect(stdout).toMatch(/\n +expected {2}\d.*\n +observed {2}null\n +1\. process \d/);
    expect(stdout).toMatch(/\nreplayed +same trace hash [0-9a-f]{16}\n/);
    expect(exitCode).toBe(1);
    const run = /\nreport +(runs\/\S+)\/report\.html$/.exec(stdout)?.[1];
    const again = await user.run(`replay ${run}`);
    expect(again.stdout).toMatch(
      /\nreplay +same trace hash [0-9a-f]{16}\nreproduce .*\n\nnext .*\nreport .*$/,
    );
    expect(again.exitCode).toBe(1);
  });

  it('ends a series at the first run that is not valid', async () => {
    const user = new InProcessUser({ 'forgetful.ts': FORGETFUL });
    const answer = await user.runJson('test ./forgetful.ts -t 1 -s 3 --test-count 3 --no-report');
    expect(answer).toMatchObject({ valid: false, seed: 3, exitCode: 1 });
    expect(answer.tests).toHaveLength(1);
    expect(user.runs()).toHaveLength(1);
  });

  it('is unknown if it is nondeterministic, and the first difference is named', async () => {
    const user = new InProcessUser({ 'unrepeatable.ts': UNREPEATABLE });
    const { exitCode, stdout } = await user.run('test ./unrepeatable.ts -t 1 -s 1 --verify --no-report');
    expect(stdout).toMatch(/^UNKNOWN/);
    expect(stdout).toMatch(
      /\? the run does not replay: .*the reason is not known; event \d+ differs: first .*; then /,
    );
    expect(exitCode).toBe(2);
  });
});

describe.concurrent('a series of valid runs', () => {
  it('increments the seed', async () => {
    const user = new InProcessUser();
    const { tests } = await user.runJson('test raft -t 1 -r 50 -s 40 --test-count 3 --no-report');
    expect(tests).toMatchObject([
      { seed: 40, valid: true },
      { seed: 41, valid: true },
      { seed: 42, valid: true },
    ]);
    expect(user.runs()).toHaveLength(3);
  });
});
