/**
 * Every statement in the witnesses of the planted bugs follows from their histories. These are long, and
 * have real faults and serving nodes.
 */
import { it } from 'vitest';
import { loadViews } from '../../reports/html/explained.ts';
import { witnessOf } from '../../reports/html/views/witness.ts';
import { PlainOps } from '../../reports/testing/plain-ops.ts';
import { expectTrueWitness } from '../../reports/testing/true-witness.ts';
import type { LogLine } from '../../src/index.ts';
import { scenariosOf } from '../../tools/mutation/planted.ts';
import { type PlantedSeeds, readPlantedSeeds } from '../../tools/mutation/planted-seeds.ts';
import { Catalog, run } from '../contract/compiled.ts';

const planted = readPlantedSeeds();
const explain = await loadViews();

/** The first run of a soak that fails, starting with the seed that was recorded for the bug. */
async function failingRun({ target, bug, seeds }: PlantedSeeds) {
  const catalog = new Catalog();
  const { caughtBy } = (await catalog.findBug(await catalog.target(target), bug)).plugin;
  for await (const scenario of scenariosOf({ target, bug }, seeds - 1)) {
    const logs: LogLine[] = [];
    const recorder = { dir: '', op() {}, log: (line: LogLine) => void logs.push(line) };
    const outcome = await run({ scenario, catalog: new Catalog(), recorder });
    if (outcome.results.some(({ checker, valid }) => checker === caughtBy && valid === false))
      return { ...outcome, logs };
  }
  throw new Error(`no seed shows ${target} ${bug}`);
}

it.each(planted)('the witnesses of $target $bug are true', { timeout: 900_000 }, async (subject) => {
  const { history, faults, results, logs } = await failingRun(subject);
  const ops = new PlainOps(history);
  for (const check of results) {
    for (const anomaly of check.anomalies) {
      const witness = witnessOf(anomaly, { history, faults, logs, check, explain });
      expectTrueWitness(witness, { checker: check.checker, anomaly, ops, faults, logs });
    }
  }
});
