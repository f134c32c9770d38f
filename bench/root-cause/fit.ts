/**
 * The weights of clues under which the planted functions are likeliest: a conditional logit (McFadden 1974),
 * in which any lead into a planted function counts.
 */
import type { Clues } from '../../src/rca/blame/clues.ts';
import { scoreOf, WEIGHTS } from '../../src/rca/blame/weights.ts';
import { suspectsAmong } from '../../src/rca/blame.ts';
import type { KnownLead } from './cases.ts';

const NAMES = Object.keys(WEIGHTS) as readonly (keyof Clues)[];
const STEPS = 150;
const RATE = 0.5;
const MOMENTUM = 0.9;
/** Pulls weights towards 0: there are few bugs for so many clues. */
const DECAY = 0.004;

/** Place of the first planted function among the suspects, from 1 on; 0 where none ran. */
export function rankOf(leads: readonly KnownLead[], weights: Clues): number {
  const scored = leads.map((lead) => ({ ...lead, score: scoreOf(lead.clues, weights) }));
  const suspects = suspectsAmong(
    scored.sort((a, b) => b.score - a.score),
    (lead) => lead,
  );
  return 1 + suspects.findIndex(({ isCulprit }) => isCulprit);
}

export function fitted(cases: readonly (readonly KnownLead[])[]): Clues {
  const rowsOf = (leads: readonly KnownLead[]) =>
    leads.map(({ clues }) => Float64Array.from(NAMES, (name) => clues[name]));
  const lessons = cases
    .map((leads) => ({ all: rowsOf(leads), planted: rowsOf(leads.filter(({ isCulprit }) => isCulprit)) }))
    .filter(({ planted }) => planted.length > 0);
  const weights = new Float64Array(NAMES.length);
  const speed = new Float64Array(NAMES.length);
  for (let step = 0; step < STEPS; step++) {
    const slope = weights.map((weight) => -DECAY * weight);
    for (const { all, planted } of lessons) {
      const [right, guessed] = [expected(planted, weights), expected(all, weights)];
      for (const i of slope.keys()) slope[i]! += (right[i]! - guessed[i]!) / lessons.length;
    }
    for (const i of slope.keys()) {
      speed[i] = MOMENTUM * speed[i]! + RATE * slope[i]!;
      weights[i]! += speed[i]!;
    }
  }
  return Object.fromEntries(NAMES.map((name, i) => [name, Number(weights[i]!.toFixed(1))])) as Clues;
}

/** The mean of the rows, each as likely as the weights make it. */
function expected(rows: readonly Float64Array[], weights: Float64Array): Float64Array {
  const sum = new Float64Array(weights.length);
  let total = 0;
  for (const row of rows) {
    let score = 0;
    for (let i = 0; i < row.length; i++) score += row[i]! * weights[i]!;
    const odds = Math.exp(score);
    total += odds;
    for (let i = 0; i < row.length; i++) sum[i]! += odds * row[i]!;
  }
  return sum.map((each) => each / total);
}
