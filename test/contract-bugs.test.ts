/**
 * Every planted bug is caught, as a user would find it: a soak within the budget of seeds that the bug
 * states, by the checker that it names, with a failure that replays, and is gone without the bug. The seed
 * that caught it for `npm run mutants` comes first; where it does so no more, the others follow.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Results } from '../mutants/page.ts';
import { Catalog, failureWithoutBug, soakedBug } from './contract/compiled.ts';

/** A soak may take two minutes by itself, and longer beside other tests. */
const TIMEOUT_MS = 900_000;

const catalog = new Catalog();
const targets = await Promise.all(catalog.names('target').map((name) => catalog.find('target', name)));
const bugs = await Promise.all(
  targets.flatMap((target) =>
    catalog.bugNames(target).map(async (name) => {
      const { plugin } = await catalog.findBug(target, name);
      return { target: target.plugin.name, name, caughtBy: plugin.caughtBy, seeds: plugin.seeds };
    }),
  ),
);

const { planted } = JSON.parse(
  readFileSync(new URL('../mutants/results.json', import.meta.url), 'utf8'),
) as Results;

it('there are bugs to catch', () => expect(bugs.length).toBeGreaterThan(5));

describe.each(bugs)('the bug $name of $target', ({ target, name, caughtBy, seeds }) => {
  it(`is caught by ${caughtBy} within ${seeds} seeds`, { timeout: TIMEOUT_MS }, async () => {
    const needed = planted.find((each) => each.target === target && each.bug === name)?.seeds ?? 1;
    const caught = (await soakedBug({ target, bug: name }, needed - 1)).at(-1)!;
    const { anomalies, verified, seed } = caught;
    if (seed !== needed - 1)
      console.info(`mutants/results.json is outdated: ${target} ${name} needs ${seed + 1} seeds`);
    expect(anomalies.map(({ checker }) => checker)).toContain(caughtBy);
    for (const { message } of anomalies) expect(message).toMatch(/\w+ \w+ \w+/);
    expect(verified).toBe(true);
    expect(await failureWithoutBug(caught)).toEqual([]);
  });
});
