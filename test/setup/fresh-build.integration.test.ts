/** No test runs against a stale `dist/`: the build notices every change. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { build, isCurrent } from '../../tools/build/build.mjs';

const root = mkdtempSync(path.join(tmpdir(), 'faultline-build-'));
afterAll(() => rmSync(root, { recursive: true }));

const at = (file: string) => path.join(root, file);

function write(file: string, text: string) {
  mkdirSync(path.dirname(at(file)), { recursive: true });
  writeFileSync(at(file), text);
}

it('the build follows edited, deleted and broken sources, and restores its output', () => {
  const compilerOptions = { rootDir: '.', outDir: 'dist', types: [], lib: ['es5'], skipLibCheck: true };
  write(
    'tsconfig.build.json',
    JSON.stringify({ compilerOptions, include: ['src'], exclude: ['**/*.test.ts'] }),
  );
  write('src/a.ts', 'export const a = 1;');
  write('src/b.ts', 'export const b = 1;');
  expect(isCurrent(root)).toBe(false);
  expect(build(root)).toBe(true);
  write('src/a.test.ts', '');
  expect(isCurrent(root)).toBe(true);

  write('src/a.ts', 'export const a = 2;');
  expect(isCurrent(root)).toBe(false);
  rmSync(at('src/b.ts'));
  expect(build(root)).toBe(true);
  expect(existsSync(at('dist/src/b.js'))).toBe(false);

  rmSync(at('dist/src/a.js'));
  expect(isCurrent(root)).toBe(false);
  expect(build(root)).toBe(true);
  expect(readFileSync(at('dist/src/a.js'), 'utf8')).toContain('a = 2');

  write('src/a.ts', "export const a: number = 'text';");
  expect(build(root, 'ignore')).toBe(false);
  expect(isCurrent(root)).toBe(false);
  expect(build(root, 'ignore')).toBe(false);
});

it('tests import the modules that Node loads from dist/', () => {
  expect(createRequire(import.meta.url)('../../dist/src/catalog.js').Catalog).toBe(Catalog);
});
