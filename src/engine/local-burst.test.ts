import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../catalog.ts';
import { localBurstCommand, servedWithThreads } from './local-burst.ts';

const target = fileURLToPath(new URL('../../test/fixtures/retrying-service/target.mjs', import.meta.url));
const catalog = new Catalog();
const { plugin } = await catalog.target(target);
await catalog.find('deployment', 'local');

it.each([
  [{}, true],
  [{ clientNodes: ['api'] }, false],
  [{ nativeFallbacks: [{ nodes: ['db'] }] }, false],
])('counts the threads of db in a scenario with %j: %s', (scenario, expected) => {
  const nodeFacts = [{ id: 'api' }, { id: 'db', hasThreads: true }];
  expect(servedWithThreads({ scenario, coverage: { nodeFacts } })).toBe(expected);
});

it('gives a burst that waits for the warm-up, only where local can run the target', async () => {
  const seeds = [undefined, 12].map((loadDelayS) => ({ workload: 'counter', nodes: 3, loadDelayS }));
  expect(await localBurstCommand({ target }, seeds, catalog)).toMatch(
    /--on local .*--concurrency 64 --rate 2000 --time-limit 2 --load-delay 12 /,
  );
  expect(await localBurstCommand({ target }, [], catalog)).toBeUndefined();
  const rooted = {
    find: catalog.find.bind(catalog),
    target: () => ({ plugin: { ...plugin, privateRoot: true } }),
  };
  expect(await localBurstCommand({ target }, seeds, rooted)).toBeUndefined();
});
