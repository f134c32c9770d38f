/**
 * Step faults spare the real links that faultline cannot decode, so a passing run says nothing about them.
 */
import { CLIENTS } from '../core/cluster.ts';
import { isFaultOfKind } from '../core/faults/fault-kind.ts';
import { hitsOf, UNDECODED_STEP } from '../core/faults/protocol-step.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import type { RunRecord } from '../run/verdict.ts';

export function undecodedLinkWarnings(
  valid: Verdict,
  { faults, evidence }: Pick<RunRecord, 'faults'> & Partial<RunRecord>,
): string[] {
  const stepFaults = faults.filter((fault) => isFaultOfKind(fault, 'step'));
  if (valid === false || stepFaults.length === 0) return [];
  const hits = stepFaults.flatMap(hitsOf).filter(({ step }) => step === UNDECODED_STEP);
  const spared = (evidence?.undecodedLinks ?? []).filter(
    ({ from, to }) =>
      !hits.some(({ node, isFromClient }) =>
        isFromClient ? from === CLIENTS && node === to : node === from,
      ),
  );
  if (spared.length === 0) return [];
  const links = new Set(spared.map(({ from, to }) => `${from === CLIENTS ? 'clients' : from} → ${to}`));
  return [
    `no step fault tested the traffic ${[...links].sort().join(', ')}, which is encrypted or of an unknown ` +
      `protocol; to lose and delay its messages, run with --nemesis step --nemesis-option step=${UNDECODED_STEP}`,
  ];
}
