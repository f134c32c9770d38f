import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, vi } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { CodeCache } from './code-cache.ts';
import { convert } from './convert.ts';
import { ModuleLoader } from './module-loader.ts';
import { ModuleTable } from './module-table.ts';

const LIBRARY = 'export const a = 1, b = 2; export default 3;';

function project(main) {
  const directory = scratchDirectory('faultline-modules-');
  const all = { 'package.json': '{"type":"module"}', 'lib.js': LIBRARY, 'main.js': main };
  for (const [name, text] of Object.entries(all)) writeFileSync(path.join(directory, name), text);
  const root = `${pathToFileURL(directory)}/`;
  const table = new ModuleTable(path.join(directory, 'absent'), convert);
  const beforeOutsideFile = vi.fn();
  const loader = new ModuleLoader({ root, table, cache: new CodeCache(undefined), beforeOutsideFile });
  return { loader, url: `${root}main.js`, beforeOutsideFile };
}

/** Functions are called, and promises awaited. */
async function values(exports) {
  const entries = Object.entries(exports).map(async ([name, value]) => [
    name,
    await (typeof value === 'function' ? value() : value),
  ]);
  return JSON.parse(JSON.stringify(Object.fromEntries(await Promise.all(entries))));
}

it.each([
  "import c, { a, b as d } from './lib.js'; import * as all from './lib.js'; export { a, c, d as e, all };",
  "export const early = a; import { a } from './lib.js';",
  "export * from './lib.js'; export const a = 'own';",
  "export * as all from './lib.js'; export { default as c, a as default } from './lib.js';",
  'export const { a = 1, b: [c, , ...d], ...e } = { b: [1, 2, 3], f: 4 };',
  'export const early = f(); export default function f() { return typeof this }',
  'export default(1+2)*3',
  "const a = 1\nimport './lib.js'\n[a].map(String)\nexport { a } // the last line",
  "export default () => import /* lazy */ ('./lib' + '.js');",
  "export default [import.meta.url, import.meta.dirname, 'import.meta', /import(x)/.source];",
  "import path, { sep } from 'node:path'; export default path.join('a', sep, 'ü😀'); export const b = 1;",
  "import { is, string } from 'VALIBOT'; export default is(string(), 'a');",
  "import {\n a\n} from './lib.js'; export const b = () => /file:[^)]*/.exec(Error().stack);",
])('loads %j as Node does', async (source) => {
  const valibot = new URL('../../node_modules/valibot/dist/index.mjs', import.meta.url).href;
  vi.spyOn(Error, 'prepareStackTrace').mockImplementation((_, sites) => sites.join('\n'));
  const { loader, url } = project(source.replace('VALIBOT', valibot));
  const { __esModule: _, ...expected } = createRequire(url)('./main.js');
  expect(await values(await loader.import(url))).toEqual(await values(expected));
  vi.restoreAllMocks();
});

it('runs a module once, however it is requested', async () => {
  const { loader, url } = project("export { array as default } from 'valibot'; export const state = {};");
  const pending = [loader.import(url), loader.import(url)];
  const [first, second] = await Promise.all(pending);
  expect(second.state).toBe(first.state);
  expect(loader.require(url).state).toBe(first.state);
});

it("reports a missing package with Node's code, by which optional dependencies are recognized", async () => {
  const { loader, url } = project("import 'no-such-package';");
  await expect(loader.import(url)).rejects.toMatchObject({ code: 'ERR_MODULE_NOT_FOUND' });
});

it('announces a file that Node loads', async () => {
  const { loader, url, beforeOutsideFile } = project(
    `export default () => import('${project(LIBRARY).url}');`,
  );
  const main = await loader.import(url);
  expect(beforeOutsideFile).not.toHaveBeenCalled();
  expect((await main.default()).a).toBe(1);
  expect(beforeOutsideFile).toHaveBeenCalledOnce();
});

it.each(['export let a = 1;', 'let a = 1; export { a };'])(
  'rejects %j, whose importers would miss a change',
  (source) => {
    expect(() => convert(source)).toThrow('the export a must be a constant');
  },
);

it('converts only the sources that the table lacks', () => {
  const file = path.join(scratchDirectory('faultline-table-'), 'table');
  new ModuleTable(file, convert).write(file, [LIBRARY]);
  const spy = vi.fn(convert);
  const table = new ModuleTable(file, spy);
  const patched = LIBRARY.replace('b =', 'c =');
  expect([LIBRARY, patched].map((source) => table.conversionOf(source))).toEqual([
    convert(LIBRARY),
    convert(patched),
  ]);
  expect(spy.mock.calls).toEqual([[patched]]);
});
