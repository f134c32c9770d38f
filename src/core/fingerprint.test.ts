import { expect, it } from 'vitest';
import { fingerprintChanges } from './fingerprint.ts';

const host = (files, others = {}) => ({
  files: Object.entries(files).map(([path, sha256]) => ({ path, sha256 })),
  cpu: { model: 'A', features: ['avx', 'sse'] },
  kernel: '6.1',
  ...others,
});

it('names the files, the CPU, its features and the kernel that differ', () => {
  const then = host({ '/db': '1', '/libc': '2', '/libz.1': '3' });
  const cpu = { model: 'B', features: ['sse', ...'abcdefgh'] };
  expect(
    fingerprintChanges(then, host({ '/db': '4', '/libc': '2', '/libz.2': '5' }, { cpu, kernel: '7' })),
  ).toEqual([
    'other content in: /db',
    'used only then: /libz.1',
    'used only now: /libz.2',
    'CPU A then, B now',
    'CPU features missing now: avx',
    'CPU features added: a, b, c, d, e, f and 2 more',
    'kernel 6.1 then, 7 now',
  ]);
});

it('sees no change in a file that has moved, or that only one run got to use', () => {
  expect(fingerprintChanges(host({ '/ci/db': '1' }), host({ '/my/db': '1' }))).toEqual([]);
  expect(fingerprintChanges(host({ '/db': '1', '/repair': '2' }), host({ '/db': '1' }))).toEqual([]);
  expect(fingerprintChanges(undefined, host({ '/db': '1' }))).toEqual([]);
});
