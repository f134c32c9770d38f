/** Says why some functions of a run never succeeded, if the reason may be chance and not a defect. */

import { isRejection } from '../core/errors.ts';
import { type FaultRecord, lastHealMs } from '../core/faults/fault-record.ts';
import type { History } from '../core/history/history.ts';
import { NS_PER_MS } from '../core/time.ts';
import type { CheckResult } from '../core/verdict/verdict.ts';

interface Run {
  readonly history: History;
  readonly faults: readonly FaultRecord[];
}

/**
 * `only-rejected`: the system evaluated and rejected each such function, as it may a compare-and-set.
 * `untested`: the others were never invoked while the system was up and free of faults.
 */
export function neverSucceededCode(
  { checker, stats }: CheckResult,
  run: Run,
): 'only-rejected' | 'untested' | undefined {
  const untested = (stats?.untested ?? []) as readonly string[];
  if (checker !== 'stats' || untested.length === 0) return undefined;
  const byF = (stats?.byF ?? {}) as Record<string, { errors?: Record<string, number> }>;
  const unserved = untested.filter((f) => !Object.keys(byF[f]?.errors ?? {}).some(isRejection));
  if (unserved.length === 0) return 'only-rejected';
  const tried = functionsTriedWhileHealthy(run);
  return tried === undefined || unserved.some((f) => tried.has(f)) ? undefined : 'untested';
}

/** The functions invoked after the first success and the last heal; undefined without a success. */
function functionsTriedWhileHealthy({ history, faults }: Run): Set<string> | undefined {
  const healedNs = lastHealMs(faults) * NS_PER_MS;
  let tried: Set<string> | undefined;
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i)) continue;
    const type = history.typeAt(i);
    if (type === 'ok') tried ??= new Set();
    else if (type === 'invoke' && history.timeNsAt(i) >= healedNs) tried?.add(history.fAt(i));
  }
  return tried;
}
