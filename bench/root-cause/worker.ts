/** A process that takes all bugs of a target, one after the other. */
import { BlameLab } from '../../src/cli/blame-lab.ts';
import { carryOut } from '../../src/cli/worker.ts';
import { type Case, leadsOf, type Planted, shrunkCase } from './cases.ts';

carryOut(async (bugs: readonly Planted[]): Promise<Case[]> => {
  const lab = new BlameLab(1);
  const cases: Case[] = [];
  try {
    for (const planted of bugs)
      cases.push({ ...planted, shrunk: await shrunkCase(planted), leads: await leadsOf(planted, lab) });
  } finally {
    lab.end();
  }
  return cases;
});
