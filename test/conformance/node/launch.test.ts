/** Ways to start a program, other than `node /absolute/script`. The integration test compares with Node. */
import { describe, expect, it } from 'vitest';
import { FILES, simulate } from './launch-project.ts';
import { projectOf } from './project.ts';

it('finds scripts, modules and environment files in the data directory first', async () => {
  const project = projectOf({ ...FILES, 'node_modules/p/index.js': "module.exports = 'package';" });
  const files = {
    'show.js': "process.loadEnvFile(); console.log(require('./config').port, require('p'), process.env.A);",
    'config.json': '{ "port": 80 }',
    '.env': 'A=data',
  };
  expect((await simulate(['node', 'show.js'], project, {}, files)).stdout).toBe('80 package data\n');
});

it.each([
  ['npm run pipe', {}, /shell syntax "\|"/],
  ['npm run watch', {}, /"nodemon"/],
  ['npm run build', {}, /runs tsc; build before/],
  ['npm run loop', {}, /without end/],
  ['npm run constructor', {}, /no script "constructor"/],
  ['npm install', {}, /runs no package script/],
  ['node --max-http-header-size=1 show.js', {}, /--max-http-header-size=1/],
  ['node --env-file=absent show.js', {}, /no environment file absent/],
  ['node -r absent show.js', {}, /no module absent/],
  ['node show.js', { NODE_OPTIONS: '--expose-gc' }, /--expose-gc/],
])('rejects %s %o by name', async (command, environment, message) => {
  await expect(simulate(command.split(' '), projectOf(FILES), environment)).rejects.toThrow(message);
});

