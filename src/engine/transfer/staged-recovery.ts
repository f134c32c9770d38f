/**
 * A simulated seed may have a recovery period of minutes, which costs little there. A real run gets that
 * period in stages, as a real seed of a soak does, and ends once the system has recovered and lacks nothing.
 */
import type { Catalog } from '../../catalog.ts';
import { DEFAULT_BOUND_MS } from '../../core/liveness/excuses.ts';
import { lastRecovery, type RecoveryPeriod, type Scenario } from '../../core/scenario.ts';
import { assemble } from '../../run/assemble.ts';
import { canResumeRecovery, REAL_STEPS_S } from '../seeds/slow-recovery.ts';

export interface StagedRecovery {
  readonly scenario: Scenario;
  readonly longerRecoveries: readonly RecoveryPeriod[];
}

/** Undefined if the run needs the whole period at once. */
export async function stagedRecovery(whole: Scenario, catalog: Catalog): Promise<StagedRecovery | undefined> {
  const firstS = DEFAULT_BOUND_MS / 1000;
  // A declared bound and fault-free periods are checked against the period as it is.
  const isFixed = whole.recoverWithinS !== undefined || whole.quiet !== undefined;
  if (isFixed || whole.recoveryS <= firstS || !(await canResumeRecovery(whole, catalog))) return undefined;
  if ((await assemble(whole, catalog)).workload.recoversWithoutLoad) return undefined;
  const stepsS = [...REAL_STEPS_S.filter((each) => each < whole.recoveryS), whole.recoveryS];
  return {
    scenario: { ...whole, recoveryS: firstS, shortRecovery: true },
    longerRecoveries: stepsS.map((recoveryS) => ({ ...lastRecovery(whole), recoveryS })),
  };
}
