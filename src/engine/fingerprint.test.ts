import { hash } from 'node:crypto';
import { realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { fingerprintField } from './fingerprint.ts';

const dir = realpathSync(scratchDirectory('faultline-fingerprint-'));

it('adds nothing to a run without native programs', () => {
  expect(fingerprintField([])).toEqual({});
});

it('hashes a program again when it has been rebuilt, and omits one that is gone', () => {
  const file = path.join(dir, 'server');
  for (const content of ['first', 'the second']) {
    writeFileSync(file, content);
    const { fingerprint } = fingerprintField([file, file, path.join(dir, 'gone')]);
    expect(fingerprint.files).toEqual([{ path: file, sha256: hash('sha256', content) }]);
  }
});
