import { expect, it } from 'vitest';
import { clients, eachThread, play } from '../../src/index.ts';
import { retried } from './retried.ts';

const NODES = ['n1', 'n2', 'n3'];
const READ = retried({ f: 'read', value: null }, { gapNs: 1e9, attemptsMax: 60 });
const OK = { type: 'ok', latencyNs: 10 };
const REFUSED = { type: 'fail', error: 'unavailable', latencyNs: 10 };

function attempts(generator, respond, options = {}) {
  const seen = [];
  const end = (_, { node, timeNs }) => respond(seen.push({ node, atS: Math.round(timeNs / 1e9) }));
  play(clients(generator), { nodes: NODES, concurrency: 24, end, ...options });
  return seen;
}

it('starts no other read while one is waiting', () => {
  expect(attempts(READ, () => ({ ...OK, latencyNs: 31e9 }), { opTimeoutMs: 60_000 })).toHaveLength(1);
});

it('retries on the next node after a failure and after a timeout', () => {
  const seen = attempts(READ, (count) => [REFUSED, null, OK][count - 1]);
  expect(seen.map(({ atS }) => atS)).toEqual([0, 1, 6]);
  expect(seen.map(({ node }) => node).sort()).toEqual(NODES);
});

it('gives up after a minute, whether the reads fail or hang', () => {
  expect([attempts(READ, () => REFUSED).length, attempts(READ, () => null).length]).toEqual([60, 12]);
});

it('tries every node, however long a read hangs', () => {
  const seen = attempts(READ, () => null, { concurrency: 90, opTimeoutMs: 100_000 });
  expect(seen.map(({ node }) => node).sort()).toEqual(NODES);
});

it('gives each thread all attempts on its own node inside eachThread', () => {
  const seen = attempts(eachThread(READ), () => null, { concurrency: 3 });
  expect(NODES.map((id) => seen.filter(({ node }) => node === id).length)).toEqual([60, 60, 60]);
});
