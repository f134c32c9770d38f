/** The journal record for the result of an anti-entropy join. */
import type { Reader, Writer } from '../../../src/index.ts';
import type { VersionVector } from '../../shared/version-vector.ts';
import { readDots, writeDots } from '../data/early-removals.ts';
import type { Change, Dot } from '../data/entry.ts';
import { readEntry, writeEntry } from '../data/object-codec.ts';
import { vector } from './batch.ts';

export interface Merged {
  readonly changes: readonly Change[];
  /** The peer's causal context: its version vector and its early removals. */
  readonly seen: VersionVector;
  readonly early: readonly Dot[];
}

export function writeMerged({ changes, seen, early }: Merged, to: Writer): void {
  vector.encode(seen, to);
  writeDots(early, to);
  for (const { name, slot, replaces, entry } of changes) {
    writeDots(replaces, to.string(name).string(slot));
    to.bool(entry !== null);
    if (entry !== null) writeEntry(entry, to);
  }
}

export function readMerged(from: Reader): Merged {
  const seen = vector.decode(from);
  const early = readDots(from);
  const changes: Change[] = [];
  while (from.remaining > 0) {
    const [name, slot, replaces] = [from.string(), from.string(), readDots(from)];
    changes.push({ name, slot, replaces, entry: from.bool() ? readEntry(from) : null });
  }
  return { changes, seen, early };
}
