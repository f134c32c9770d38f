/** The recipes that a soak derives from the traffic of real programs. */
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { Search } from '../../src/engine/search/search.ts';
import { runUnrecorded } from '../../src/engine/seeds/seed.ts';
import { searchLines, untriedText } from '../../src/text/search.ts';

/** Runs the first two seeds of a soak. */
async function opening(fixture) {
  const target = fileURLToPath(new URL(`../fixtures/node-systems/${fixture}`, import.meta.url));
  const catalog = new Catalog();
  const search = new Search({ target, on: 'sim' }, (await catalog.target(target)).plugin, 0);
  const results = [];
  for (const seed of [0, 1]) {
    const spec = search.next(seed);
    const outcome = await runUnrecorded({ spec }, { catalog });
    search.learn(spec, outcome);
    results.push(outcome.result);
  }
  return { valid: true, results, search: search.summary };
}

it('delays the burst until the election, and finds the replicas whatever their roles are', async () => {
  const [oneRole, ownRoles] = [await opening('consensus.ts'), await opening('consensus-roles.ts')];
  expect(ownRoles.results).toMatchObject([
    { valid: 'unknown' },
    { valid: true, scenario: { loadDelayS: 5 } },
  ]);
  expect(ownRoles.search.topology).toMatchObject({
    replicas: ['api-1', 'db-1', 'worker-1'],
    dependencies: [],
  });
  const { recipes } = ownRoles.search;
  // Only the target with one role reports its leader, which that recipe needs.
  expect(recipes).toEqual(oneRole.search.recipes.filter(({ name }) => name !== 'failover'));
  expect(untriedText(ownRoles)).toBe(`; ${recipes.length - 1} of ${recipes.length} recipes not tried`);
  expect(searchLines(ownRoles).join('\n')).toMatch(/ran: burst×2\n.*not tried .*leader-partitions/);
});
