import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { listFiles } from './contained-file.ts';
import { writeDisk } from './disk-export.ts';

const file = (name, text = '') => ({ type: 'file', path: [name], content: Buffer.from(text) });

it('keeps any name inside the directory', () => {
  const dir = scratchDirectory('faultline-disk-');
  writeDisk(path.join(dir, 'out'), '..', [file('..'), file('../../x'), file('')]);
  expect(readdirSync(dir)).toEqual(['out']);
  expect(listFiles(path.join(dir, 'out'))).toEqual(['%2E%2E/%', '%2E%2E/%2E%2E', '%2E%2E/..%2F..%2Fx']);
});

it('never replaces a file', () => {
  const dir = scratchDirectory('faultline-disk-');
  expect(() => writeDisk(dir, 'n1', [file('a/b', 'first'), file('a%2Fb', 'second')])).toThrow('cannot write');
  expect(readFileSync(path.join(dir, 'n1', 'a%2Fb'), 'utf8')).toBe('first');
});
