import { expect, it } from 'vitest';
import type { Disk } from '../../../src/index.ts';
import type { Informer } from '../api/informer.ts';
import type { Backup } from '../databases.ts';
import { DiskVault, fileOf, locationFor } from './vault.ts';

const backup = (letter: string, revision: number, status = {}) =>
  ({ metadata: { uid: letter.repeat(36), resourceVersion: String(revision) }, status }) as Backup;

it.each([
  ['of a complete backup', backup('a', 3), 1, true],
  ['of another attempt at it', backup('a', 3), 2, false],
  ['of an attempt that may be in progress', backup('b', 8), 1, true],
  ['of one that has failed', backup('b', 6), 1, false],
  ['of a backup that was deleted', backup('c', 2), 1, false],
  ['of one that this node has not seen yet', backup('d', 11), 1, true],
])('garbage collection of a chunk %s', (_, source, attempt, isRetained) => {
  const files = new Set(['api-log', fileOf(locationFor(source, attempt), 0)]);
  const disk: Partial<Disk> = {
    list: (done) => done(null, [...files]),
    remove: (file) => files.delete(file),
  };
  const known = [backup('a', 5, { location: locationFor(backup('a', 3), 1) }), backup('b', 8)];
  new DiskVault(disk as Disk).clear({ revision: 10, list: () => known } as unknown as Informer);
  expect(files.size).toBe(isRetained ? 2 : 1);
});
