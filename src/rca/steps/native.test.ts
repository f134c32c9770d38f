import { expect, it } from 'vitest';
import { fileSteps } from './file-steps.ts';
import { nativeNodesOf, withBurstsFolded, withoutNativeReads } from './native.ts';

const call = (ms, name, path, more = {}) => ({
  kind: 'file',
  node: 'db',
  timeNs: ms * 1e6,
  call: name,
  paths: [path],
  stack: [],
  ...more,
});

it("shows a native node's writes, one step of a burst, and none of its reads", () => {
  const page = { offset: 0, data: new Uint8Array(8192) };
  const actions = withoutNativeReads([
    { kind: 'native', node: 'db' },
    call(0, 'create', 'pid'),
    { kind: 'ready', node: '' },
    call(1, 'read', 'table', page),
    call(2, 'read', 'config', { node: 'api', data: Buffer.from('text') }),
    call(3, 'write', 'wal', page),
    ...Array.from({ length: 100 }, (_, i) => call(1000 + i, 'fsync', `table-${i}`)),
    call(1100, 'fsync', 'wal', { error: 'EIO' }),
  ]);
  const native = nativeNodesOf(actions);
  const shown = withBurstsFolded(fileSteps(actions, native).steps, native).filter((step) => !step.isRoutine);
  expect(shown.map(({ title, body, notes }) => [title, body, ...notes].filter(Boolean))).toEqual([
    ['read config (4 bytes)', 'text'],
    ['write wal (8192 bytes)'],
    ['fsync table-0', 'followed by 99 more file operations until 1.099 s'],
    ['fsync wal fails with EIO'],
  ]);
});
