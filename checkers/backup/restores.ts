/**
 * Checks that a restored state equals the last backup taken by the same process. Only an indeterminate update
 * may have changed it since. Concurrent restores are not checked, because their order is unknown; neither is
 * the restore of a backup that had not completed when the first restore was invoked.
 */

import { type History, type Key, type Mismatch, NONE, type ProcessId } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { inWords } from '../lib/mismatch.ts';
import { changeText } from '../lib/revisions/explain.ts';
import type { KnownChanges } from '../lib/revisions/known-changes.ts';
import type { Change, Operations, State } from '../lib/revisions/operations.ts';

/** Finds `wrong-restore`. */
export function checkRestores(history: History, operations: Operations, changes: KnownChanges): void {
  const processOf = ({ index }: State) => history.processAt(index);
  const latest = new Map(operations.states.map((backup) => [processOf(backup), backup]));
  for (const restored of aloneAmong(history, operations.restores)) {
    const backup = latest.get(processOf(restored));
    const difference =
      backup === undefined ? withoutBackup(restored) : differenceOf(backup, restored, changes);
    if (difference === undefined) continue;
    const { findings, explain } = changes;
    const other = (backup ?? restored).index;
    findings.add('wrong-restore', () =>
      explain.evidence(restored, difference.text, difference.mismatch, other),
    );
  }
}

/**
 * Restores during which no other restore can have taken effect, of backups completed before the first
 * restore.
 */
function aloneAmong(history: History, restores: readonly State[]): State[] {
  const spans: { readonly index: number; readonly end: number }[] = [];
  const backedUpAt = new Map<ProcessId, number>();
  eachClientOp(history, ({ index, completion, outcome }) => {
    const f = history.fAt(index);
    const end = outcome === 'info' || completion === NONE ? history.length : completion;
    if (f === 'restore' && outcome !== 'fail') spans.push({ index, end });
    if (f === 'backup' && outcome === 'ok') backedUpAt.set(history.processAt(index), end);
  });
  return restores.filter(({ index, completion }) => {
    const isLate = (backedUpAt.get(history.processAt(index)) ?? 0) > spans[0]!.index;
    return (
      !isLate &&
      spans.every((other) => other.index === index || other.index > completion || other.end < index)
    );
  });
}

interface Difference {
  readonly text: string;
  readonly mismatch: Mismatch;
}

function withoutBackup({ index }: State): Difference {
  const mismatch = inWords(
    `the result of operation ${index}`,
    'a failure, as it has no backup',
    'a restored state',
  );
  return { text: 'has no backup', mismatch };
}

/** Describes the first difference. */
function differenceOf(
  backup: State,
  restored: State,
  { updates, keys }: KnownChanges,
): Difference | undefined {
  const had = byKey(backup);
  const has = byKey(restored);
  for (const key of new Set([...keys, ...has.keys()])) {
    const [before, after] = [had.get(key), has.get(key)];
    const isSame = before?.[0] === after?.[0] && before?.[2] === after?.[2];
    const late =
      after === undefined ? updates.uncertainDelete(key, restored) : updates.madeBy(after, restored);
    if (isSame || (late !== undefined && late.revision === undefined)) continue;
    const [described, was] = [after, before].map((item) =>
      item === undefined ? 'nothing' : JSON.stringify(item[2]),
    );
    return {
      text: `shows ${described} in key ${key}, where its backup, operation ${backup.index}, had ${was}`,
      mismatch: inWords(`key ${key} after the restore`, changeText(before), changeText(after)),
    };
  }
  return undefined;
}

function byKey({ items }: State): ReadonlyMap<Key, Change> {
  return new Map(items.map((item) => [item[1], item]));
}
