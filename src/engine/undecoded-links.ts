/**
 * Step faults spare the real links that faultline cannot decode, so a passing run says nothing about them.
 */
import { CLIENTS, type Link } from '../core/cluster.ts';
import { hitsOf, isStepFault, UNDECODED_STEP } from '../core/faults/protocol-step.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import type { RunRecord } from '../run/verdict.ts';

type LinkRun = Pick<RunRecord, 'faults'> & Partial<RunRecord>;

export function undecodedLinkWarnings(valid: Verdict, run: LinkRun): string[] {
  if (valid === false || !run.faults.some(isStepFault)) return [];
  return sparedLinkWarnings(undecodedLinks(run), hitLinks(run));
}

/** A seed that exceeds the budget does not count, but it may be the only seed that has seen a link. */
export function droppedLinkWarnings(dropped: readonly LinkRun[], counted: readonly LinkRun[]): string[] {
  const covered = [...dropped.flatMap(hitLinks), ...counted.flatMap(undecodedLinks)];
  return sparedLinkWarnings(dropped.flatMap(undecodedLinks), covered);
}

function undecodedLinks({ evidence }: LinkRun): readonly Link[] {
  return evidence?.undecodedLinks ?? [];
}

function hitLinks({ faults }: LinkRun): Link[] {
  return faults.flatMap(hitsOf).flatMap(({ undecodedLink }) => undecodedLink ?? []);
}

function sparedLinkWarnings(seen: readonly Link[], covered: readonly Link[]): string[] {
  const spared = seen.filter(
    ({ from, to, port }) =>
      !covered.some((each) => each.from === from && each.to === to && each.port === port),
  );
  if (spared.length === 0) return [];
  const links = new Set(
    spared.map(({ from, to, port }) => `${from === CLIENTS ? 'clients' : from} → ${to}:${port}`),
  );
  return [
    `no step fault tested the traffic ${[...links].sort().join(', ')}, which is encrypted or of an unknown ` +
      `protocol; to lose and delay its messages, run with --nemesis step --nemesis-option step=${UNDECODED_STEP}`,
  ];
}
