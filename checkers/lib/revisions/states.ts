/** Checks that a state matches the store at its revision, that is, each key's last change by then. */

import type { Key } from '../../../src/index.ts';
import { inWords, unequal } from '../mismatch.ts';
import { changeText } from './explain.ts';
import type { Known, KnownChanges } from './known-changes.ts';
import type { Change, State } from './operations.ts';

/** Finds `wrong-state`. */
export function checkState(state: State, changes: KnownChanges): void {
  const { findings, explain } = changes;
  const items = new Map<Key, Change>(state.items.map((item) => [item[1], item]));
  const described = `returned the state at revision ${state.revision}, with`;
  if (items.size < state.items.length)
    findings.add('wrong-state', () =>
      explain.evidence(
        state,
        `${described} a key more than once`,
        unequal(
          `the number of entries in the state that operation ${state.index} returned`,
          items.size,
          state.items.length,
        ),
      ),
    );
  for (const key of changes.keys) {
    const item = items.get(key);
    const proof = proofAgainst({ state, key, item }, changes);
    if (proof === undefined) continue;
    findings.add('wrong-state', () => {
      const text = item === undefined ? `nothing in key ${key}` : `key ${key} as of revision ${item[0]}`;
      const truth = `operation ${proof.by.index} shows that revision ${proof.change[0]} had changed it`;
      const isFromFuture = item !== undefined && item[0] > state.revision;
      const mismatch = inWords(
        `key ${key} in the state at revision ${state.revision} that operation ${state.index} returned`,
        isFromFuture ? `no change after revision ${state.revision}` : changeText(proof.change),
        changeText(item),
      );
      return explain.evidence(state, `${described} ${text}, but ${truth}`, mismatch, proof.by.index);
    });
  }
}

interface StateItem {
  readonly state: State;
  readonly key: Key;
  readonly item: Change | undefined;
}

/** The change that the state should show for this key, or the one it shows and a later one. */
function proofAgainst({ state, key, item }: StateItem, changes: KnownChanges): Known | undefined {
  const last = changes.lastOf(key, state.revision);
  if (item !== undefined) {
    if (item[0] > state.revision) return changes.find(item);
    return last?.change[0] === item[0] ? undefined : last;
  }
  const isPresent = last !== undefined && last.change[2] !== null;
  return isPresent && changes.updates.uncertainDelete(key, state) === undefined ? last : undefined;
}
