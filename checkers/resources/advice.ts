/**
 * Advises a weaker promise. A promise can accept an anomaly that has another cause: a write that a crash
 * lost can look like one that a concurrent update overwrote. So the advice names the faults in question.
 */
import { type FaultRecord, type History, NS_PER_MS, type WeakerPromise } from '../../src/index.ts';
import { describeOp } from '../lib/describe-op.ts';
import { abridged } from '../lib/wording.ts';
import { NEVER } from '../linearizable/index.ts';
import type { Finding } from './explain.ts';

const CONDITIONS: Readonly<Record<WeakerPromise, string>> = {
  'last-writer-wins': 'an update may write back the whole record over concurrent changes',
  'lagging-lists': 'lists may lag behind writes',
  'stale-reads': 'reads and lists may lag behind writes',
  'reused-ids': 'a new record may get the id of a deleted one',
};

export function acceptLine(promises: readonly WeakerPromise[]): string {
  return `accept: [${promises.join(', ')}]`;
}

export function faultName({ nemesis, nodes }: FaultRecord): string {
  return nodes.length === 0 ? nemesis : `${nemesis} of ${abridged(nodes)}`;
}

/** The first fault of each nemesis that was in effect during or between the contradicting operations. */
export function suspectFaults(
  history: History,
  { culprit, against }: Finding,
  faults: readonly FaultRecord[],
): FaultRecord[] {
  const fromMs = against ? history.timeNsAt(Math.min(against.op, culprit.op)) / NS_PER_MS : 0;
  const untilMs = culprit.end === NEVER ? Infinity : history.timeNsAt(culprit.end) / NS_PER_MS;
  return faults
    .filter(
      (fault) => fault.effectCount > 0 && fault.atMs <= untilMs && (fault.untilMs ?? Infinity) >= fromMs,
    )
    .filter((fault, i, all) => all.findIndex(({ nemesis }) => nemesis === fault.nemesis) === i);
}

/** `accept` is the whole line, which includes the finding's remedy. */
export function adviceSentences(
  history: History,
  { name, accept }: { readonly name: string; readonly accept: readonly WeakerPromise[] },
  { remedy = [], overwriter }: Finding,
  suspects: readonly FaultRecord[],
): string[] {
  const conditions = remedy.map((promise) => CONDITIONS[promise]).join(', and ');
  const advice = `${conditions}, describe ${name} with \`${acceptLine(accept)}\`.`;
  if (suspects.length === 0) return [`If ${advice}`];
  const named = suspects.map((fault) => `${faultName(fault)} at ${(fault.atMs / 1000).toFixed(3)} s`);
  const race = overwriter ? `, or a race with ${describeOp(history, overwriter.op)}` : '';
  return [
    `The cause may be a fault (${named.join('; ')})${race}; a run without faults can tell.`,
    `Only if no fault lost a write, and ${advice}`,
  ];
}
