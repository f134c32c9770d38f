/** A soak tells a server's warm-up from an outage that begins as early. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { Search } from '../../src/engine/search/search.ts';
import { runUnrecorded } from '../../src/engine/seeds/seed.ts';
import { isVoidBurst } from '../../src/views/seed.ts';
import { InProcessUser } from '../cli/in-process.ts';

const TARGET = `
run: node {dir}/api.cjs
ports: [8080]
clients:
  set:
    check: false
    http: { add: 'PUT /{key}/{value}', read: 'GET /{key}' }`;

/** `prelude` may end the handler. `isJammed` stays true once 20 requests have been in flight together. */
const serverWith = (prelude) => `
const [sets, startMs] = [{}, Date.now()];
let [firstWriteMs, inFlight, isJammed] = [Infinity, 0, false];
require('http').createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  const [upS, writtenS] = [startMs, firstWriteMs].map((ms) => (Date.now() - ms) / 1000);
  const reject = (status) => response.writeHead(status).end();
  ${prelude};
  const set = (sets[key] ??= new Set());
  if (value) set.add(Number(value));
  if (value) firstWriteMs = Math.min(firstWriteMs, Date.now());
  if (++inFlight > 20) isJammed = true;
  setTimeout(() => (inFlight--, response.end(JSON.stringify([...set]))), 20);
}).listen(8080);`;

async function firstSeeds(prelude, count) {
  const user = new InProcessUser({ 'target.yaml': TARGET, 'api.cjs': serverWith(prelude) });
  const [target, catalog] = [path.join(user.dir, 'target.yaml'), new Catalog()];
  const search = new Search({ target, on: 'sim' }, (await catalog.target(target)).plugin, 0);
  const results = [];
  for (let seed = 0; seed < count; seed++) {
    const spec = search.next(seed);
    const outcome = await runUnrecorded({ spec }, { catalog });
    search.learn(spec, outcome);
    results.push(outcome.result);
  }
  return results;
}

const EXCUSED = { valid: 'unknown', anomalies: [], warnings: [expect.stringContaining('its warm-up')] };

it.each([
  ['errors', 'if (upS < 15) return reject(503)'],
  ['silence', 'if (upS < 15) return'],
])('repeats the burst after a warm-up with %s', async (_, prelude) => {
  const bursts = await firstSeeds(prelude, 2);
  expect(bursts).toMatchObject([EXCUSED, { valid: true, scenario: { nemeses: [] } }]);
  expect(isVoidBurst(bursts[0])).toBe(true);
});

it('excuses a warm-up that the first write starts', async () => {
  expect(await firstSeeds('if (value && writtenS >= 0 && writtenS < 45) return', 1)).toMatchObject([EXCUSED]);
});

it('continues a burst after a warm-up that ends within its time limit', async () => {
  const [burst] = await firstSeeds('if (value && writtenS >= 0 && writtenS < 15) return', 1);
  expect(burst).toMatchObject({ valid: true, anomalies: [] });
  expect(burst.counts.ok + burst.counts.info).toBeGreaterThanOrEqual(burst.scenario.opLimit);
});

it.each([
  ['a deadlock', 'if (isJammed) return'],
  ['a deadlock that times out', 'if (isJammed && upS < 15) return'],
  ['writes that stop for good', 'if (value && writtenS >= 0) return'],
  ['an outage that returns', 'if (upS % 40 < 15) return reject(503)'],
  ['a deadlock beside a short warm-up', 'if (isJammed) return; if (upS > 0.5 && upS < 3) return reject(503)'],
])('reports %s', async (_, prelude) => {
  const [burst] = await firstSeeds(prelude, 1);
  expect([burst.valid, burst.anomalies[0]?.symptom]).toEqual([false, 'outage']);
});

it('reports a deadlock that a warm-up has hidden from the first burst', async () => {
  const bursts = await firstSeeds('if (upS < 15) return reject(503); if (isJammed) return', 2);
  expect(bursts).toMatchObject([EXCUSED, { valid: false }]);
});
