/** The supported CRDTs, and inference of a key's type from its operations. */
import { type History, type Key, NONE } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { keyPrefix } from '../lib/describe-op.ts';
import { parseReplicaRead } from '../lib/replica-read.ts';

export const CRDT_TYPES = [
  'g-counter',
  'pn-counter',
  'g-set',
  'or-set',
  'lww-register',
  'mv-register',
] as const;
export type CrdtType = (typeof CRDT_TYPES)[number];
export type TypeOfKey = (key: Key | undefined) => CrdtType;

/** The type of a key of the `crdt` workload: `or-set-1` is an OR-set. Targets derive it in the same way. */
export function crdtTypeOf(key: Key | undefined): CrdtType {
  const type = CRDT_TYPES.find((each) => String(key).startsWith(`${each}-`));
  if (type === undefined) throw new RangeError(`the key ${key} names no replicated data type`);
  return type;
}

/** The update functions of each type. */
export const UPDATES: Readonly<Record<CrdtType, readonly string[]>> = {
  'g-counter': ['increment'],
  'pn-counter': ['increment', 'decrement'],
  'g-set': ['add'],
  'or-set': ['add', 'remove'],
  'lww-register': ['write'],
  'mv-register': ['write'],
};

export const UPDATE_FS: ReadonlySet<string> = new Set(Object.values(UPDATES).flat());

/** How one key was used. */
interface Use {
  readonly fs: Set<string>;
  /** True if some successful read returned a non-list value. */
  hasPlainReads: boolean;
}

/**
 * The type of each key, or an error message naming a key that has none and why. Other functions are ignored.
 */
export function typesByKey(
  history: History,
  given: CrdtType | TypeOfKey | undefined,
): ReadonlyMap<Key | undefined, CrdtType> | string {
  const types = new Map<Key | undefined, CrdtType>();
  for (const [key, use] of usesByKey(history)) {
    // The type of a key that is never updated cannot be inferred.
    if (use.fs.size === 0 && given === undefined) continue;
    const type = typeof given === 'function' ? given(key) : (given ?? typeOf(use));
    if ([...use.fs].every((f) => UPDATES[type].includes(f))) types.set(key, type);
    else return `${keyPrefix(key)}${[...use.fs].sort().join(', ')} are not updates of one ${type}`;
  }
  return types;
}

function usesByKey(history: History): Map<Key | undefined, Use> {
  const uses = new Map<Key | undefined, Use>();
  eachClientOp(history, ({ index, completion, outcome }) => {
    const f = history.fAt(index);
    if (f !== 'read' && !UPDATE_FS.has(f)) return;
    const key = history.keyAt(index);
    const use = uses.get(key) ?? { fs: new Set<string>(), hasPlainReads: false };
    uses.set(key, use);
    if (f !== 'read') use.fs.add(f);
    else if (outcome === 'ok' && completion !== NONE && !use.hasPlainReads) {
      use.hasPlainReads = !Array.isArray(parseReplicaRead(history.valueAt(completion)).value);
    }
  });
  return uses;
}

/** Infers the type from usage: a set with no removes is grow-only, and so on. */
function typeOf({ fs, hasPlainReads }: Use): CrdtType {
  if (fs.has('write')) return hasPlainReads ? 'lww-register' : 'mv-register';
  if (fs.has('remove') || fs.has('add')) return fs.has('remove') ? 'or-set' : 'g-set';
  return fs.has('decrement') ? 'pn-counter' : 'g-counter';
}
