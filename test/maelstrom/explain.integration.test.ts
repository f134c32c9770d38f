/** What follows a simulated failure of a Maelstrom node: soak, suite, shrink and explain. */
import { cpSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import type { User } from '../cli/user.ts';
import { nightly } from '../tiers.ts';
import { EXAMPLES } from './examples.ts';

function userWithExamples(files: Readonly<Record<string, string>> = {}): User {
  const user = new InProcessUser(files);
  cpSync(`${EXAMPLES}/js`, user.dir, { recursive: true });
  return user;
}

describe('a Maelstrom node as a target', { timeout: 300_000 }, () => {
  nightly(() => {
    it('is soaked, and its failure explained with a partition, one broadcast and a final read', async () => {
      const user = userWithExamples();
      const soak = await user.run(
        'soak maelstrom:faulty/broadcast.mjs -w broadcast --nodes 3 --set topology=line ' +
          '--nemesis partition -t 2 -r 10 --seeds 10 -j 1 --no-report',
      );
      expect(soak.exitCode, soak.stdout).toBe(1);
      const explained = await user.run('explain latest --budget 120 -j 1');
      expect(explained.exitCode, explained.stderr).toBe(1);
      const { ops } = JSON.parse(user.read('runs/latest/shrunk.json')).plan as {
        ops: { f: string; timeNs: number }[];
      };
      expect(ops.map(({ f }) => f).sort()).toEqual([
        'broadcast',
        'read',
        'start-partition',
        'stop-partition',
      ]);
      // Without the quiet period, a correct node would fail too.
      expect(ops[3]!.timeNs - ops[2]!.timeNs).toBeGreaterThanOrEqual(10e9);
      const { story, steps } = JSON.parse(user.read('runs/latest/explanation.json'));
      expect(steps.steps).toContainEqual(
        expect.objectContaining({ isWitness: true, notes: [expect.stringMatching(/^dropped/)] }),
      );
      expect(story.rows).toContainEqual(
        expect.objectContaining({ kind: 'message', text: 'broadcast message 1', isStopped: true }),
      );
    });
  });

  it('runs in a suite', async () => {
    const cell =
      '{ targets: "maelstrom:./counter.mjs", workloads: [g-counter, pn-counter], ' +
      'nodes: 2, rate: 10, time-limit: 1, seeds: 1 }';
    const { exitCode, stdout } = await userWithExamples({ 'suite.yaml': `tests: [${cell}]` }).run(
      'suite suite.yaml -j 1 --night one',
    );
    expect(stdout).toContain('2 test cases (2 valid)');
    expect(exitCode).toBe(0);
  });
});
