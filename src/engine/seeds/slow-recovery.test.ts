import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import { resolveScenario } from '../../run/resolve.ts';
import { withLongRecovery } from './slow-recovery.ts';

const catalog = new Catalog();
const SERVER = fileURLToPath(new URL('../../../test/fixtures/node-systems/consensus.ts', import.meta.url));

async function recoveryAfter(checker, input) {
  const scenario = await resolveScenario({ target: SERVER, on: 'sim', ...input }, catalog);
  const results = checker === null ? [] : [{ checker, valid: false }];
  const outcome = { scenario, results, causes: results.map(() => ({ code: 'anomaly' })), evidence: {} };
  return (await withLongRecovery(outcome, catalog))?.recoveryS;
}

it.each([
  ['availability', { nemeses: ['power'] }, 130],
  ['set', { nemeses: ['drop'] }, 130],
  ['availability', { nemeses: ['kill'], nemesisIntervalS: 8 }, 30],
  ['availability', { nemeses: ['kill'] }, undefined],
  ['availability', { target: 'raft', nemeses: ['power'] }, undefined],
  ['linearizable', { nemeses: ['power'] }, undefined],
  [null, { nemeses: ['power'] }, undefined],
])('a run in which %s fails under %j is continued for %s s', async (checker, input, recoveryS) => {
  expect(await recoveryAfter(checker, input)).toBe(recoveryS);
});
