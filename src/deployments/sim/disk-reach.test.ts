import { expect, it } from 'vitest';
import { diskReachResult } from './disk-reach.ts';

/** The counts are writes and syncs. */
function use([writes, syncs], shared, isNative = true) {
  return {
    node: 'n1',
    isNative,
    own: { writes, syncs },
    shared: { writes: shared[0], syncs: shared[1] },
    sharedPath: '/var/lib/app/db',
  };
}

const DATABASE = use([500, 100], [0, 0]);

it.each([
  ['never syncs its data elsewhere', [use([0, 0], [200, 0])], 'unknown'],
  ['syncs its data elsewhere, and logs to its disk', [use([900, 0], [200, 200])], 'unknown'],
  ['syncs its data elsewhere, beside a database', [DATABASE, use([0, 0], [200, 200])], 'unknown'],
  ['is a Node program with shared files', [use([0, 0], [200, 200], false)], true],
  ['logs elsewhere, beside a database', [DATABASE, use([0, 0], [900, 0])], undefined],
  ['syncs a lock file elsewhere at each start', [use([500, 100], [24, 12])], undefined],
  ['writes only a process id', [use([0, 0], [3, 0])], undefined],
])('a node that %s', (_, nodes, valid) => {
  expect(diskReachResult(nodes)?.valid).toBe(valid);
});
