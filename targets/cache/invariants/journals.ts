/** A node recovers the result of a prefix of its updates, which includes all that were durable. */
import { crc32 } from '../../../src/index.ts';
import { after, around, before, type Check, type ProcessMonitor } from '../../shared/invariants/calls.ts';
import type { Cache } from '../caching/cache.ts';
import type { Unflushed } from '../caching/unflushed.ts';
import type { Message } from '../messages.ts';
import type { BackingStore } from '../store/backing-store.ts';

/** The updates of one disk, across restarts. A null value is a removal. */
export interface JournalHistory {
  readonly updates: { readonly key: string; readonly value: string | null; readonly position: number }[];
  /** How many of them are known to be durable. */
  durable: number;
}

function digestOf(value: Uint8Array | null): string {
  return value === null ? 'none' : `${crc32(value, 0, value.length)}`;
}

/** Discards the lost updates. Returns false if no prefix has the result that `read` reports. */
function recoverTo(history: JournalHistory, read: (key: string) => string | null): boolean {
  const { updates } = history;
  const recovered = new Map(updates.map(({ key }) => [key, read(key)]));
  const differing = new Set([...recovered.keys()].filter((key) => recovered.get(key) !== null));
  let longest = differing.size === 0 ? 0 : -1;
  for (const [i, { key, value }] of updates.entries()) {
    if (value === recovered.get(key)) differing.delete(key);
    else differing.add(key);
    if (differing.size === 0) longest = i + 1;
  }
  if (longest < history.durable) return false;
  // What was recovered need not be synced yet, so it counts as durable only with the next update.
  updates.length = longest;
  for (let i = history.durable; i < longest; i++) updates[i] = { ...updates[i]!, position: Number.NaN };
  return true;
}

function followDurable(
  history: JournalHistory,
  journal: { readonly durable: number },
  isRunning: () => boolean,
): ProcessMonitor<Message> {
  const { updates } = history;
  return {
    afterTurn() {
      if (history.durable === updates.length || !isRunning()) return;
      for (let i = history.durable; i < updates.length; i++)
        if (updates[i]!.position <= journal.durable) history.durable = i + 1;
    },
  };
}

export function watchRecords(
  store: BackingStore,
  history: JournalHistory,
  check: Check,
): ProcessMonitor<Message> {
  const { records } = store.inspect();
  let latest = 0;

  function read(name: string): string | null {
    const key = name.slice(1);
    const [item, owner] = [records.get(key), records.ownerOf(key)];
    if (name[0] === 'v') return item === undefined ? null : `${item.version} ${digestOf(item.value)}`;
    return owner === undefined ? null : `${owner.cache} ${owner.epoch}`;
  }

  function onUpdate(key: string, value: string | null): void {
    check(records.latest > latest, 'an update did not get a new version');
    check(read(key) === value, 'an update was not applied');
    latest = records.latest;
    history.updates.push({ key, value, position: records.position });
  }

  after(records, 'set', (version, key, value) =>
    onUpdate(`v${key}`, value && `${version} ${digestOf(value)}`),
  );
  after(records, 'grantOwnership', (epoch, key, cache) => onUpdate(`o${key}`, `${cache} ${epoch}`));
  after(records, 'reclaim', (_, key) => onUpdate(`o${key}`, null));

  const durability = followDurable(history, records, () => store.isRunning);
  let isRecovered = false;
  return {
    afterTurn() {
      if (!isRecovered && store.isRunning) {
        isRecovered = true;
        latest = records.latest;
        check(recoverTo(history, read), 'the store recovered a state that lacks durable updates');
      }
      durability.afterTurn?.();
    },
  };
}

export function watchUnflushed(cache: Cache, history: JournalHistory, check: Check): ProcessMonitor<Message> {
  const { entries, writeBehind } = cache.inspect();
  const { journal, owned } = writeBehind.inspect();
  const textOf = ({ epoch, count, value }: Unflushed) => `${epoch} ${count} ${digestOf(value)}`;

  after(journal, 'set', (position, key, update) =>
    history.updates.push({ key, value: textOf(update), position }),
  );

  around(journal, 'remove', (remove, key) => {
    const { size } = journal;
    remove(key);
    if (journal.size < size) history.updates.push({ key, value: null, position: journal.position });
  });

  // The disk tier is recovered right after the journal.
  before(entries, 'recover', () => {
    const read = (key: string) => (owned.has(key) ? textOf(owned.get(key)!) : null);
    check(recoverTo(history, read), 'the cache recovered a state that lacks durable updates');
  });

  return followDurable(history, journal, () => cache.isRunning);
}
