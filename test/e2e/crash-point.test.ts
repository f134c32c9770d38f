/** The `crash-point` nemesis crashes a node at the named step, and exposes non-atomic updates. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { quietContext } from '../../src/engine/context.ts';
import { soak } from '../../src/engine/soak.ts';
import { scaled } from '../tiers.ts';

const EXAMPLE = fileURLToPath(new URL('../fixtures/my-target.ts', import.meta.url));
const directory = mkdtempSync(path.join(tmpdir(), 'faultline-crash-point-'));
afterAll(() => rmSync(directory, { recursive: true }));

async function soaked(target: string, nemesisTargets: readonly string[]) {
  const input = { target, nemeses: ['crash-point'], nemesisTargets, timeLimitS: 5, nemesisIntervalS: 0.3 };
  const recording = { runsDir: directory, report: false };
  const seeds = {
    open: 'sampled',
    firstSeed: 0,
    seeds: scaled(4, 10),
    workers: 0,
    keepGoing: false,
  } as const;
  return (await soak({ input, ...seeds, recording }, quietContext())).results;
}

it('does not harm a program that replaces a file atomically', async () => {
  for (const { valid, reasons, faultCount } of await soaked(EXAMPLE, [
    'rename',
    'sync-folder',
    'sync-file',
  ])) {
    expect({ valid, reasons }).toEqual({ valid: true, reasons: [] });
    expect(faultCount).toBeGreaterThan(0);
  }
});

it('catches a program that removes the old file before renaming the new one', async () => {
  const code = readFileSync(EXAMPLE, 'utf8');
  const broken = path.join(directory, 'broken.ts');
  const rename = 'disk.rename(NEXT_FILE, FILE);';
  expect(code).toContain(rename);
  writeFileSync(broken, code.replace(rename, `disk.remove(FILE);\n      ${rename}`));
  const results = await soaked(broken, ['rename']);
  expect(results.filter(({ valid }) => valid === false).length).toBeGreaterThan(0);
});
