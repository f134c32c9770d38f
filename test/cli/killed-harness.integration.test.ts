/** Commands on the run that a killed harness has left behind. */
import { appendFileSync, existsSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';

describe('a run whose harness was killed', () => {
  const user = new InProcessUser();
  let name = '';

  beforeAll(async () => {
    const running = user.start('test raft --nemesis kill -t 2000 -s 1');
    // The runs directory is created shortly before this run's directory.
    while (!existsSync(path.join(user.dir, 'runs')) || user.runs().length === 0) await sleep(20);
    [name = ''] = user.runs();
    const history = path.join(user.dir, 'runs', name, 'history.jsonl');
    while (!existsSync(history) || user.read('runs', name, 'history.jsonl').length < 10_000) await sleep(20);
    running.kill('SIGKILL');
    await running;
    appendFileSync(history, '{"type":"invoke","proc');
  });

  it('is checked up to its last complete line', async () => {
    const { exitCode, stdout, stderr } = await user.run('check latest');
    expect(stderr).toMatch(/did not finish; read [\d,]+ lines .* truncated last line/);
    expect(stdout).toMatch(/^UNKNOWN/);
    expect(stdout).toMatch(/✓ linearizable/);
    expect(exitCode).toBe(2);
  });

  it('has a report', async () => {
    const { exitCode, stdout } = await user.run(`report ${name} --out half.html`);
    expect(stdout).toMatch(/^report +half\.html$/);
    expect(user.read('half.html')).toMatch(/^<!doctype html>/i);
    expect(exitCode).toBe(0);
  });

  it('is replayed as far as it got, without a comparison', async () => {
    const answer = await user.runJson(`replay runs/${name}`);
    expect(answer).toMatchObject({ seed: 1, comparison: { sameTrace: null } });
  });

  it('is listed as unfinished, and heal has nothing to do', async () => {
    expect((await user.run('list runs')).stdout).toMatch(/unfinished/);
    expect(await user.run('heal latest')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/nothing to heal/),
    });
  });
});
