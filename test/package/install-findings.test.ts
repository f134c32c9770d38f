import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { isInstalled } from '../../tools/install-findings.mjs';
import { scratchDirectory } from '../setup/scratch.ts';

const LOCKED = { '': {}, a: { version: '2' }, b: { version: '2', optional: true } };

it.each([
  ['no installation', false, undefined],
  ['a missing package', false, { b: LOCKED.b }],
  ['another version', false, { a: { version: '1' } }],
  ['a missing optional package', true, { a: LOCKED.a }],
  ['the locked versions', true, { a: LOCKED.a, b: LOCKED.b }],
])('with %s, isInstalled is %s', (_, expected, installed) => {
  const dir = scratchDirectory('faultline-findings-');
  const write = (file, packages) => writeFileSync(path.join(dir, file), JSON.stringify({ packages }));
  mkdirSync(path.join(dir, 'node_modules'));
  write('package-lock.json', LOCKED);
  if (installed) write('node_modules/.package-lock.json', installed);
  expect(isInstalled(dir)).toBe(expected);
});
