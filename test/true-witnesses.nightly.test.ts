/**
 * Every statement in the witnesses of the planted bugs follows from their histories. This reaches the
 * checkers that have no fuzzer, with real faults and serving nodes.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Results } from '../mutants/page.ts';
import { loadViews } from '../reports/html/explained.ts';
import { witnessOf } from '../reports/html/views/witness.ts';
import { PlainOps } from '../reports/testing/plain-ops.ts';
import { expectTrueWitness } from '../reports/testing/true-witness.ts';
import { Catalog, run, soakedBug } from './contract/compiled.ts';

const { planted } = JSON.parse(
  readFileSync(new URL('../mutants/results.json', import.meta.url), 'utf8'),
) as Results;
const explain = await loadViews();

it.each(planted)(
  'the witnesses of $target $bug are true',
  { timeout: 900_000 },
  async ({ target, bug, seeds }) => {
    const { scenario } = (await soakedBug({ target, bug }, seeds - 1)).at(-1)!;
    const { history, faults, results } = await run({ scenario, catalog: new Catalog() });
    const ops = new PlainOps(history);
    expect(results.flatMap(({ anomalies }) => anomalies)).not.toEqual([]);
    for (const check of results) {
      for (const anomaly of check.anomalies) {
        const witness = witnessOf(anomaly, { history, faults, logs: [], check, explain });
        expectTrueWitness(witness, { anomaly, ops, faults });
      }
    }
  },
);
