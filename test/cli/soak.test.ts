/** `faultline soak`: what it samples per seed, and what it does after a failure. */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { FORGETFUL } from './modules.ts';

describe.concurrent('soak', () => {
  it('samples a workload per seed with --workload all', async () => {
    const { seeds } = await new InProcessUser().runJson(
      'soak raft --workload all --seeds 4 -t 1 -r 20 --nemesis none --jobs 2',
    );
    const commands = (seeds as { reproduce: string }[]).map(({ reproduce }) => reproduce);
    expect(new Set(commands.map((each) => /--workload (\S+)/.exec(each)?.[1])).size).toBeGreaterThan(1);
  });

  it('stops at the first invalid seed, stores it, and prints how to reproduce it', async () => {
    const user = new InProcessUser({ 'forgetful.ts': FORGETFUL });
    const { exitCode, stdout } = await user.run(
      'soak ./forgetful.ts --seeds 50 -t 1 --nemesis none --jobs 2',
    );
    expect(stdout).toMatch(/^INVALID {2}\.\/forgetful\.ts register on sim, seed 0\n/);
    expect(stdout).toMatch(/nonlinearizable: key .*\n.*\n +expected .*\n +observed .*\n +1\. /);
    expect(stdout).toMatch(/\nreplayed +same trace hash/);
    expect(stdout).toMatch(/\nINVALID {2}soak of \.\/forgetful\.ts register: 1 seed of 50, 1 invalid\n/);
    expect(exitCode).toBe(1);
    const run = /\nreport +(runs\/\S+)\/report\.html$/.exec(stdout)?.[1];
    expect(await user.run(`replay ${run}`)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/same trace hash/),
    });
  });
});
