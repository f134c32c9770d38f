/** Parses, validates and formats the periods of `--earlier-recovery`, such as `10@5+reads`. */
import { BadInputError } from '../../core/errors.ts';
import { SCENARIO_RANGES } from '../../core/limits.ts';
import { parseDuration } from '../../core/quantity.ts';
import type { RecoveryPeriod, Scenario } from '../../core/scenario.ts';
import type { Workload } from '../../core/workload.ts';

export function parseRecoveryPeriod(text: string): RecoveryPeriod {
  const [, time = '', rate, reads] = /^([^@+]+)(?:@([^@+]+))?(\+reads)?$/.exec(text) ?? [];
  const recoveryS = parseDuration(time, 's');
  if (recoveryS === undefined) reject(`takes periods such as 10, 10@5 or 10@5+reads, not "${text}"`);
  return {
    recoveryS,
    ...(rate !== undefined && { recoveryRate: Number(rate) }),
    ...(reads !== undefined && { hasFinalReads: true }),
  };
}

export function formatRecoveryPeriod({ recoveryS, recoveryRate, hasFinalReads }: RecoveryPeriod): string {
  const rate = recoveryRate === undefined ? '' : `@${recoveryRate}`;
  return `${recoveryS}${rate}${hasFinalReads ? '+reads' : ''}`;
}

export function resolveEarlierRecoveries(
  periods: readonly RecoveryPeriod[],
  { recoveryS: lastS, nemeses }: Pick<Scenario, 'recoveryS' | 'nemeses'>,
  workload: Workload,
): Pick<Scenario, 'earlierRecoveries'> {
  if (periods.length === 0) return {};
  if (nemeses.length === 0) reject('needs faults, because a run without them has no recovery period');
  if (workload.recoversWithoutLoad) reject(`does not apply to ${workload.name}, which recovers without load`);
  const { min, max } = SCENARIO_RANGES.rate;
  for (const [i, { recoveryS, recoveryRate = max, hasFinalReads }] of periods.entries()) {
    if (!(recoveryS > 0 && recoveryS <= (periods[i + 1]?.recoveryS ?? lastS)))
      reject(`takes positive times in ascending order, up to the ${lastS} s of --recovery`);
    if (!(recoveryRate >= min && recoveryRate <= max)) reject(`takes rates from ${min} to ${max}`);
    if (hasFinalReads && !workload.hasRepeatableFinalReads)
      reject(`cannot repeat the final reads of ${workload.name}`);
  }
  return { earlierRecoveries: periods };
}

function reject(problem: string): never {
  throw new BadInputError('bad-option', `--earlier-recovery ${problem}`);
}
