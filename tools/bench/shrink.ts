/** How small does the failure of a planted bug or a service become, and how fast? */
import { hashString } from '../../src/core/random.ts';
import { type PlantedSeeds, readPlantedSeeds } from '../mutation/planted-seeds.ts';
import type { Bench, Row } from './main.ts';
import { rowsOf, selected as selectedParts } from './shared/parts.ts';
import { cached, selected, summaryOf } from './shared/resumable.ts';
import { composeRows, serviceRows } from './shrink/explained-service.ts';
import { SHRINK_S, shrinkFigures } from './shrink/shrunk-bug.ts';

/** Each target's bugs are in the order of their hashes, so that the first few are an unbiased sample. */
function bugsByTarget(): PlantedSeeds[][] {
  const bugs = readPlantedSeeds().toSorted((a, b) => hashString(a.bug) - hashString(b.bug));
  const targets = [...new Set(bugs.map(({ target }) => target))].sort();
  return targets.map((target) => bugs.filter((bug) => bug.target === target));
}

async function plantedRows(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const planted of selected(bugsByTarget())) {
    const figures = await cached(`shrink/${planted.target}.${planted.bug}`, () => shrinkFigures(planted));
    rows.push({ what: `${planted.target} ${planted.bug}`, figures });
  }
  return [...rows, summaryOf('planted bugs', rows)];
}

const bench: Bench = {
  about:
    `Planted bugs, one after the other in one process, with ${SHRINK_S} CPU-seconds each; for services, ` +
    'the CPU seconds of "explain" until its conclusion about the minimal run.',
  measure: () => rowsOf(selectedParts({ planted: plantedRows, services: serviceRows, compose: composeRows })),
};

export default bench;
