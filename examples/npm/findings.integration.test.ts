/**
 * Every option file in `NAME/findings` fails in the simulator, and every one in `NAME/controls` passes. A
 * finding states how it fails in a line `# Reported as: PATTERN`, which the output must match.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { runInCheckout } from '../../test/cli/in-checkout.ts';
import { requireFindingsPackages } from '../../test/findings-packages.ts';
import { sample, scaled } from '../../test/tiers.ts';

const TIMEOUT_MS = 900_000;
/** The sample is a finding and its control that are quick to run. */
const QUICK_FINDING = 'lowdb/findings/power-failure.yaml';
const QUICK_CONTROL = 'lowdb/controls/durable-adapter.yaml';
const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const files = readdirSync(new URL('.', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((file) => !file.startsWith('node_modules'))
  .sort();
const [findings, controls] = [/\/findings\/.*\.yaml$/, /\/controls\/.*\.yaml$/].map((pattern) =>
  files.filter((file) => pattern.test(file)),
) as [string[], string[]];

function soak(file: string, seeds: number) {
  return runInCheckout(`soak --config examples/npm/${file} --seeds ${seeds} -j 1 --no-report`);
}

beforeAll(requireFindingsPackages);

it.each(sample(findings, 1, findings.indexOf(QUICK_FINDING)))(
  '%s is found',
  { timeout: TIMEOUT_MS },
  async (file) => {
    const pattern = /^# Reported as: (.+)$/m.exec(read(file))?.[1];
    expect(pattern, 'the line "# Reported as:"').toBeDefined();
    const { exitCode, stdout, stderr } = await soak(file, 100);
    expect(exitCode, stdout + stderr).toBe(1);
    expect(stdout).toMatch(new RegExp(pattern!));
  },
);

it.each(sample(controls, 1, controls.indexOf(QUICK_CONTROL)))(
  '%s is valid',
  { timeout: TIMEOUT_MS },
  async (file) => {
    const { exitCode, stdout, stderr } = await soak(file, scaled(1, 5));
    expect(exitCode, stdout + stderr).toBe(0);
  },
);

it('the findings page links every option file', () => {
  const page = read('../../docs/findings.md');
  expect([...findings, ...controls].filter((file) => !page.includes(`examples/npm/${file}`))).toEqual([]);
});
