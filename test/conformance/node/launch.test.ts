/** Ways to start a program, other than `node /absolute/script`. */
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { launched } from './harness.ts';
import { projectOf } from './project.ts';

const SHOW = 'console.log(JSON.stringify([process.env.A, process.env.B, ...process.argv.slice(2)]));';
const FILES = {
  'show.js': SHOW,
  'json.mjs': "import manifest from './package.json'; console.log(manifest.name);",
  'counted.mjs': "export default ++globalThis.count + import.meta.url.split('/').pop();",
  'awaiting.mjs': "import counted from './counted.mjs'; export default counted + (await ++globalThis.count);",
  'counted.cjs': 'module.exports = ++globalThis.count;',
  'zero.cjs': 'globalThis.count = 0;',
  'query.mjs': `import './zero.cjs'; import first from './counted.mjs?a'; console.log(first);
    for (const name of ['counted.mjs', 'awaiting.mjs', 'counted.cjs'])
      for (const suffix of ['?a', '', '?b=/%20', '#c', '?a', '?'])
        console.log((await import('./' + name + suffix)).default);
    console.log(import.meta.resolve('./counted.mjs?a#b').split('/').pop());
    console.log(await import('./absent.mjs?a').catch((error) => error.code));`,
  'polyfill.mjs': `await new Promise((resolve) => setTimeout(resolve, 1));
    BigInt.prototype.toJSON = function () { return String(this); };
    setTimeout(() => { Error.stackTraceLimit += 1; console.log(JSON.stringify(1n)); });`,
  'debug.js': "console.log(['shop', 'app'].map((each) => require('util').debuglog(each).enabled));",
  'fail.js': 'process.exitCode = 3;',
  'sub/index.js': "console.log(require('path').basename(process.cwd()), process.env.npm_package_name);",
  'one.cjs': "process.env.A = (process.env.A ?? '') + 'one';",
  'two words.cjs': "process.env.A = (process.env.A ?? '') + 'two';",
  'late.mjs': "await 0; process.env.A += 'late';",
  'load.js': `process.loadEnvFile(); ${SHOW}`,
  '.env': '# comment\nA=file\nB="two words"\n',
  'more.env': 'A=more\nNODE_OPTIONS=--require ./one.cjs\n',
  'node_modules/.bin/tool': `#!/usr/bin/env node\n${SHOW}`,
  'node_modules/.bin/with-env': `#!/usr/bin/env node
    const [file, command, ...args] = process.argv.slice(2);
    const env = { ...process.env, ...require('util').parseEnv(require('fs').readFileSync(file, 'utf8')) };
    // Before the child exists, which may send the signal at once.
    process.on('SIGTERM', () => console.log('forwarded', child.kill(), child.killed));
    const child = require('child_process').spawn(command, args, { stdio: 'inherit', env: { ...env, P: process.pid } });
    child.on('exit', (code, signal) => { console.log(code, signal); process.exit(code ?? 9); });`,
  'term.js': 'process.kill(process.env.P); setTimeout(() => {}, 9000);',
  'package.json': JSON.stringify({
    name: 'shop',
    scripts: {
      start: 'node show.js',
      words: `A=$B node show.js 'a  b' "$B" $B \${MISSING:-8080} $MISSING ""`,
      prechain: 'node show.js pre',
      chain: 'npm run -s start -- nested && cd sub && exec node .',
      failing: 'node fail.js && node show.js',
      tool: 'env A=set tool --flag',
      wrapped: 'with-env .env node show.js x && with-env .env npm run -s failing',
      signalled: 'with-env .env node term.js',
      pipe: 'node show.js | cat',
      watch: 'nodemon show.js',
      build: 'tsc && node dist',
      loop: 'npm run loop',
    },
  }),
};

const simulate = async (commandLine, project, environment = {}, files = {}) =>
  launched(commandLine, { environment, projects: [project], files });

describe('as on Node:', () => {
  it.each([
    ['npm -s start -- x --y', {}],
    ['npm run -s words', { B: 'b  c' }],
    ['npm run -s chain', {}],
    ['npm run -s failing', {}],
    ['npm run -s tool', {}],
    ['npm run -s wrapped', {}],
    ['npm run -s signalled', {}],
    ['node show x', {}],
    ['node json.mjs', {}],
    ['node query.mjs', {}],
    ['node polyfill.mjs', {}],
    ['node debug.js', { NODE_DEBUG: 'other,sh*' }],
    ['node --env-file=.env show.js', { A: 'environment' }],
    ['node --env-file .env --env-file=more.env show.js', {}],
    ['node --import ./late.mjs -r ./one.cjs show.js', { NODE_OPTIONS: '--no-warnings -r "./two words.cjs"' }],
  ])('%s %o', async (command, env) => {
    const cwd = projectOf(FILES);
    await execa('chmod', ['+x', 'node_modules/.bin/tool', 'node_modules/.bin/with-env'], { cwd });
    const [program, ...args] = command.split(' ');
    const quiet = { npm_config_update_notifier: 'false', npm_config_logs_max: '0' };
    const real = await execa(program, args, { cwd, env: { ...env, ...quiet }, reject: false });
    const { stdout, stderr, status } = await simulate([program, ...args], cwd, env);
    expect([stdout.trim(), status], stderr).toEqual([real.stdout, real.exitCode]);
  });
});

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

it('the global WebSocket behaves as on Node', async () => {
  const script = new URL('./websocket.mjs', import.meta.url).pathname;
  const args = ['--experimental-websocket', script];
  const real = await execa(process.execPath, args);
  expect(real.stdout).toContain('close 4000');
  expect((await simulate(['node', ...args], projectOf({}))).stdout.trim()).toBe(real.stdout);
});
