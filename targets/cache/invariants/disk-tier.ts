/** The disk tier holds what was cached in its last files, and returns it unchanged. */
import { type ObservedCluster, type ObservedNode, Writer } from '../../../src/index.ts';
import { after, around, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Cache } from '../caching/cache.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import { FILES, HEAD_BYTES, NAME } from '../tiers/disk.ts';
import type { EntryInfo } from '../tiers/memory.ts';
import { NONE } from '../tiers/slot-lists.ts';
import { footprintOf } from './memory-tier.ts';

interface Expected {
  info: EntryInfo;
  readonly value: Uint8Array;
  /** Files count from 0 at each start. A recovered entry is in file -1 or an earlier one. */
  readonly file: number;
  readonly turn: number;
}

export function watchDiskTier(
  cache: Cache,
  { cluster, node }: { cluster: ObservedCluster<unknown>; node: ObservedNode<unknown> },
  check: Check,
): ProcessMonitor<Message> {
  const { env, entries } = cache.inspect();
  const { disk, memory } = entries;
  const { diskBytes, memoryBytes } = settingsOf(env);
  const fileBytes = Math.floor(diskBytes / FILES);
  const expected = new Map<string, Expected>();
  const writer = new Writer();
  let [file, written, turn] = [0, 0, 0];
  /** The bytes of the files that are complete. */
  const sizes: number[] = [];

  around(disk, 'recover', (recover, each, done) =>
    recover((key, entry) => {
      expected.set(key, { ...entry, file: -1, turn });
      each(key, entry);
      const fits = footprintOf(Buffer.byteLength(key) + entry.value.length) <= memoryBytes;
      check(
        disk.has(key) && fits === (entries.find(key) !== NONE),
        'a recovered entry does not warm the cache',
      );
      check(cache.leasedVersion(key) === null, 'a recovered entry is usable without revalidation');
    }, done),
  );

  after(entries, 'put', (_, ...[key, value, info]) => {
    expected.delete(key);
    if (value !== null) {
      const length = HEAD_BYTES + writer.clear().string(key).varint(info.version).bytes(value).length;
      if (length <= fileBytes) {
        expected.set(key, { info, value: value.slice(), file, turn });
        written += length;
      }
    }
    disk.has(key);
  });

  after(entries, 'invalidate', (_, key) => {
    expected.delete(key);
    disk.has(key);
  });

  // Revalidating an entry in memory also revalidates the same version on disk.
  after(cache.inspect().loads, 'onLoaded', (_, _store, { id, key, version, isSame }) => {
    const [slot, entry] = [entries.find(key), expected.get(key)];
    if (!isSame || slot === NONE || memory.loadOf(slot) !== id || entry?.info.version !== version) return;
    entry.info = { ...entry.info, load: id };
  });

  after(disk, 'has', (has, key) => {
    const entry = expected.get(key);
    if (entry === undefined) check(!has, () => `key ${key} should no longer be on disk`);
    else check(has || entry.file < 0, () => `key ${key} is missing from the disk tier`);
  });

  around(disk, 'read', (read, key, done) => {
    const entry = expected.get(key);
    const isWritten = entry !== undefined && entry.turn < turn;
    read(key, (found) => {
      if (entry !== undefined && expected.get(key) === entry) {
        if (found === null) {
          check(!isWritten || !cluster.isFaultFree, () => `key ${key} was lost from disk without a fault`);
          expected.delete(key);
        } else {
          const isSame =
            found.info.load === entry.info.load && Buffer.compare(found.value, entry.value) === 0;
          check(isSame, () => `key ${key} was read from disk with another value or lease`);
        }
      }
      done(found);
    });
  });

  return {
    afterTurn() {
      turn++;
      if (written === 0 || written < fileBytes) return;
      sizes.push(written);
      written = 0;
      file++;
      for (const [key, entry] of expected) if (entry.file <= file - FILES) expected.delete(key);
    },
    eventually() {
      for (const key of expected.keys()) disk.has(key);
      check(disk.size <= expected.size, 'the index of the disk tier has deleted entries');
      if (!cluster.isFaultFree) return;
      const files = [...node.files()].filter(([name]) => name.startsWith(NAME));
      const bytes = files.reduce((sum, [, size]) => sum + size, 0);
      const live = sizes.slice(1 - FILES).reduce((sum, size) => sum + size, written);
      check(bytes === live, () => `the disk tier has ${bytes} bytes of files instead of ${live}`);
    },
  };
}
