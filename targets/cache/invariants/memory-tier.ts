/** The memory tier behaves like a map that evicts by its policy, and only to make room. */
import { after, around, before, type Check } from '../../shared/invariants/calls.ts';
import type { Cache } from '../caching/cache.ts';
import { JITTER_RATIO } from '../caching/entries.ts';
import { settingsOf } from '../settings.ts';
import { BLOCK_BYTES, type Range } from '../tiers/blocks.ts';
import { type EntryInfo, SLOT_BYTES, SLOTS_MIN } from '../tiers/memory.ts';
import { NONE } from '../tiers/slot-lists.ts';
import { referencePolicyOf } from './reference-policies.ts';

/** The memory that an entry takes, given the total length of its key and value. */
export function footprintOf(length: number): number {
  return SLOT_BYTES + BLOCK_BYTES * (Math.ceil(length / BLOCK_BYTES) || 1);
}

function textOf({ bytes, start, end }: Range): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
}

export function watchMemoryTier(cache: Cache, check: Check): void {
  const { env, entries } = cache.inspect();
  const { memory } = entries;
  const { memoryBytes, ttlMs, policy: policyName } = settingsOf(env);
  const policy = referencePolicyOf(policyName);
  const slots = new Map<string, number>();
  const stored = new Map<number, { readonly key: string; readonly bytes: number }>();
  let [usedBytes, capacity] = [0, 0];
  let inserting: { readonly key: string; readonly bytes: number } | null = null;
  const find = memory.find.bind(memory);

  after(memory, 'find', (slot, range) => {
    const key = textOf(range);
    const expected = slots.get(key) ?? NONE;
    check(slot === expected, () => `key ${key} was found in slot ${slot} instead of ${expected}`);
  });

  before(memory, 'touch', (slot) => {
    check(env.monotonic() < memory.expiresMsOf(slot), 'an expired entry was served');
    policy.hit(slot, memory.hashOf(slot));
  });

  before(memory, 'remove', (slot) => {
    const entry = stored.get(slot);
    check(entry !== undefined, 'a free slot was removed');
    if (entry === undefined) return;
    if (inserting !== null && inserting.key !== entry.key) {
      check(usedBytes + inserting.bytes > memoryBytes, 'an entry was evicted although there was room');
      check(slot === policy.victim(), () => `key ${entry.key} was evicted against the ${policyName} policy`);
    }
    policy.removed(slot);
    stored.delete(slot);
    slots.delete(entry.key);
    usedBytes -= entry.bytes;
  });

  /** A mistake here costs hit rate or speed long before it changes a victim. */
  function checkShape(): void {
    const actual = memory.inspect();
    const [sizes, expected] = [`${actual.policy.segmentSizes?.()}`, `${policy.segmentSizes?.()}`];
    check(sizes === expected, () => `the policy's segments have ${sizes} entries instead of ${expected}`);
    check(stored.size <= actual.buckets, 'the hash table has not grown with its entries');
  }

  function checkInfo(slot: number, { version, lease, load, knownMs, expiresMs }: EntryInfo): void {
    const isSame =
      memory.versionOf(slot) === version &&
      memory.leaseOf(slot) === lease &&
      memory.loadOf(slot) === load &&
      memory.knownMsOf(slot) === knownMs &&
      memory.expiresMsOf(slot) === expiresMs;
    check(isSame, 'the metadata of an entry differs from what was stored');
    const ratio = (expiresMs - knownMs) / ttlMs;
    const isInRange = ratio > 1 - JITTER_RATIO - 1e-6 && ratio < 1 + 1e-6;
    check(isInRange || !Number.isFinite(knownMs), () => `an entry lives for ${ratio} times ttlMs`);
  }

  after(memory, 'renew', (_, slot, info) => checkInfo(slot, info));

  around(memory, 'put', (put, ...args) => {
    const [range, value, info] = args;
    const key = textOf(range);
    const entry = { key, bytes: footprintOf(key.length + (value === null ? 0 : value.end - value.start)) };
    inserting = entry;
    const isStored = put(...args);
    inserting = null;
    const slot = find(range);
    check(!slots.has(key), 'a replaced entry was kept');
    check(isStored === entry.bytes <= memoryBytes, 'an entry is stored if and only if it fits the budget');
    check(isStored === (slot !== NONE), 'an entry is found if and only if it was stored');
    if (slot === NONE) return isStored;
    if (stored.size === capacity) {
      capacity = Math.max(SLOTS_MIN, 2 * capacity);
      policy.grow(capacity);
    }
    check(slot < capacity && !stored.has(slot), () => `slot ${slot} of ${capacity} is not free`);
    stored.set(slot, entry);
    slots.set(key, slot);
    usedBytes += entry.bytes;
    policy.added(slot, memory.hashOf(slot));
    checkInfo(slot, info);
    checkShape();
    const read = entries.valueAt(slot);
    const isSame =
      read === null || value === null
        ? read === value
        : Buffer.compare(read, value.bytes.subarray(value.start, value.end)) === 0;
    check(isSame, () => `the value of key ${key} differs from what was stored`);
    check(memory.bytes === usedBytes, () => `entries of ${usedBytes} bytes count as ${memory.bytes}`);
    check(usedBytes <= memoryBytes, () => `${usedBytes} bytes exceed the budget`);
    return isStored;
  });

  around(entries, 'invalidate', (invalidate, key, version) => {
    const slot = entries.find(key);
    const isCurrent = slot !== NONE && memory.versionOf(slot) >= version;
    invalidate(key, version);
    check(
      isCurrent === (entries.find(key) !== NONE),
      'an invalidation must remove exactly the older versions',
    );
  });
}
