/** Regression tests: the shrunk run of each fixed bug still passes, without waiting for the nightly suite. */

import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Reproduction } from '../../src/core/reproduction.ts';
import { run } from '../../src/run.ts';

const DIRECTORY = new URL('../../suites/regressions/', import.meta.url);

it.each(readdirSync(DIRECTORY).filter((name) => name.endsWith('.json')))('%s passes', async (name) => {
  const { scenario, plan, failure } = JSON.parse(
    readFileSync(new URL(name, DIRECTORY), 'utf8'),
  ) as Reproduction;
  const { results } = await run({ scenario, plan });
  expect(results.find(({ checker }) => checker === failure.checker)).toMatchObject({ anomalies: [] });
});
