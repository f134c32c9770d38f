/** The slab allocator reuses memory when it is safe and only then, and does not copy without need. */
import { after, around, before, type Check } from '../../shared/invariants/calls.ts';
import type { Allocation, Slabs } from '../storage/slabs.ts';

/** The ends of the turn of a release and of the next one. Until then, a reader may hold the bytes. */
const GRACE_TURNS = 2;

interface Usage {
  readonly buffer: Uint8Array;
  live: number;
  /** The turn since which it has had no allocation, and has not been the current slab. */
  idleSince: number;
}

/** Call before the first allocation. */
export function watchSlabs(slabs: Slabs, check: Check): void {
  const usages = new WeakMap<Uint8Array, Usage>();
  let turn = 0;
  let newest: Allocation | undefined;
  /** The last slab to have become idle since the current one was started. */
  let spare: Usage | undefined;
  const isReusable = ({ live, idleSince }: Usage) => live === 0 && turn - idleSince >= GRACE_TURNS;

  function retire({ slab }: Allocation): void {
    const usage = usages.get(slab.buffer)!;
    if (usage.live > 0) return;
    usage.idleSince = turn;
    spare = usage;
  }

  function onNewSlab(buffer: Uint8Array, size: number): void {
    const used = usages.get(buffer);
    const hasSpare = spare !== undefined && isReusable(spare) && spare.buffer.length >= size;
    if (used === undefined) check(!hasSpare, 'allocates memory, although a slab is free');
    else check(isReusable(used), 'reuses a slab that may still be read');
    check(newest === undefined || roomAfter(newest) < size, 'abandons a slab that has room');
    usages.set(buffer, { buffer, live: 0, idleSince: Number.POSITIVE_INFINITY });
    spare = undefined;
    if (newest !== undefined) retire(newest);
  }

  before(slabs, 'endTurn', () => turn++);
  after(slabs, 'allocate', (allocation, size) => {
    const { slab } = allocation;
    if (slab !== newest?.slab) onNewSlab(slab.buffer, size);
    usages.get(slab.buffer)!.live++;
    newest = allocation;
  });
  before(slabs, 'release', (allocation) => {
    usages.get(allocation.slab.buffer)!.live--;
    if (allocation.slab !== newest?.slab) retire(allocation);
  });
  around(slabs, 'extend', (extend, old, more) => {
    const usage = usages.get(old.slab.buffer)!;
    const { live } = usage;
    const fits = old === newest && roomAfter(old) >= more;
    newest = extend(old, more);
    const isSameSlab = newest.slab === old.slab;
    const isInPlace = isSameSlab && newest.bytes.byteOffset === old.bytes.byteOffset;
    check(isInPlace === fits, fits ? 'copies a chunk that has room to grow' : 'grows a chunk without room');
    check(usage.live === (isSameSlab ? live : live - 1), 'leaks the memory of a chunk that it has moved');
    return newest;
  });
}

function roomAfter({ slab, bytes }: Allocation): number {
  return slab.buffer.length - bytes.byteOffset - bytes.length;
}
