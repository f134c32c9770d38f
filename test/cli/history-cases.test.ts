/**
 * Histories as users bring them. Each directory in fixtures/histories has a history and a `case.json` with
 * the command, the exit code and the reason for it.
 */
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';
import { COMMAND } from './user.ts';

interface Case {
  readonly args: readonly string[];
  readonly expectExit: number;
  readonly expect: string;
  readonly expectText?: string;
  readonly maxLineLength?: number;
  readonly stdin?: string;
}

const CASES = path.join(import.meta.dirname, '../fixtures/histories');

describe('check', () => {
  it.each(readdirSync(CASES))('%s', async (name) => {
    const user = new InProcessUser();
    cpSync(path.join(CASES, name), user.dir, { recursive: true });
    const spec = JSON.parse(readFileSync(path.join(user.dir, 'case.json'), 'utf8')) as Case;
    const { exitCode, stdout, stderr } = await (spec.stdin === undefined
      ? user.run(spec.args.join(' '))
      : execa(process.execPath, [COMMAND, ...spec.args], { input: user.read(spec.stdin), reject: false }));
    const output = `${stdout}\n${stderr}`;
    expect(exitCode, `${spec.expect}\n${output}`).toBe(spec.expectExit);
    expect(output).toMatch(new RegExp(spec.expectText ?? ''));
    const longest = Math.max(...output.split('\n').map((line) => line.length));
    expect(longest).toBeLessThanOrEqual(spec.maxLineLength ?? 400);
  });
});
