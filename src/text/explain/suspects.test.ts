import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { transformSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { instrumentedProgram } from '../../engine/explain/loader-hooks.ts';
import { Probes } from '../../rca/instrument/probes.ts';
import { HOOK } from '../../rca/instrument/sites.ts';
import { suspectsOf } from './suspects.ts';

it("quotes a default import by the source's name for it, and compares the responses", () => {
  const within = { name: 'load', file: 'test/fixtures/default-import.mjs', line: 3, lastLine: 3 };
  const site = { text: 'import_node_fs.default.existsSync(name)', line: 3, within };
  const blame = {
    suspects: [{ site, kind: 'false', responses: [98, 100] }],
    seeds: { runs: 1, failing: 1 },
    sample: 'seeds',
  };
  expect(suspectsOf(blame)[0].evidence).toMatch(/^With `files\.existsSync\(name\)` in line 3/);
  expect(suspectsOf(blame)[0].evidence).toContain('98 responses with the patch, and 100 without it');
});

/** The suspect for the condition `isLast`, in a program that was compiled from these lines. */
function suspectIn(lines) {
  const dir = mkdtempSync(path.join(tmpdir(), 'faultline-suspect-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const source = lines.join('\n');
  const { code } = transformSync(source, { loader: 'ts', sourcemap: 'inline', sourcefile: 'store.ts' });
  writeFileSync(path.join(dir, 'store.ts'), source);
  writeFileSync(path.join(dir, 'store.js'), code);
  const probes = new Probes();
  new Function(HOOK, instrumentedProgram(code, path.join(dir, 'store.js'), null))(probes);
  const site = probes.sites.find(({ text }) => text === 'isLast');
  const suspects = [{ site, kind: 'false', responses: [1, 1] }];
  return suspectsOf({ suspects, seeds: { runs: 1, failing: 1 }, sample: 'variants' })[0];
}

it('shows the whole function around the patched line, as it was written in TypeScript', () => {
  const method = [
    'take(',
    '  isLast: boolean,',
    '): number {',
    ...Array(12).fill('  this.count++;'),
    '',
    '  if (isLast) {',
    '    return 0;',
    '  }',
    '  return 1;',
    '}',
  ];
  const inClass = method.map((line) => line && `  ${line}`);
  const suspect = suspectIn(['type Unused = 1;', '', 'class Store {', ...inClass, '  other(): void {}', '}']);
  expect(suspect).toMatchObject({
    place: expect.stringMatching(/store\.ts:20$/),
    firstLine: 4,
    source: method,
  });
});

it('shows the lines around the patch of a very long function', () => {
  const filler = Array(100).fill('  count++;');
  const { source, firstLine } = suspectIn([
    'function f() {',
    ...filler,
    '  if (isLast) g();',
    ...filler,
    '}',
  ]);
  expect([source.length, source[102 - firstLine]]).toEqual([80, 'if (isLast) g();']);
});
