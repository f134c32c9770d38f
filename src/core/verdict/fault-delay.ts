/** The periods in which a real run did not inject the faults that its nemeses had due. */
import type { TimeSpan } from './verdict.ts';

export interface FaultDelay extends TimeSpan {
  /**
   * `withheld`: the system was left without faults, to recover and to serve. `prolonged`: the active faults
   * were kept, so that it could fail over and serve under them.
   */
  readonly kind: 'withheld' | 'prolonged';
}

export interface DelayTotals {
  readonly withheldMs: number;
  readonly prolongedMs: number;
}

export function delayTotals(delays: readonly FaultDelay[] = []): DelayTotals {
  const msOf = (wanted: FaultDelay['kind']): number =>
    Math.round(
      delays.reduce((ms, each) => ms + (each.kind === wanted ? each.untilNs - each.fromNs : 0), 0) / 1e6,
    );
  return { withheldMs: msOf('withheld'), prolongedMs: msOf('prolonged') };
}

/** Undefined if no fault was delayed. */
export function delayText({ withheldMs, prolongedMs }: DelayTotals): string | undefined {
  const seconds = (ms: number): string => `${Math.max(0.1, ms / 1000).toFixed(1)} s`;
  const parts = [
    ...(withheldMs > 0 ? [`withheld for ${seconds(withheldMs)} to let the system recover`] : []),
    ...(prolongedMs > 0 ? [`prolonged by ${seconds(prolongedMs)} to let the system serve under them`] : []),
  ];
  return parts.length === 0 ? undefined : `faults were ${parts.join(', and ')}`;
}
