/** A soak does not spend its budget on a system that never starts. */
import { expect, it } from 'vitest';
import { neverStarts } from '../../src/engine/verdict.ts';
import { InProcessUser } from '../cli/in-process.ts';

const FILES = {
  'broken.mjs': "#!/usr/bin/env node\nthrow new Error('DATABASE_URL is not set');",
  'target.mjs': `import { fileURLToPath } from 'node:url';
    export default {
      name: 'broken', summary: 'it never starts', nodeCount: 1, ports: [7000],
      command: () => ({ run: ['node', fileURLToPath(new URL('./broken.mjs', import.meta.url))] }),
      clients: { counter: () => ({ invoke: async () => ({ type: 'fail', error: 'unavailable' }) }) },
    };`,
};

it.each([
  ['./target.mjs --budget 1h', 'DATABASE_URL'],
  ['maelstrom:./broken.mjs -w echo --seeds 100 -k', 'node n0 exited with code 1'],
])('soak %s stops after five failed starts, with their reason', async (words, reason) => {
  const { exitCode, stdout } = await new InProcessUser(FILES).run(`soak ${words} --on sim -j 1`);
  expect(exitCode).toBe(2);
  expect(stdout).toMatch(/: 5 seeds( of 100)?, 5 unknown/);
  expect(stdout).toContain(reason);
  expect(stdout).toContain('the soak stopped early');
});

it('a soak continues if the system has started once', () => {
  const failed = { valid: 'unknown', counts: { ok: 0 }, faultCount: 0, scenario: { nemeses: [] } };
  const others = Array(9).fill(failed);
  expect(neverStarts(others)).toBe(true);
  for (const started of [{ counts: { ok: 1 } }, { faultCount: 1 }])
    expect(neverStarts([{ ...failed, ...started }, ...others])).toBe(false);
});
