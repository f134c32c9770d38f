/** The examples that are presented as correct survive the disk faults that a default soak samples. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { run } from '../../src/api/testing.ts';
import { scaled } from '../tiers.ts';

it.each([
  ['block-ids', 'disk-corrupt'],
  ...scaled(
    [],
    [
      ['http-service', 'power'],
      ['redis-protocol', 'power'],
      ['upgrade', 'power'],
    ],
  ),
])('%s is valid under %s', async (name, nemesis) => {
  const target = fileURLToPath(new URL(`../../examples/${name}/target.ts`, import.meta.url));
  const load = { timeLimitS: 5, nemesisIntervalS: 0.5, rate: 20, recoveryRate: 5, opTimeoutS: 1, seed: 1 };
  const { valid, reasons } = await run({ target, on: 'sim', nemeses: [nemesis], ...load });
  expect({ valid, reasons }).toEqual({ valid: true, reasons: [] });
});
