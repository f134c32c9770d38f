/** A process that takes some mistakes, one after the other, and prints them as cases. */
import { BlamePool } from '../../src/engine/explain/blame-pool.ts';
import type { Mistake } from './bugs.ts';
import { type Case, leadsOf, shrunkCase } from './cases.ts';

const lab = new BlamePool(1);
const cases: Case[] = [];
try {
  for (const mistake of JSON.parse(process.argv[2]!) as Mistake[]) {
    const shrunk = await shrunkCase(mistake);
    cases.push({ mistake, shrunk, leads: await leadsOf(mistake, shrunk, lab) });
  }
} finally {
  lab.close();
}
process.send!(cases, () => process.disconnect());