describe('TypeScript', () => {
  it('follows the paths and baseUrl of a tsconfig.json and its base', async () => {
    const project = projectOf({
      'tsconfig.json': '{ "extends": "./config/base", /* none */ }',
      'config/base.json': `{ "compilerOptions": { "baseUrl": "../src", // "quoted"
        "paths": { "@lib/*": ["absent/*", "lib/*"], "@lib/deep/*": ["other/*"], "exact": ["lib/one.ts"], } } }`,
      'src/lib/one.ts': 'export const one: number = 1;',
      'src/other/two/index.ts': 'export const two = 2;',
      'src/main.ts': `import { one } from '@lib/one.js'; import { two } from '@lib/deep/two';
        import * as exact from 'exact'; import * as base from 'lib/one';
        console.log(one, two, exact.one, base.one);`,
    });
    expect((await simulate(['tsx', 'src/main.ts'], project)).stdout).toBe('1 2 1 1\n');
  });

  const DECORATED = {
    'tsconfig.json':
      '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
    'main.ts': 'const d = (_: object) => {};\n@d class A {}\nconsole.log("esbuild");',
  };
  // Each reports the options that it was given.
  const TYPESCRIPT = `exports.convertCompilerOptionsFromJson = (options) => ({ options });
    exports.transpileModule = (_, o) => ({ outputText: 'console.log("typescript", ' + o.compilerOptions.emitDecoratorMetadata + ')' });`;
  const SWC = `exports.transformSync = (_, o) => ({ code: 'console.log("swc", ' + o.jsc.transform.decoratorMetadata + ')' });`;

  it.each([
    ['ts-node main.ts', { 'node_modules/typescript/index.js': TYPESCRIPT }, 'typescript true'],
    ['node -r @swc-node/register main.ts', { 'node_modules/@swc/core/index.js': SWC }, 'swc true'],
    ['tsx main.ts', { 'node_modules/typescript/index.js': TYPESCRIPT }, 'esbuild'],
  ])('leaves decorator metadata to the compiler of %s', async (command, compiler, output) => {
    const { stdout } = await simulate(command.split(' '), projectOf({ ...DECORATED, ...compiler }));
    expect(stdout.trim()).toBe(output);
  });

  it('leaves CommonJS to the compiler of ts-node, which does not hoist imports', async () => {
    const typescript = TYPESCRIPT.replace(
      'o.compilerOptions.emitDecoratorMetadata',
      'JSON.stringify(o.compilerOptions.module)',
    );
    const project = projectOf({ 'main.ts': '', 'node_modules/typescript/index.js': typescript });
    expect((await simulate(['ts-node', 'main.ts'], project)).stdout).toBe('typescript commonjs\n');
  });

  const CONFIGURED = {
    'tsconfig.json': '{ "compilerOptions": { "target": "es2020", "paths": { "@/*": ["./main/*"] } } }',
    'other/tsconfig.json': '{ "compilerOptions": { "target": "es2022", "paths": { "@/*": ["./*"] } } }',
    'main/name.js': "exports.name = 'main';",
    'other/name.js': "exports.name = 'other';",
    'dist/main/name.js': "exports.name = 'built';",
    'main.ts':
      "import { name } from '@/name'; class A { field: number } console.log(name, 'field' in new A());",
    'plain.js': "console.log(require('@/name').name);",
  };

  it.each([
    ['tsx --tsconfig other/tsconfig.json main.ts', {}, 'other true'],
    ['tsx --tsconfig=tsconfig.json main.ts', { TSX_TSCONFIG_PATH: 'other/tsconfig.json' }, 'main false'],
    ['node --import tsx main.ts', { TSX_TSCONFIG_PATH: 'other/tsconfig.json' }, 'other true'],
    ['tsx main.ts', { TS_NODE_PROJECT: 'other' }, 'main false'],
    ['ts-node -r tsconfig-paths/register -P other main.ts', {}, 'other true'],
    [
      'node -r ts-node/register -r tsconfig-paths/register main.ts',
      { TS_NODE_PROJECT: 'other' },
      'other true',
    ],
    ['node -r tsconfig-paths/register plain.js', { TS_NODE_PROJECT: 'other/tsconfig.json' }, 'other'],
    ['node -r tsconfig-paths/register plain.js', { TS_NODE_BASEURL: 'dist' }, 'built'],
  ])('selects the configuration of %s %o', async (command, environment, output) => {
    const { stdout, stderr } = await simulate(command.split(' '), projectOf(CONFIGURED), environment);
    expect(stdout.trim(), stderr).toBe(output);
  });

  it('keeps the class fields that the compiler of ts-node emits, whatever the target', async () => {
    const typescript = `exports.convertCompilerOptionsFromJson = (options) => ({ options });
      exports.transpileModule = () => ({ outputText: 'console.log("field" in new (class { field })())' });`;
    const project = projectOf({ ...CONFIGURED, 'node_modules/typescript/index.js': typescript });
    expect((await simulate(['ts-node', 'main.ts'], project)).stdout).toBe('true\n');
  });

  it('passes TS_NODE_COMPILER_OPTIONS to the compiler', async () => {
    const project = projectOf({ ...DECORATED, 'node_modules/typescript/index.js': TYPESCRIPT });
    const environment = { TS_NODE_COMPILER_OPTIONS: '{ "emitDecoratorMetadata": false }' };
    expect((await simulate(['ts-node', 'main.ts'], project, environment)).stdout).toBe('typescript false\n');
  });

  it.each([
    [{ TS_NODE_PROJECT: 'absent.json' }, /no TypeScript configuration absent\.json/],
    [{ TS_NODE_COMPILER_OPTIONS: '{' }, /TS_NODE_COMPILER_OPTIONS is not JSON/],
  ])('names the mistake in %o', async (environment, message) => {
    await expect(simulate(['ts-node', 'main.ts'], projectOf(CONFIGURED), environment)).rejects.toThrow(
      message,
    );
  });

  it.each([
    ['ts-node -r ./option.js main.ts', 'section option main'],
    ['node -r ./option.js -r ts-node/register main.ts', 'option section main'],
    ['node register.js', 'section main'],
  ])('preloads the modules of the section ts-node for %s', async (command, output) => {
    const project = projectOf({
      ...CONFIGURED,
      'tsconfig.json':
        '{ "extends": "./config/base", "compilerOptions": { "paths": { "@/*": ["./main/*"] } } }',
      'config/base.json': '{ "ts-node": { "require": ["tsconfig-paths/register", "./section"] } }',
      'config/section.js': "console.log('section');",
      'option.js': "console.log('option');",
      'main.ts': "require('./plain.js');",
      'register.js': "require('ts-node/register'); require('./main.ts');",
    });
    const { stdout, stderr } = await simulate(command.split(' '), project);
    expect(stdout.trim().replaceAll('\n', ' '), stderr).toBe(output);
  });

  it('names decorator metadata if no compiler emits it', async () => {
    await expect(simulate(['ts-node', 'main.ts'], projectOf(DECORATED))).rejects.toThrow(
      /emitDecoratorMetadata/,
    );
  });
});

it.each([
  ['node -r ./trace.cjs main.mjs', 'plain'],
  ['node -r ./trace.cjs --loader=@opentelemetry/instrumentation/hook.mjs main.mjs', 'traced'],
  ['ts-node -r ./trace.cjs main.ts', 'traced'],
])('a hook on require leaves the imports of %s %s', async (command, output) => {
  const main = "import { kind } from 'p'; console.log(kind);";
  const project = projectOf({
    'node_modules/p/index.js': "exports.kind = 'plain';",
    'trace.cjs': `const { prototype } = require('module'), real = prototype.require;
      prototype.require = function (id) { return id === 'p' ? { kind: 'traced' } : real.call(this, id); };`,
    'main.mjs': main,
    'main.ts': main,
  });
  expect((await simulate(command.split(' '), project)).stdout.trim()).toBe(output);
});
