import { expect, it } from 'vitest';
import { Catalog } from '../../../src/catalog.ts';
import { drawnBugs, isReachable } from './draw.ts';

it.each([
  [{}, true],
  [{ soak: { nemesis: 'power,crash-point' } }, true],
  [{ soak: { nemesis: 'crash-point' } }, false],
  [{ soak: { nemesis: 'power', trigger: 'any' } }, false],
  [{ caughtBy: 'invariants' }, false],
])('a bug that declares %j is reachable: %s', (declared, expected) => {
  expect(isReachable({ caughtBy: 'log', ...declared }, ['power'])).toBe(expected);
});

it('the salt selects three bugs of each of nine systems', async () => {
  const catalog = new Catalog();
  const drawn = await drawnBugs('a', catalog);
  expect([drawn.length, new Set(drawn.map(({ system }) => system)).size]).toEqual([27, 9]);
  expect(await drawnBugs('a', catalog)).toEqual(drawn);
  expect(await drawnBugs('b', catalog)).not.toEqual(drawn);
});
