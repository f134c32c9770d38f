/** `check` gives large histories to a child process, so that a full heap is an ordinary rejection. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { nightly } from '../tiers.ts';
import { COMMAND, User } from './user.ts';

const operation = (f, value) =>
  ['invoke', 'ok'].map((type) => `${JSON.stringify({ process: 0, type, f, value })}\n`).join('');
const STALE_READ = operation('write', 1) + operation('write', 2) + operation('read', 1);

function check(files, args) {
  const { dir } = new User();
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(dir, name), text);
  const env = { NODE_OPTIONS: '--max-old-space-size=32' };
  return execa('bash', ['-c', `"${process.execPath}" "${COMMAND}" check ${args}`], {
    cwd: dir,
    env,
    reject: false,
  });
}

it('rejects a history that fills the heap while it is read, and still checks the next one', async () => {
  const large = Array.from({ length: 4000 }, (_, i) => operation('write', `${i}`.padEnd(10_000))).join('');
  const files = { 'large.jsonl': large, 'stale.jsonl': STALE_READ };
  const { exitCode, stdout, stderr } = await check(files, 'large.jsonl stale.jsonl --json --no-report');
  expect(stderr).toMatch(
    /large.jsonl is too large: memory ran out after [\d,]+ lines \(\d+ MB\) had been read/,
  );
  expect(stderr).toMatch(/NODE_OPTIONS=--max-old-space-size=\d+/);
  expect(stderr).not.toMatch(/FATAL|stack trace/);
  expect(JSON.parse(stdout).histories).toMatchObject([{ error: { code: 'too-large' } }, { valid: false }]);
  expect(exitCode).toBe(1);
});

nightly(() => {
  it('rejects a history whose check fills the heap', async () => {
    const greedy = `export default { name: 'greedy', description: 'Fills the heap.',
      create: () => ({ name: 'greedy',
        check() { for (const all = []; ; ) all.push(new Array(1e4).fill(0)); } }) };`;
    const files = { 'h.jsonl': STALE_READ, 'greedy.mjs': greedy };
    const { exitCode, stderr } = await check(files, '- --checker ./greedy.mjs < h.jsonl');
    expect(stderr).toContain(
      'standard input is too large: memory ran out during the check, after all 6 lines',
    );
    expect(exitCode).toBe(254);
  });
});

it("relays the verdict on a history from the shell's process substitution", async () => {
  const { exitCode, stdout, stderr } = await check({ 'h.jsonl': STALE_READ }, '<(cat h.jsonl)');
  expect(stderr).toContain('read as');
  expect(stdout).toMatch(/^INVALID .*\nreport /s);
  expect(exitCode).toBe(1);
});
