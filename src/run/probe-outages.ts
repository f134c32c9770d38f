/** Finds the periods in which a service of a Compose project failed every probe with no fault active. */
import type { FaultRecord } from '../core/faults/faults.ts';
import { type History, NONE } from '../core/history/history.ts';
import type { NodeId } from '../core/node.ts';
import type { ServiceProbe } from '../core/test-command.ts';

export interface ProbeOutage {
  readonly service: NodeId;
  /** The invocations of the first and the last failed probe. */
  readonly ops: readonly number[];
  readonly fromMs: number;
  readonly toMs: number;
  /** When the last successful probe before the outage began. */
  readonly passedMs: number;
  /** When a probe succeeded again; undefined if none did. */
  readonly recoveredMs: number | undefined;
}

interface Probe {
  readonly op: number;
  readonly isOk: boolean;
  readonly fromMs: number;
  readonly toMs: number;
}

/** A service that has not passed a probe yet is still starting, and has no outage. */
export function probeOutages(history: History, faults: readonly FaultRecord[]): ProbeOutage[] {
  const outages: ProbeOutage[] = [];
  for (const [service, probes] of probesByService(history)) {
    const passes = probes.flatMap(({ isOk }, i) => (isOk ? [i] : []));
    for (const [i, pass] of passes.entries()) {
      const next = passes[i + 1] ?? probes.length;
      for (const [first, last] of faultFreeSpans(probes.slice(pass + 1, next), faults))
        outages.push({
          service,
          ops: [first.op, last.op],
          fromMs: first.toMs,
          toMs: last.fromMs,
          passedMs: probes[pass]!.fromMs,
          recoveredMs: probes[next]?.toMs,
        });
    }
  }
  return outages.filter(({ fromMs, toMs }) => toMs > fromMs);
}

/** The first and the last probe of each period between faults. */
function faultFreeSpans(probes: readonly Probe[], faults: readonly FaultRecord[]): [Probe, Probe][] {
  const isFaultFree = (first: Probe, last: Probe): boolean =>
    faults.every(({ atMs, untilMs }) => atMs > last.toMs || (untilMs ?? Infinity) <= first.fromMs);
  const spans: [Probe, Probe][] = [];
  for (const probe of probes) {
    const span = spans.at(-1);
    if (span !== undefined && isFaultFree(span[0], probe)) span[1] = probe;
    else if (isFaultFree(probe, probe)) spans.push([probe, probe]);
  }
  return spans;
}

function probesByService(history: History): Map<NodeId, Probe[]> {
  const probes = new Map<NodeId, Probe[]>();
  for (const { index, type, f, value, timeNs } of history) {
    if (type !== 'invoke' || f !== 'probe') continue;
    const [completion, outcome] = [history.pairOf(index), history.outcomeOf(index)];
    const { service } = (value ?? {}) as Partial<ServiceProbe>;
    if (service === undefined || completion === NONE || outcome === 'info') continue;
    if (!probes.has(service)) probes.set(service, []);
    const toMs = history.timeNsAt(completion) / 1e6;
    probes.get(service)!.push({ op: index, isOk: outcome === 'ok', fromMs: timeNs / 1e6, toMs });
  }
  return probes;
}
