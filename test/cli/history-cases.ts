/**
 * Histories as users bring them. Each directory in fixtures/histories has a history and a `case.json` with
 * the command, the exit code and the reason for it.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import type { CliResult } from './user.ts';

export interface Case {
  readonly name: string;
  readonly dir: string;
  readonly args: readonly string[];
  readonly expectExit: number;
  readonly expect: string;
  readonly expectText?: string;
  readonly maxLineLength?: number;
  /** The file to pipe into the command. */
  readonly stdin?: string;
}

const ROOT = path.join(import.meta.dirname, '../fixtures/histories');

export const CASES: readonly Case[] = readdirSync(ROOT).map((name) => {
  const dir = path.join(ROOT, name);
  return { ...JSON.parse(readFileSync(path.join(dir, 'case.json'), 'utf8')), name, dir };
});

export function expectOutcome(spec: Case, { exitCode, stdout, stderr }: CliResult): void {
  const output = `${stdout}\n${stderr}`;
  expect(exitCode, `${spec.expect}\n${output}`).toBe(spec.expectExit);
  expect(output).toMatch(new RegExp(spec.expectText ?? ''));
  const longest = Math.max(...output.split('\n').map((line) => line.length));
  expect(longest).toBeLessThanOrEqual(spec.maxLineLength ?? 400);
}
