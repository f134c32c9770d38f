/**
 * Random sequences of socket, timer and file calls have the same results on real Node and in the simulator.
 */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { scaled } from '../../tiers.ts';
import { inSimulator, onRealNode } from './harness.ts';

const PROGRAM = fileURLToPath(new URL('./random/main.mjs', import.meta.url));
const SEEDS = Array.from({ length: scaled(2, 20) }, (_, i) => i + 1);

it.each(SEEDS)('seed %i', async (seed) => {
  const real = await onRealNode(PROGRAM, [String(seed)]);
  expect(real.status, real.stderr).toBe(0);
  const simulated = await inSimulator(PROGRAM, [String(seed)], seed);
  expect(simulated.stdout, simulated.stderr).toBe(real.stdout);
  expect(simulated.status).toBe(0);
});
