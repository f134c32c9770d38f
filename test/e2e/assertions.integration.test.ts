/** Assertions in a process that faultline did not start, and in one whose simulated program has hung. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parseAssertionLine } from '../../src/index.ts';
import { register } from '../cli/faulty-register.ts';
import { User } from '../cli/user.ts';
import { fixture, test } from './assertions.ts';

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

it("records the assertions of a server's client after the watchdog has ended an earlier run", async () => {
  const block = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);';
  const user = new User({ 'blocked.mjs': register(block).replace("writeFileSync('started', '');", '') });
  vi.stubEnv('FAULTLINE_HANG_TIMEOUT', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { reasons } = await test({ target: join(user.dir, 'blocked.mjs') });
  expect(reasons[0]).toContain('a handler of n1 did not return');

  const target = fixture('asserting/server.ts');
  const ops = [{ thread: 0, timeNs: 0, f: 'generate' }];
  const { statuses } = await test({ target, opTimeoutS: 60 }, { version: 1, ops });
  expect(statuses).toMatchObject({ 'in the client': 'passed' });
});
