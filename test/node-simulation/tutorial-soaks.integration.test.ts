/** The server of docs/guides/writing-a-client.md, and the commands that take its simulated runs. */

import { describe, expect, it } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';
import { EXHAUSTIVE, nightly, scaled } from '../tiers.ts';
import { withoutBaseline } from './without-baseline.ts';

const userWith = (server: string, files = {}) =>
  new InProcessUser({ 'server.mjs': server, 'my-server.ts': tutorial.target(), ...files });
const SOAK = 'soak ./my-server.ts --on sim --jobs 1 --no-report';
/** The recovery period outlasts the longest stall of a disk. */
const SHORT = `--time-limit 3 --recovery 5 --nemesis-interval 0.5 --rate ${scaled(12, 25)}`;

describe('the tutorial in the simulator', () => {
  async function userWithFailure(variant: 'inMemory' | 'unsynced', nemesis: string): Promise<InProcessUser> {
    const user = userWith(tutorial[variant]());
    const soaked = await user.run(`${SOAK} ${SHORT} --nemesis ${nemesis} --seeds 3`);
    expect(soaked.exitCode, soaked.stderr).toBe(1);
    const { traceHash } = JSON.parse(user.read('runs/latest/result.json'));
    const reproduce = /^reproduce +npx --no-install faultline (.*)$/m.exec(soaked.stdout)![1]!;
    expect(await user.runJson(`${reproduce} --no-report`)).toMatchObject({ traceHash });
    return user;
  }

  async function expectToShrink(user: InProcessUser): Promise<void> {
    withoutBaseline();
    const shrunk = await user.run('shrink latest --jobs 1 --no-report');
    const [, faults, operations] = /Shrunk to (\d+) faults?, (\d+) operations?/.exec(shrunk.stdout) ?? [];
    expect(Number(faults), shrunk.stdout + shrunk.stderr).toBeLessThanOrEqual(2);
    expect(Number(operations)).toBeLessThanOrEqual(5);
  }

  it('the in-memory server fails under kills, replays, and shrinks', async () => {
    await expectToShrink(await userWithFailure('inMemory', 'kill'));
  });

  it('the unsynced server fails under power failures, and replays', async () => {
    const user = await userWithFailure('unsynced', 'power');
    if (EXHAUSTIVE) await expectToShrink(user);
  });

  nightly(() => {
    it('a server that syncs a new file but not its directory needs the strict disk model', async () => {
      const server = tutorial.inMemory().replace(
        'const registers = new Map();',
        `import fs from 'node:fs';
      const lines = fs.existsSync('log') ? fs.readFileSync('log', 'utf8').split('\\n').slice(0, -1) : [];
      const registers = new Map(lines.map((line) => JSON.parse(line)));
      registers.set = (key, value) => {
        fs.appendFileSync('log', JSON.stringify([key, value]) + '\\n', { flush: true });
        Map.prototype.set.call(registers, key, value);
      };`,
      );
      const user = userWith(server);
      expect((await user.run(`${SOAK} ${SHORT} --nemesis power --seeds 20`)).exitCode).toBe(1);
      withoutBaseline();
      const { stdout } = await user.run('shrink latest --jobs 1 --no-report');
      expect(stdout).toMatch(/needs? the strict disk model.* 0\/20 reruns fail/);
    });
  });

  it('the unsynced server survives kills', async () => {
    const { exitCode, stdout } = await userWith(tutorial.unsynced()).run(
      `${SOAK} ${SHORT} --nemesis kill --seeds ${scaled(1, 2)}`,
    );
    expect(exitCode, stdout).toBe(0);
  });

  it('the synced server survives power failures', async () => {
    const faults = `--nemesis kill,power,crash-point,pause,disk-slow --seeds ${scaled(1, 20)}`;
    const { exitCode, stdout } = await userWith(tutorial.synced()).run(`${SOAK} ${SHORT} ${faults}`);
    expect(exitCode, stdout).toBe(0);
  });

  it('runs in a suite', async () => {
    const suite =
      'tests:\n  - { targets: ./my-server.ts, on: sim, nemeses: pause, seeds: 1, time-limit: 3, rate: 20 }\n';
    const { exitCode, stdout, stderr } = await userWith(tutorial.inMemory(), { 'suite.yaml': suite }).run(
      'suite suite.yaml --jobs 1 --night one',
    );
    expect(exitCode, stdout + stderr).toBe(0);
  });

  it('still runs as real processes by default', async () => {
    const { dir } = userWith(tutorial.inMemory());
    expect(await resolveScenario({ target: `${dir}/my-server.ts` })).toMatchObject({ on: 'local' });
  });
});
