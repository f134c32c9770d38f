import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { EXHAUSTIVE } from '../tiers.ts';

const COMMAND = fileURLToPath(new URL('fuzz.mjs', import.meta.url));

function fuzz(words: string) {
  return execa(process.execPath, [COMMAND, ...words.split(' ')], { reject: false });
}

describe('the fuzz command', () => {
  // Each fuzzer also runs in its checker's own tests.
  if (EXHAUSTIVE) {
    it('finds no disagreement between checkers and their reference implementations in 15 seconds', async () => {
      const { exitCode, stdout, stderr } = await fuzz('--minutes 0.25');
      expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
      expect(stdout).toMatch(/^\d+ fuzzers, 0\.25 minutes, \d+ workers, seed \d+$/m);
      expect(stdout).toMatch(/^[1-9]\d+ histories, no disagreement$/m);
    });
  }

  it('runs one fuzzer for a given number of cases', async () => {
    const { exitCode, stdout } = await fuzz('--only linearizable-engine --seed 3 --runs 50');
    expect(exitCode, stdout).toBe(0);
    expect(stdout).toMatch(/^50 histories, no disagreement$/m);
  });
});
