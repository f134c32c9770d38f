/**
 * A system that the run has cut off from something that it needs may fail without having a bug. A wrong
 * result is wrong whatever was unreachable, so only errors and a lack of progress are excused.
 */
import type { History } from '../../core/history/history.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import {
  describeConnections,
  type EgressEvidence,
  type OutsideDestination,
} from '../../core/verdict/egress.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import { witnessSpan } from './starvation.ts';

/** How earlier blocked connections can explain all of these anomalies, if they can. */
export function blockedExcuse(
  anomalies: readonly Anomaly[],
  history: History,
  egress: EgressEvidence | undefined,
): string | undefined {
  if (egress === undefined) return undefined;
  const blocked = egress.destinations.filter(({ outcome }) => outcome === 'blocked');
  const causes = anomalies.map((anomaly) =>
    blocked.filter((each) => mayCause(each, anomaly) && each.firstNs <= endNs(anomaly, history)),
  );
  if (causes.some((each) => each.length === 0)) return undefined;
  return `the run had blocked ${describeConnections([...new Set(causes.flat())])}`;
}

function mayCause({ sources }: OutsideDestination, anomaly: Anomaly): boolean {
  if (anomaly.mayBeError || anomaly.span !== undefined) return true;
  const { symptom, severity } = anomalyTraits(anomaly);
  if (symptom === 'exit')
    return sources.includes((anomaly.detail as { node?: string } | undefined)?.node ?? '');
  return severity === 'liveness' || (symptom === 'error' && severity === 'internal');
}

function endNs(anomaly: Anomaly, history: History): number {
  return anomaly.span?.untilNs ?? anomaly.atNs ?? witnessSpan(anomaly, history).untilNs;
}
