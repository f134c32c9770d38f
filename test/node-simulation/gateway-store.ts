/** A lost write in `fixtures/gateway-store`, replayed as `explain` does. */

import { Catalog } from '../../src/catalog.ts';
import { observe, stepsOfReplay, timelinesOf } from '../../src/engine/explain/observed-replay.ts';
import { resolveScenario } from '../../src/run/resolve.ts';

export { observe, stepsOfReplay, timelinesOf };
export const catalog = new Catalog();

const fault = (s, f, node) => ({ thread: -1, timeNs: s * 1e9, f, value: { nodes: [node] } });
const OPS = [
  { thread: 0, timeNs: 0.55e9, f: 'write', key: 0, value: 7 },
  fault(0.75, 'cut-power', 'store-1'),
  fault(0.8, 'restore-power', 'store-1'),
  fault(0.85, 'terminate', 'gateway-1'),
  fault(0.95, 'restart', 'gateway-1'),
  { thread: 0, timeNs: 1.25e9, f: 'read', key: 0, value: null },
];

export async function lostWrite() {
  const target = './test/fixtures/gateway-store/target.ts';
  const input = { target, on: 'sim', nemeses: ['power', 'restart'], concurrency: 1, seed: 1 };
  const failure = { checker: 'linearizable', type: 'nonlinearizable' };
  const reproduction = {
    scenario: await resolveScenario(input, catalog),
    plan: { version: 1, ops: OPS },
    failure,
  };
  const replay = await observe(reproduction, catalog, { hasActions: true });
  return { reproduction, replay, run: stepsOfReplay(replay, ['gateway-1', 'store-1']) };
}
