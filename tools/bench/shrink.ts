/** How small does the failure of each planted bug become, and how fast? */
import type { Bench, Row } from './main.ts';
import { plantedBugsOf, SHRINK_S, TARGETS } from './root-cause/bugs.ts';
import { shrunkBug } from './root-cause/shrunk-bug.ts';
import { summaryOf } from './shared/resumable.ts';

const bench: Bench = {
  about: `Every planted bug, one after the other in one process, with ${SHRINK_S} CPU-seconds each.`,
  async measure() {
    const rows: Row[] = [];
    for (const bug of TARGETS.flatMap(plantedBugsOf))
      rows.push({ what: `${bug.target} ${bug.name}`, figures: (await shrunkBug(bug)).figures });
    return [...rows, summaryOf('planted bugs', rows)];
  },
};

export default bench;
