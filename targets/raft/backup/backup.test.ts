import { describe, expect, it } from 'vitest';
import { BadInputError, PartWriter, Writer } from '../../../src/index.ts';
import { allOf, SimGroup } from '../testing/sim-group.ts';
import { BackupReader, BackupWriter, type Extent } from './backup-file.ts';
import { BackupOpener, type OpenedBackup } from './operator.ts';
import type { RestorePoint } from './recovery.ts';

interface Taken extends Extent {
  readonly bytes: Uint8Array;
}

/** Small segments and frequent snapshots, so that there are several of each. */
const SMALL = { snapshotEntries: 16, trailingEntries: 16, segmentBytes: 2000 };

async function backUp(group: SimGroup, since?: Extent): Promise<Taken> {
  let pieces: Uint8Array[] = [];
  const extent = await group.until<Extent | BadInputError>((done) =>
    group.operator.backUp(
      { begin: () => (pieces = []), write: (bytes) => pieces.push(bytes.slice()), end: done },
      since,
    ),
  );
  if (extent instanceof BadInputError) throw extent;
  return { ...extent, bytes: Buffer.concat(pieces) };
}

function opened(backups: readonly Pick<Taken, 'bytes'>[], until?: RestorePoint): OpenedBackup {
  const opener = new BackupOpener({ retainedRevisions: 100 }, until);
  let last: OpenedBackup | undefined;
  for (const { bytes } of backups) {
    for (let at = 0; at < bytes.length; at += 999) opener.push(bytes.subarray(at, at + 999));
    last = opener.end();
  }
  return last!;
}

async function restore(group: SimGroup, backup: OpenedBackup, force = false): Promise<void> {
  const error = await group.until<BadInputError | null>((done) =>
    group.operator.restore(backup, { force }, done),
  );
  if (error !== null) throw error;
}

/** Writes consecutive numbers, starting at `from`, to 20 keys in rotation. */
async function fill(group: SimGroup, from: number, count = 50): Promise<void> {
  for (let i = from; i < from + count; i++) await group.write({ f: 'put', key: `k${i % 20}`, value: i });
}

/** The error as an operator sees it. */
async function errorOf(attempt: () => unknown): Promise<string> {
  try {
    await attempt();
  } catch (error) {
    if (error instanceof BadInputError) return `${error.code}: ${error.message}`;
    throw error;
  }
  return 'none';
}

