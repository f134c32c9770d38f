/** The worked example of the guide passes in the simulator, and fails when broken as shown. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const read = (file: string) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
const EXAMPLE = read('test/fixtures/my-target.ts');

async function answer(code: string, words: string) {
  const user = new InProcessUser({ 'my-target.ts': code });
  const { stdout, stderr, exitCode } = await user.run(`${words} --no-report --json`);
  return { exitCode, stderr, json: JSON.parse(stdout || '{}') as Record<string, unknown> };
}

describe('the worked example', () => {
  it('survives kills in the simulator', async () => {
    const { exitCode, stderr, json } = await answer(EXAMPLE, 'test ./my-target.ts --nemesis kill --seed 1');
    expect(exitCode, stderr).toBe(0);
    expect((json.counts as { ok: number }).ok).toBeGreaterThan(500);
  });

  it('is caught when it replies before saving, as the page shows', async () => {
    const page = read('docs/guides/writing-a-simulated-target.md');
    const diff = /```diff\n([\s\S]*?)```/.exec(page)![1]!.trimEnd().split('\n');
    const side = (sign: string) => diff.filter((line) => line.startsWith(sign)).map((line) => line.slice(1));
    const [before, after] = [side('-').join('\n'), side('+').join('\n')];
    expect(EXAMPLE).toContain(before);
    const broken = EXAMPLE.replace(before, after);
    const { exitCode, stderr, json } = await answer(broken, 'soak ./my-target.ts --nemesis kill');
    expect(exitCode, stderr).toBe(1);
    expect((json.anomalies as { checker: string }[]).map(({ checker }) => checker)).toContain('linearizable');
  });
});
