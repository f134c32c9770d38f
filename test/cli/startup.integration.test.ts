/** The command and its workers load their own modules, which must change nothing but the time. */
import { readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { Script } from 'node:vm';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { scriptText } from '../../src/startup/conversion.ts';
import { ModuleTable } from '../../src/startup/module-table.ts';
import { register } from './faulty-register.ts';
import { COMMAND, User } from './user.ts';

const DIST = path.join(COMMAND, '../..');

async function run(user, words, nodeOptions = []) {
  const options = { cwd: user.dir, env: { XDG_CACHE_HOME: path.join(user.dir, 'cache') } };
  return execa(process.execPath, [...nodeOptions, COMMAND, ...words.split(' '), '--json'], options);
}

it("gives the same run with Node's loader, an empty cache and a full one, which it does not write again", async () => {
  const user = new User();
  const directory = path.join(user.dir, 'cache/faultline/code');
  const written = () => readdirSync(directory).map((name) => statSync(path.join(directory, name)).mtimeMs);
  const traceHash = async (nodeOptions) =>
    JSON.parse((await run(user, 'test raft -t 2 -r 20 -s 1', nodeOptions)).stdout).traceHash;
  const expected = await traceHash(['--enable-source-maps']);
  expect(written).toThrow('ENOENT');
  expect(await traceHash()).toBe(expected);
  const before = written();
  expect(await traceHash()).toBe(expected);
  expect(written()).toEqual(before);
  await run(user, 'cache --clear');
  expect(written).toThrow('ENOENT');
});

it("shares one SDK with a user's module and its packages, in the command and in a worker", async () => {
  const user = new User({
    'node_modules/imports/package.json': '{"type":"module","main":"index.js"}',
    'node_modules/imports/index.js': "export { History } from 'faultline';",
    'node_modules/requires/index.js': "exports.History = require('faultline').History;",
    't.mjs': `
      import { History as own } from 'faultline';
      import { History as imported } from 'imports';
      import { History as required } from 'requires';
      const running = globalThis[Symbol.for('faultline.loader')].require('file://${DIST}/src/index.js').History;
      console.error(process.send ? 'worker' : 'command', new Set([own, imported, required, running]).size);
      ${register()}`,
  });
  symlinkSync(path.dirname(DIST), path.join(user.dir, 'node_modules/faultline'));
  const { stderr } = await run(user, 'soak ./t.mjs --seeds 1 --jobs 1 --nemesis none -t 2 --no-report');
  expect(new Set(stderr.match(/^(command|worker) \d$/gm))).toEqual(new Set(['command 1', 'worker 1']));
});

it('can compile every module that exports something, without parsing it first', () => {
  const table = new ModuleTable(path.join(DIST, 'bundle/modules.txt'), () => expect.unreachable());
  const files = readdirSync(DIST, { recursive: true }).filter((file) =>
    /^(?!tools\/|.*\/testing\/).*\.js$/.test(file),
  );
  expect(files).toContain('src/index.js');
  for (const file of files) {
    const source = readFileSync(path.join(DIST, file), 'utf8');
    const conversion = table.conversionOf(source);
    // Only the entry point of a process, which Node loads, may have top-level await.
    if (conversion.exports.length > 0)
      expect(() => new Script(scriptText(source, conversion)), file).not.toThrow();
  }
});
