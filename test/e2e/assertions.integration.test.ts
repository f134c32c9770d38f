/** Assertions in a process that faultline did not start. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { parseAssertionLine } from '../../src/index.ts';

it('writes the first pass and the first failure of a standalone process to its file', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-assertions-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const program = `
    import { always } from '${new URL('../../dist/src/index.js', import.meta.url)}';
    const cycle = {};
    cycle.self = cycle;
    for (const i of [1n, 2n, 3n, 4n]) always(i < 3n, 'small', i < 3n ? { i } : cycle);`;
  const env = { ANTITHESIS_OUTPUT_DIR: directory };
  await execa(process.execPath, ['--input-type=module', '-e', program], { env });
  const lines = readFileSync(join(directory, 'sdk.jsonl'), 'utf8').trim().split('\n');
  expect(lines.map(parseAssertionLine)).toMatchObject([
    { kind: 'always', message: 'small', condition: true, details: { i: '1' } },
    { condition: false, details: expect.stringContaining('not serializable') },
  ]);
});