describe('a backup', () => {
  it('restores leases, which then expire without a change of leader', async () => {
    const old = new SimGroup(1, SMALL);
    await old.write({ f: 'grant', ttlMs: 5000 }, { f: 'put', key: 'held', value: 1, lease: 'granted' });
    const fresh = new SimGroup(2, SMALL);
    await restore(fresh, opened([await backUp(old)]));
    const allAfter = async (ms) => {
      const { time } = fresh.cluster;
      await fresh.until((done) => time.wakeAt(time.nowNs() + ms * 1e6, done));
      return fresh.all();
    };
    expect(await allAfter(4000)).toEqual({ held: 1 });
    expect(await allAfter(2000)).toEqual({});
  });

  it('restores into a new group, which continues from there', async () => {
    const old = new SimGroup(1, SMALL);
    await fill(old, 0);
    const backup = await backUp(old);
    const all = await old.all();
    await fill(old, 100);

    const fresh = new SimGroup(2, SMALL);
    await restore(fresh, opened([backup]));
    expect(await fresh.all()).toEqual(all);
    // Watchers of the old group must not mistake new revisions for ones that they have seen.
    expect((await fresh.read()).revision).toBeGreaterThan((await old.read()).revision);
    await fill(fresh, 200);
    const after = await fresh.all();
    const { process } = fresh.cluster.faults;
    process.kill(['n1', 'n2', 'n3']);
    process.start(['n1', 'n2', 'n3']);
    expect(await fresh.all()).toEqual(after);
  });

  it('restores to any index that an incremental backup covers', async () => {
    const group = new SimGroup(3, SMALL);
    await fill(group, 0, 20);
    const full = await backUp(group);
    const states: [index: number, all: Record<string, unknown>][] = [];
    for (let i = 0; i < 5; i++) {
      await fill(group, 100 * i, 3);
      states.push([await group.index(), await group.all()]);
    }
    const later = await backUp(group, full);
    for (const [index, all] of states) {
      const { store, extent } = opened([full, later], { index });
      expect(extent.index).toBe(index);
      expect(allOf(store)).toEqual(all);
    }
    // The incremental backup was taken after that time, so it is skipped.
    const { extent } = opened([full, later], { timeMs: later.timeMs - 1 });
    expect(extent.index).toBe(full.index);
    expect(opened([full, later]).extent.index).toBe(later.index);
  });

  it('restores to a time before any number of later backups', async () => {
    const group = new SimGroup(3);
    const backups: Taken[] = [];
    const states = [];
    for (let day = 0; day < 4; day++) {
      await fill(group, 100 * day, 3);
      backups.push(await backUp(group, backups.at(-1)));
      states.push(await group.all());
    }
    expect(backups.map(({ timeMs }) => allOf(opened(backups, { timeMs }).store))).toEqual(states);
    const [monday, tuesday, wednesday, thursday] = backups;
    // The missing backup may have been taken before that time.
    expect(() => opened([monday, tuesday, thursday], { timeMs: wednesday.timeMs })).toThrow('are missing');

    // Its node's clock is behind, but it builds on a backup that is skipped.
    const pieces = [];
    const writer = new BackupWriter({ ...thursday, timeMs: 0 }, (bytes) => pieces.push(bytes.slice()));
    const onCommand = (applied) => writer.commands([applied]);
    new BackupReader({ onExtent() {}, onState() {}, onCommand }).push(thursday.bytes);
    writer.end();
    const skewed = [monday, tuesday, wednesday, { bytes: Buffer.concat(pieces) }];
    expect(allOf(opened(skewed, { timeMs: tuesday.timeMs }).store)).toEqual(states[1]);
  });

  it('is restored even if any one node is killed during the restore', async () => {
    const group = new SimGroup(4, SMALL);
    const { process } = group.cluster.faults;
    await fill(group, 0);
    const backup = await backUp(group);
    const all = await group.all();
    for (const node of ['n1', 'n2', 'n3']) {
      await fill(group, 100, 7);
      const restored = restore(group, opened([backup]));
      process.kill([node]);
      await restored;
      expect(await group.all()).toEqual(all);
      process.start([node]);
    }
  });

  it('is rejected with a clear message if it is unusable', async () => {
    const group = new SimGroup(5, SMALL);
    await fill(group, 0);
    const full = await backUp(group);
    await fill(group, 0, 5);
    const second = await backUp(group, full);
    await fill(group, 0, 5);
    const third = await backUp(group, second);
    const other = new SimGroup(6);
    await fill(other, 0, 5);
    const foreign = await backUp(other);
    const flipped = { bytes: Uint8Array.from(full.bytes) };
    flipped.bytes[full.bytes.length >> 1]! ^= 1;
    const newer = new PartWriter(0);
    newer.add(new Writer().u8(0).string('faultline-raft-backup').varint(2).bytesView());
    const attempts = {
      newer: () => opened([{ bytes: newer.take() }]),
      flipped: () => opened([flipped]),
      cut: () => opened([{ bytes: full.bytes.subarray(0, -20) }]),
      empty: () => opened([{ bytes: new Uint8Array(0) }]),
      'another file': () => opened([{ bytes: new TextEncoder().encode('{"key": "value"}, and so on') }]),
      'no full backup': () => opened([second]),
      gap: () => opened([full, third]),
      'two groups': () => opened([full, { ...foreign }]),
      'too late': () => opened([full], { timeMs: full.timeMs - 1 }),
      'another group': () => restore(other, opened([full])),
      'log of another group': () => backUp(other, full),
    };
    const errors: Record<string, string> = {};
    for (const [name, attempt] of Object.entries(attempts)) {
      const text = await errorOf(attempt);
      errors[name] = text.replace(full.group, 'A').replace(foreign.group, 'B');
    }
    expect(errors).toMatchInlineSnapshot(`
      {
        "another file": "backup-damaged: not a raft backup, or its header is corrupt",
        "another group": "backup-unrelated: the backup belongs to group A, not to group B; to overwrite it, add '{"force": true}'",
        "cut": "backup-incomplete: the backup is truncated or corrupt after byte 897",
        "empty": "backup-damaged: not a raft backup, or its header is corrupt",
        "flipped": "backup-damaged: the backup is corrupt after byte 403",
        "gap": "backup-gap: log entries 53 to 58 are missing from the backups",
        "log of another group": "backup-unrelated: the backup belongs to group A, not to group B",
        "newer": "backup-newer: the backup has format 2, but this version supports only 1: upgrade faultline",
        "no full backup": "backup-gap: a full backup must come first, but this one starts after entry 52",
        "too late": "backup-gap: the full backup is newer than the restore point: use an earlier one",
        "two groups": "backup-unrelated: the backup belongs to group B, not to group A",
      }
    `);
    await restore(other, opened([full]), true);
    expect(Object.keys(await other.all())).toHaveLength(20);
  });

  it('cannot be incremental once the log has been compacted', async () => {
    const group = new SimGroup(7, { ...SMALL, trailingEntries: 0 });
    const full = await backUp(group);
    await fill(group, 0, 60);
    expect(await errorOf(() => backUp(group, full))).toContain('take a full backup');
  });
});
