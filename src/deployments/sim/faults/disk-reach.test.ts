import { expect, it } from 'vitest';
import { diskReachResult } from './disk-reach.ts';

/** The counts are reads, writes, syncs and mappings. */
function use(own, shared, isNative = true) {
  const counts = ([reads, writes, syncs, maps = 0]) => ({ reads, writes, syncs, maps });
  return { node: 'n1', isNative, own: counts(own), shared: counts(shared), sharedPath: '/var/lib/app/db' };
}

const DATABASE = use([0, 500, 100], [0, 0, 0]);

it.each([
  ['never syncs its shared data', [use([0, 0, 0], [1, 200, 0])], 'unknown'],
  ['never syncs its shared data, and logs to its disk', [use([0, 900, 0], [1, 200, 0])], 'unknown'],
  ['syncs its shared data, and logs to its disk', [use([0, 900, 0], [0, 200, 200])], 'unknown'],
  ['syncs its shared data, beside a database', [DATABASE, use([0, 0, 0], [0, 200, 200])], 'unknown'],
  ['maps its shared data', [use([0, 900, 0], [0, 0, 0, 1])], 'unknown'],
  ['is a Node program with shared files', [use([0, 0, 0], [0, 200, 200], false)], true],
  ['writes a shared log', [DATABASE, use([0, 0, 0], [0, 900, 0])], undefined],
  ['syncs its disk, and renews a shared lease', [use([0, 500, 100], [50, 50, 0])], undefined],
  ['syncs a shared lock file at each start', [use([0, 500, 100], [0, 24, 12])], undefined],
  ['shares only the file with its process id', [use([0, 0, 0], [3, 3, 0])], undefined],
])('a node that %s', (_, nodes, valid) => {
  expect(diskReachResult(nodes)?.valid).toBe(valid);
});
