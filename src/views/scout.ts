/** What the simulator has found for a real soak, and what became of it on the real deployment. */
import { type Warning, warning } from '../core/warnings/warning.ts';

/** One kind of anomaly that a simulated seed has shown. */
export interface ScoutedFailure {
  readonly checker: string;
  readonly type: string;
  readonly message: string;
  /** The command of the simulated run. */
  readonly reproduce: string;
  /** The real seeds that have followed a lead with this anomaly. */
  readonly realSeeds: readonly number[];
  /** A real seed has failed with this anomaly, or while it followed such a lead. */
  readonly hasRecurred: boolean;
}

export interface ScoutSummary {
  /** The simulated seeds. They are no part of the soak's totals or verdict. */
  readonly seeds: number;
  readonly failures: readonly ScoutedFailure[];
}

export function scoutWarnings(scout: ScoutSummary | undefined, on: string): Warning[] {
  return (scout?.failures ?? [])
    .filter(({ hasRecurred }) => !hasRecurred)
    .map(({ checker, type, message, reproduce, realSeeds }) =>
      warning('simulated-failure', {
        subject: `${checker} ${type}`,
        reason: `${checker}: ${message}`,
        on,
        attempts: realSeeds.length,
        command: reproduce,
      }),
    );
}
