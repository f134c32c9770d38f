/** A user's module loads as it would in Node, in a project that does not have faultline installed. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { compiledPath, ROOT } from '../deployments/linux/paths.ts';

const LOADER = pathToFileURL(compiledPath(fileURLToPath(new URL('./module.ts', import.meta.url)))).href;
const PROJECT = realpathSync(mkdtempSync(path.join(tmpdir(), 'faultline-project-')));
afterAll(() => rmSync(PROJECT, { recursive: true }));

const FILES = {
  // Like most database drivers: CommonJS, exports that Node cannot detect, and files read at run time.
  'node_modules/driver/index.js': `
    const api = { Emitter: require('events'), version: require('fs').readFileSync(__dirname + '/VERSION', 'utf8') };
    module.exports = api;`,
  'node_modules/driver/VERSION': '7',
  'node_modules/dual/package.json': JSON.stringify({
    exports: { module: './bundlers.js', import: './esm.mjs', require: './cjs.cjs' },
  }),
  'node_modules/dual/bundlers.js': "export const kind = 'module';",
  'node_modules/dual/esm.mjs': "await 0; export const kind = 'import';",
  'node_modules/dual/cjs.cjs': "exports.kind = 'require';",
  'node_modules/portable/index.js': "exports.name = require('events').name;",
  'lib/where.ts': 'export const directory: string = import.meta.dirname;',
  'lib/where.cjs': "exports.directory = __dirname; exports.self = require.resolve('./where.cjs');",
  'a.ts': `
    import driver, { version } from 'driver';
    import { kind } from 'dual';
    import { majorityOf } from 'faultline';
    import { soak } from 'faultline/testing';
    import { directory } from './lib/where';
    export default [driver.version, version, kind, majorityOf(5), typeof soak, directory] as const;`,
  'a.mjs': `#!/usr/bin/env node
    import { createRequire } from 'node:module';
    const require = createRequire(import.meta.url);
    const optional = () => import('not-installed');
    export default [(await import('driver')).default.version, require('dual').kind, import.meta.filename, typeof optional];`,
  'a.cjs': `
    const { majorityOf } = require('faultline');
    const name = 'dri' + 'ver'.slice(0);
    module.exports = [require(name).version, require('dual').kind, majorityOf(3), __filename, require('./lib/where.cjs')];`,
  'compiled.cjs': "Object.defineProperty(exports, '__esModule', { value: true }); exports.default = 'inner';",
  'throws.ts': 'type A = 1;\n\nfunction connect() {\n  throw new Error("no database");\n}\nconnect();',
  'missing.mjs': "import 'not-installed';",
  'entry-point.mjs': "import 'faultline/nothing';",
  'drivers.ts': `import { Client } from 'pg'; import Redis from 'ioredis'; import * as mysql from 'mysql2/promise';
    export default [Client, Redis, mysql.createPool].map((each: unknown) => typeof each);`,
  'drivers.mjs': `import pg from 'pg'; import { Redis } from 'ioredis'; import mysql from 'mysql2';
    export default [pg.Client, Redis, mysql.createPool].map((each) => typeof each);`,
  'drivers.cjs': `const drivers = [require('pg').Client, require('ioredis'), require('mysql2').createPool];
    module.exports = drivers.map((each) => typeof each);`,
  'standalone.mjs': "import { name } from 'portable'; export default name;",
};
for (const [name, text] of Object.entries(FILES)) {
  mkdirSync(path.dirname(path.join(PROJECT, name)), { recursive: true });
  writeFileSync(path.join(PROJECT, name), text);
}

for (const name of ['pg', 'ioredis', 'mysql2'])
  symlinkSync(path.join(ROOT, 'node_modules', name), path.join(PROJECT, 'node_modules', name));

/** In plain Node: the test runner has a module loader of its own. */
async function evaluate(expression: string): Promise<unknown> {
  const script = `import { bundleWhole, importUser } from '${LOADER}';
    console.log(JSON.stringify(await (${expression}).then((m) => m.default, (error) => error.message)));`;
  const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', script], { cwd: PROJECT });
  return JSON.parse(stdout);
}

const at = (name: string) => path.join(PROJECT, name);

describe("a user's module", () => {
  it.each([
    ['a.ts', ['7', '7', 'import', 3, 'function', at('lib')]],
    ['a.mjs', ['7', 'require', at('a.mjs'), 'function']],
    ['a.cjs', ['7', 'require', 2, at('a.cjs'), { directory: at('lib'), self: at('lib/where.cjs') }]],
    ['compiled.cjs', 'inner'],
  ])('%s sees its packages and its own location', async (file, expected) => {
    expect(await evaluate(`importUser('${file}')`)).toEqual(expected);
  });

  it.each([
    ['throws.ts', /could not be loaded: no database, at connect \(throws\.ts:4:9\)/],
    ['missing.mjs', /missing\.mjs:1:8: Could not resolve "not-installed"; install it/],
    ['entry-point.mjs', /there is no "faultline\/nothing"; the entry points are faultline, /],
  ])('%s fails with the position of the error', async (file, message) => {
    expect(await evaluate(`importUser('${file}')`)).toMatch(message);
  });

  it('imports pg, ioredis and mysql2 from TypeScript, ESM and CommonJS', async () => {
    const all = "Promise.all(['ts', 'mjs', 'cjs'].map((type) => importUser('drivers.' + type)))";
    const types = await evaluate(
      `${all}.then((modules) => ({ default: modules.flatMap((m) => m.default) }))`,
    );
    expect(types).toEqual(Array(9).fill('function'));
  });

  it('runs without its CommonJS packages once it is bundled for another machine', async () => {
    await evaluate("bundleWhole('standalone.mjs', 'out.mjs').then(() => ({ default: 0 }))");
    rmSync(at('node_modules/portable'), { recursive: true });
    expect(await evaluate("import('./out.mjs')")).toBe('EventEmitter');
  });
});
