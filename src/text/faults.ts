/** One line per nemesis: how many faults took effect, on which nodes, and the total evidence. */

import { damagedFilesOf, damagedFilesText } from '../core/faults/corruption/damaged-files.ts';
import { evidenceTotals, obstaclesOf, withStartsCredited } from '../core/faults/evidence.ts';
import { faultTraits } from '../core/faults/fault-kind.ts';
import { type FaultRecord, hitNodes } from '../core/faults/fault-record.ts';
import { hitsOf } from '../core/faults/protocol-step.ts';
import { grouped, plural } from './format.ts';

const OBSTACLES_MAX = 3;

export function faultSummaries(faults: readonly FaultRecord[]): { nemesis: string; text: string }[] {
  const byNemesis = new Map<string, FaultRecord[]>();
  for (const fault of withStartsCredited(faults)) {
    const own = byNemesis.get(fault.nemesis);
    if (own === undefined) byNemesis.set(fault.nemesis, [fault]);
    else own.push(fault);
  }
  return [...byNemesis].map(([nemesis, own]) => ({ nemesis, text: summary(own) }));
}

function summary(faults: readonly FaultRecord[]): string {
  const proven = faults.filter((fault) => fault.effectCount > 0);
  const ineffective = faults.length - proven.length;
  const nodes = new Set(proven.flatMap(hitNodes));
  const parts = [`${plural(proven.length, 'fault')} took effect`];
  const why = obstaclesOf(faults.filter((fault) => fault.effectCount === 0)).slice(0, OBSTACLES_MAX);
  if (ineffective > 0)
    parts.push(`${grouped(ineffective)} did not${why.length === 0 ? '' : ` (${why.join(', ')})`}`);
  const changes = proven.map(faultTraits).filter(({ kind }) => kind === 'upgrade');
  if (changes.length > 0 && changes.every(({ variant }) => variant !== 'rollback'))
    parts.push('no rollback was tested');
  if (nodes.size > 0) parts.push(`on ${[...nodes].sort().join(' ')}`);
  const proof = evidenceTotals(proven).map(
    ({ what, value, unit }) => `${what} ${grouped(value)}${unit && ` ${unit}`}`,
  );
  // A step fault can hit several messages, and its evidence counts those.
  const hitCount = proven.flatMap(hitsOf).length;
  if (proof.length > 0) parts.push((hitCount > 0 ? `${plural(hitCount, 'hit')}: ` : '') + proof.join(', '));
  const files = damagedFilesOf(proven);
  if (files.length > 0) parts.push(`in ${damagedFilesText(files)}`);
  return parts.join('; ');
}
