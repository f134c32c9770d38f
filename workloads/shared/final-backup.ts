/**
 * A rebuild from the final backup rightly discards later writes. A generated run has none, but in an edited
 * plan, such as a shrunk one, a thread can fall behind until the backup has begun.
 */
import type { Checker, History } from '../../src/index.ts';

/** The checker of a rebuilt database's data. `write` is the function that changes the data. */
export function unlessWrittenAfterBackup(checker: Checker, write: string): Checker {
  return {
    ...checker,
    check(history, context) {
      const late = lateWrite(history, write);
      if (late === undefined) return checker.check(history, context);
      const summary = `operation ${late} wrote after the final backup had begun`;
      return { checker: checker.name, valid: 'unknown', summary, anomalies: [] };
    },
  };
}

/** The invocation of a write that the backup may lack, if the database was rebuilt. */
function lateWrite(history: History, write: string): number | undefined {
  let hasBegun = false;
  let isRebuilt = false;
  let late: number | undefined;
  for (const { index, type, f } of history) {
    if (type === 'invoke') {
      hasBegun ||= f === 'back-up';
      isRebuilt ||= f === 'rebuild';
    } else if (hasBegun && f === write && type !== 'fail') late ??= history.pairOf(index);
  }
  return isRebuilt ? late : undefined;
}
