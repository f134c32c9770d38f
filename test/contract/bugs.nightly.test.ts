/**
 * Every planted bug is caught by the checker that it names, with a failure that replays and disappears
 * without the bug. Every statement in its witnesses follows from the history. The seed in
 * `planted-seeds.json` is tried first, so a bug takes three runs unless that entry is outdated.
 */
import { expect, it } from 'vitest';
import { loadViews } from '../../reports/html/explained.ts';
import { witnessOf } from '../../reports/html/views/witness.ts';
import { PlainOps } from '../../reports/testing/plain-ops.ts';
import { expectTrueWitness } from '../../reports/testing/true-witness.ts';
import { Catalog } from '../../src/catalog.ts';
import { checkReplay } from '../../src/engine/determinism-check.ts';
import type { LogLine } from '../../src/index.ts';
import { run } from '../../src/run.ts';
import { failureWithoutBug, scenariosOf } from '../../tools/mutation/planted.ts';
import { readPlantedSeeds } from '../../tools/mutation/planted-seeds.ts';

const catalog = new Catalog();
const planted = readPlantedSeeds();
const explain = await loadViews();
const targets = await Promise.all(catalog.names('target').map((name) => catalog.target(name)));
const bugs = targets.flatMap((target) => catalog.bugNames(target).map((bug) => [target.plugin.name, bug]));

/** The first run within the bug's seed budget in which its checker reports an anomaly. */
async function failingRun(target: string, bug: string) {
  const { caughtBy, seeds } = (await catalog.findBug(await catalog.target(target), bug)).plugin;
  const recorded = (planted.find((each) => each.target === target && each.bug === bug)?.seeds ?? 1) - 1;
  for await (const scenario of scenariosOf({ target, bug }, recorded)) {
    const logs: LogLine[] = [];
    const recorder = { dir: '', op() {}, log: (line: LogLine) => void logs.push(line) };
    const request = { scenario, catalog, recordTrace: true };
    const outcome = await run({ ...request, recorder });
    const failed = outcome.results.filter(({ valid, anomalies }) => valid === false && anomalies.length > 0);
    if (!failed.some(({ checker }) => checker === caughtBy)) continue;
    if (scenario.seed !== recorded)
      console.info(`planted-seeds.json is outdated: ${target} ${bug} needs ${scenario.seed + 1} seeds`);
    return { request, outcome, logs };
  }
  throw new Error(`${caughtBy} does not catch ${target} ${bug} within ${seeds} seeds`);
}

it.each(bugs)('%s %s is caught, with true witnesses', { timeout: 900_000 }, async (target, bug) => {
  const { request, outcome, logs } = await failingRun(target, bug);
  const { history, faults, results } = outcome;
  const ops = new PlainOps(history);
  for (const check of results) {
    for (const anomaly of check.anomalies) {
      expect(anomaly.message).toMatch(/\w+ \w+ \w+/);
      const witness = witnessOf(anomaly, { history, faults, logs, check, explain });
      expectTrueWitness(witness, { checker: check.checker, anomaly, ops, faults, logs });
    }
  }
  expect(await checkReplay(outcome, request)).toEqual({ same: true });
  expect(await failureWithoutBug(request)).toEqual([]);
});
