/**
 * Step faults spare the real links that faultline cannot decode, so a passing run says nothing about them.
 */

import { CLIENTS, type Link } from '../core/cluster.ts';
import { hitsOf, isStepFault } from '../core/faults/protocol-step.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { type Warning, warning } from '../core/warnings/warning.ts';
import type { RunRecord } from '../run/verdict.ts';

type LinkRun = Pick<RunRecord, 'faults'> & Partial<RunRecord>;

export function undecodedLinkWarnings(valid: Verdict, run: LinkRun): Warning[] {
  if (valid === false || !run.faults.some(isStepFault)) return [];
  return sparedLinkWarnings(undecodedLinks(run), hitLinks(run));
}

/** A seed that exceeds the budget does not count, but it may be the only seed that has seen a link. */
export function droppedLinkWarnings(dropped: readonly LinkRun[], counted: readonly LinkRun[]): Warning[] {
  const covered = [...dropped.flatMap(hitLinks), ...counted.flatMap(undecodedLinks)];
  return sparedLinkWarnings(dropped.flatMap(undecodedLinks), covered);
}

function undecodedLinks({ evidence }: LinkRun): readonly Link[] {
  return evidence?.undecodedLinks ?? [];
}

function hitLinks({ faults }: LinkRun): Link[] {
  return faults.flatMap(hitsOf).flatMap(({ undecodedLink }) => undecodedLink ?? []);
}

function sparedLinkWarnings(seen: readonly Link[], covered: readonly Link[]): Warning[] {
  const spared = seen.filter(
    ({ from, to, port }) =>
      !covered.some((each) => each.from === from && each.to === to && each.port === port),
  );
  if (spared.length === 0) return [];
  const links = new Set(
    spared.map(({ from, to, port }) => `${from === CLIENTS ? 'clients' : from} → ${to}:${port}`),
  );
  return [warning('undecoded-links', { subject: [...links].sort().join(', ') })];
}
