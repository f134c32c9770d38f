import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { hasLeader } from './has-leader.ts';

const fixture = (name: string) => fileURLToPath(new URL(`../../../test/fixtures/${name}`, import.meta.url));

it.each([
  ['a program that elects one', 'raft', true],
  ['a program with other roles', 'crdt', false],
  ['a program without roles', fixture('my-target.ts'), false],
  ['a server that reports roles', 'redis-sentinel', true],
  ['a server that reports none', fixture('http-kv/my-server.ts'), false],
])('shrinking may aim at the leader of %s: %s is %s', async (_, target, expected) => {
  const catalog = new Catalog();
  const scenario = await resolveScenario({ target, on: 'local', seed: 1 }, catalog);
  expect(await hasLeader(scenario, catalog)).toBe(expected);
});
