/** The worked example of the guide passes, also with real processes, and fails when broken as shown. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { faultline } from '../contract/faultline.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const EXAMPLE = 'test/fixtures/my-target.ts';

describe('the worked example', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'faultline-example-'));
  afterAll(() => rmSync(directory, { recursive: true }));
  const answer = async (words: string) => {
    const { stdout, stderr, exitCode } = await faultline([...words.split(' '), '--no-report', '--json']);
    return { exitCode, stderr, json: JSON.parse(stdout || '{}') as Record<string, unknown> };
  };

  it('survives kills in the simulator', async () => {
    const { exitCode, stderr, json } = await answer(`test ${EXAMPLE} --nemesis kill --seed 1`);
    expect(exitCode, stderr).toBe(0);
    expect((json.counts as { ok: number }).ok).toBeGreaterThan(500);
  });

  it('survives kills of real processes', async () => {
    const words = `test ${EXAMPLE} --nemesis kill --nemesis-interval 1 --op-timeout 1 --on local --time-limit 5 --recovery 4 --seed 1`;
    const { exitCode, stderr, json } = await answer(words);
    expect(exitCode, stderr).toBe(0);
    expect((json.faults as unknown[]).length).toBeGreaterThan(0);
  });

  it('is caught when it replies before saving, as the page shows', async () => {
    const page = readFileSync(path.join(ROOT, 'docs/guides/writing-a-simulated-target.md'), 'utf8');
    const diff = /```diff\n([\s\S]*?)```/.exec(page)![1]!.trimEnd().split('\n');
    const side = (sign: string) => diff.filter((line) => line.startsWith(sign)).map((line) => line.slice(1));
    const [before, after] = [side('-').join('\n'), side('+').join('\n')];
    const code = readFileSync(path.join(ROOT, EXAMPLE), 'utf8');
    expect(code).toContain(before);
    const broken = path.join(directory, 'broken-target.ts');
    writeFileSync(broken, code.replace(before, after));
    const { exitCode, stderr, json } = await answer(`soak ${broken} --nemesis kill`);
    expect(exitCode, stderr).toBe(1);
    expect((json.anomalies as { checker: string }[]).map(({ checker }) => checker)).toContain('linearizable');
  });
});
