/** Disk loss: where the nemesis applies, and the evidence that it gives. */

import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { assemble } from '../../src/run/assemble.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { sample } from '../tiers.ts';

const catalog = new Catalog();
const DEFAULTS = { target: 'raft', workload: 'register', nodes: 3, nemesisIntervalS: 0.5, timeLimitS: 15 };

const scenarioOf = (input: object) => resolveScenario({ ...DEFAULTS, ...input }, catalog);

it.each(sample([1, 2, 3], 1))('raft survives it, with one disk of three, seed %i', async (seed) => {
  const scenario = await scenarioOf({ nemeses: ['lost-disk', 'kill', 'partition'], seed });
  const { valid, reasons, counts } = await run({ scenario, catalog });
  expect({ valid, reasons }).toEqual({ valid: true, reasons: [] });
  expect(counts.ok).toBeGreaterThan(100);
});

it('is rejected for a target that does not claim to survive it', async () => {
  const scenario = await scenarioOf({ target: 'kv', nemeses: ['lost-disk'] });
  await expect(assemble(scenario, catalog)).rejects.toThrow('whose nodes may lose their disks');
});

it('is incompatible with membership changes, and is omitted from "all" if they are possible', async () => {
  await expect(scenarioOf({ nemeses: ['lost-disk', 'membership'] })).rejects.toThrow(
    'together are more than a system can survive',
  );
  const { nemeses } = await scenarioOf({ nemeses: ['all'] });
  expect(nemeses).toContain('membership');
  expect(nemeses).not.toContain('lost-disk');
});
