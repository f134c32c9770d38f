/**
 * Runs one seed with a run directory. A sampled seed on a real deployment gets the same longer recovery
 * periods as a simulated one (see `slow-recovery.ts`), but a second real run is no replay of the first.
 */
import { messageOf } from '../../core/errors.ts';
import { withWholeRecovery } from '../../core/scenario.ts';
import { reasoned } from '../../core/verdict/reason.ts';
import { type RunOutcome, run as runScenario } from '../../run.ts';
import type { RecordedRun, SeedResult } from '../../views/seed.ts';
import type { Context, Position } from '../context.ts';
import { type Recording, recordedRun } from '../recorded-run.ts';
import { budgetedRun, withFittedTimeLimit } from './budgeted-seed.ts';
import { mayExtendRecovery, type SeedSpec, scenarioOf, unconfirmed, warnsOfOwnSchedule } from './seed.ts';
import type { SeedTimer } from './seed-timer.ts';
import { longerRecoveries, longRecoveryS } from './slow-recovery.ts';
import { excusedByWarmUp, explainingWarmUpMs } from './warm-up-control.ts';

export interface RecordedSeedOptions extends Recording {
  readonly position: Position | undefined;
  readonly timer?: SeedTimer | undefined;
}

export async function runRecorded(
  spec: SeedSpec,
  { timer, ...options }: RecordedSeedOptions,
  context: Context,
): Promise<{ readonly result: SeedResult; readonly run: RecordedRun; readonly isDropped?: true }> {
  const { catalog, observer, signal } = context;
  const subject =
    'scenario' in spec
      ? spec
      : { scenario: withFittedTimeLimit(await scenarioOf(spec, catalog), spec, timer) };
  const longer = mayExtendRecovery(spec) ? await longerRecoveries(subject.scenario, catalog) : [];
  const request = { ...subject, ...options, warnsOfSchedule: warnsOfOwnSchedule(spec) };
  const longest = longer.at(-1);
  const deciding = { ...withWholeRecovery(subject.scenario), ...longest };
  let provisional: SeedResult | undefined;
  const onExtend = (soFar: RunOutcome): void => {
    if (soFar.valid === false) provisional = unconfirmed(soFar, deciding);
  };
  const first = { ...request, longerRecoveries: longer, endsAtFailure: true, onExtend };
  const { seed, isCurable, isFinal, isDropped, failed, ...run } = await budgetedRun(first, timer, context);
  if (isDropped) return { result: seed, run, isDropped };
  const warmUpMs =
    mayExtendRecovery(spec) && seed.valid === false && failed && (await realWarmUpMs(failed, context));
  if (warmUpMs) {
    observer.note(`faultline: seed ${seed.seed} met a warm-up, so its invalid run counts as unknown`);
    return { result: excusedByWarmUp(seed, failed!, warmUpMs), run };
  }
  // The checks of an interrupted run neither confirm nor rule out an anomaly that waiting may cure.
  const undecided = isCurable && failed ? unconfirmed(failed, deciding) : provisional;
  if (undecided && !isFinal && run.result.evidence?.interrupted) return { result: undecided, run };
  // A second real run may pass by chance, so only a fault that outlasted the period casts doubt on the first.
  const { recoveryS } = seed.scenario;
  const hasLongFault = run.result.faults.some(
    ({ atMs, untilMs }) => (untilMs ?? atMs) - atMs > 1000 * recoveryS,
  );
  if (
    !isCurable ||
    !hasLongFault ||
    longest === undefined ||
    recoveryS >= (await longRecoveryS(seed.scenario, catalog))
  )
    return { result: seed, run };

  // The run could not continue, as after a drain, so only another one can wait longer.
  const period = `a recovery period of ${longest.recoveryS} s`;
  if (!signal.aborted) {
    observer.note(`faultline: seed ${seed.seed} runs again with ${period}, which may cure its anomaly`);
    const second = { ...request, scenario: deciding };
    const { seed: result, failed: _failed, ...again } = await recordedRun(second, context);
    const isDecided = again.isFinal || !again.result.evidence?.interrupted;
    if (result.valid === false && isDecided) return { result, run: again };
  }
  // The second run may have passed by chance, so the seed is not valid either.
  const message = `no run with ${period} confirmed this result: ${seed.reasons[0]}`;
  return { result: { ...seed, ...reasoned([{ code: 'unconfirmed', message }]), anomalies: [] }, run };
}

/** The control runs are not stored, so the failure remains the latest run. */
async function realWarmUpMs(failed: RunOutcome, context: Context): Promise<number | undefined> {
  const { catalog, observer, series, signal } = context;
  const subject = `faultline: seed ${failed.scenario.seed}`;
  try {
    return await explainingWarmUpMs(failed, (scenario) => {
      signal.throwIfAborted();
      observer.note(
        `${subject} may have met a warm-up; checking with a light load of ${scenario.timeLimitS} s`,
      );
      return runScenario({ scenario, catalog, signal, series });
    });
  } catch (thrown) {
    // A control that cannot run must not drop the failure.
    observer.note(`${subject} was not checked for a warm-up: ${messageOf(thrown)}`);
    return undefined;
  }
}
