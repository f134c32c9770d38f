import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { SoakOutput } from './counting.ts';
import { storedSoakPrefix } from './stored-soak.ts';

function validSoak(length: number): SoakOutput {
  const seeds = Array.from({ length }, (_, seed) => ({
    valid: true,
    reasons: [],
    anomalies: [],
    reproduce: `--seed ${seed}`,
  }));
  return { seeds, cpuS: 2 * length };
}

it('soaks again only if the stored soak is too short, and rejects an incomplete soak', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'faultline-soak-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const soaked: number[] = [];
  const prefix = (count: number, length: number): Promise<SoakOutput> =>
    storedSoakPrefix(path.join(directory, 'soak.json'), count, async () => {
      soaked.push(length);
      return validSoak(length);
    });
  expect(await prefix(3, 5)).toEqual(validSoak(3));
  expect(await prefix(5, 5)).toEqual(validSoak(5));
  expect(await prefix(7, 7)).toEqual(validSoak(7));
  expect(soaked).toEqual([5, 7]);
  await expect(prefix(9, 2)).rejects.toThrow('after 2 of 9 seeds');
});
