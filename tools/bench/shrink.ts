/** How small does the failure of a planted bug become, and how fast? */
import { hashString } from '../../src/core/random.ts';
import { type PlantedSeeds, readPlantedSeeds } from '../mutation/planted-seeds.ts';
import type { Bench, Row } from './main.ts';
import { cached, selected, summaryOf } from './shared/resumable.ts';
import { SHRINK_S, shrinkFigures } from './shrink/shrunk-bug.ts';

/** Each target's bugs are in the order of their hashes, so that the first few are an unbiased sample. */
function bugsByTarget(): PlantedSeeds[][] {
  const bugs = readPlantedSeeds().toSorted((a, b) => hashString(a.bug) - hashString(b.bug));
  const targets = [...new Set(bugs.map(({ target }) => target))].sort();
  return targets.map((target) => bugs.filter((bug) => bug.target === target));
}

const bench: Bench = {
  about: `Planted bugs, one after the other in one process, with ${SHRINK_S} CPU-seconds each.`,
  async measure() {
    const rows: Row[] = [];
    for (const planted of selected(bugsByTarget())) {
      const figures = await cached(`shrink/${planted.target}.${planted.bug}`, () => shrinkFigures(planted));
      rows.push({ what: `${planted.target} ${planted.bug}`, figures });
    }
    return [...rows, summaryOf('planted bugs', rows)];
  },
};

export default bench;
