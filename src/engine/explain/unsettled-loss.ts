/**
 * A real run may end at a stale read, before its recovery period can show whether the data that seems lost
 * comes back. Its simulated twin has that period. If the twin loses data, that loss is the greater harm.
 */
import { asFailure, type Failure, isSameType } from '../../core/reproduction.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import { anomaliesOf } from '../../views/seed.ts';

/** The anomaly of the simulated run that the real run has only suspected. */
export function settledLoss(
  real: Pick<StoredRun, 'result'>,
  simulated: Pick<StoredRun, 'result'>,
): Failure | undefined {
  const suspected = real.result!.results.flatMap(({ checker, excused }) =>
    excused?.by === 'missed-recovery' ? excused.anomalies.map(({ type }) => ({ checker, type })) : [],
  );
  const found = anomaliesOf(simulated.result!.results).find((anomaly) =>
    suspected.some((each) => isSameType(each, anomaly)),
  );
  return found && asFailure(found);
}
