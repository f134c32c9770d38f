/**
 * Every planted bug is caught as a user would catch it: by a random soak within the bug's seed budget, by
 * the checker that the bug names, with a failure that replays and disappears without it. The seed recorded
 * in `planted-seeds.json` is tried first. `npm test` takes one bug per target, and `npm run test:all` all.
 */
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { failureWithoutBug, soakedBug } from '../../tools/mutation/planted.ts';
import { readPlantedSeeds } from '../../tools/mutation/planted-seeds.ts';
import { EXHAUSTIVE } from '../tiers.ts';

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

const planted = readPlantedSeeds();

const recordOf = (target: string, name: string) =>
  planted.find((each) => each.target === target && each.bug === name);

/** The target's bug that took the least virtual time to catch, which is also cheap to search for again. */
function quickestBugOf(target: string) {
  const costOf = ({ name }: { name: string }) => recordOf(target, name)?.virtualMs ?? Number.MAX_SAFE_INTEGER;
  return bugs
    .filter((bug) => bug.target === target)
    .sort((a, b) => costOf(a) - costOf(b))
    .slice(0, 1);
}

const selected = EXHAUSTIVE ? bugs : catalog.names('target').flatMap(quickestBugOf);

it('there are bugs to catch', () => expect(selected.length).toBeGreaterThan(5));

describe.each(selected)('the bug $name of $target', ({ target, name, caughtBy, seeds }) => {
  it(`is caught by ${caughtBy} within ${seeds} seeds`, { timeout: TIMEOUT_MS }, async () => {
    const needed = recordOf(target, name)?.seeds ?? 1;
    const caught = (await soakedBug({ target, bug: name }, needed - 1)).at(-1)!;
    const { anomalies, verified, seed } = caught;
    if (seed !== needed - 1)
      console.info(`planted-seeds.json is outdated: ${target} ${name} needs ${seed + 1} seeds`);
    expect(anomalies.map(({ checker }) => checker)).toContain(caughtBy);
    for (const { message } of anomalies) expect(message).toMatch(/\w+ \w+ \w+/);
    expect(verified).toBe(true);
    expect(await failureWithoutBug(caught)).toEqual([]);
  });
});
