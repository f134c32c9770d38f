/** The printed reproduce command gives the same run in another process. */

import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import type { Scenario } from '../../src/index.ts';
import { reproduceCommand } from '../../src/run/reproduce.ts';
import { run } from '../../src/run.ts';
import { faultline } from '../contract/faultline.ts';
import { sample } from '../tiers.ts';
import { SEEDS, shortScenario } from './short-scenario.ts';

const targets = new Catalog().names('target');

describe.each(sample(targets, 1, 2))('runs of %s', (target) => {
  it.each([SEEDS[targets.indexOf(target) % SEEDS.length]!])(
    'are the same in another process, through the printed reproduce command: seed %i',
    async (seed) => {
      const scenario = await shortScenario(target, 'all', seed);
      const here = await run({ scenario });
      const words = reproduceCommand(scenario).split(' ');
      expect(words.slice(0, 3)).toEqual(['npx', '--no-install', 'faultline']);
      const { stdout, stderr } = await faultline([...words.slice(3), '--no-report', '--json']);
      const there = JSON.parse(stdout || JSON.stringify(stderr)) as { traceHash: string; scenario: Scenario };
      expect(there.scenario).toEqual(scenario);
      expect(there.traceHash).toMatch(/^[0-9a-f]{16}$/);
      expect(there.traceHash).toBe(here.trace!.hash);
    },
  );
});
