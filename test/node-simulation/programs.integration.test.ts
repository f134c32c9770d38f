/** What a user sees when a Node program or its target misbehaves, or uses more than the tutorial does. */
import { mkdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';

const TEST = 'test ./my-server.ts --on sim --time-limit 2 --rate 20 --seed 1 --no-report';

/** The code is the first line of the server, which may not move to the native runtime. */
const filesWith = (code: string, target = tutorial.target()) => ({
  'server.mjs': `${code}\n${tutorial.inMemory()}`,
  'my-server.ts': target.replace('run: [', 'nativeFallback: false, run: ['),
});

async function outcomeOf(files: Record<string, string>, options = '') {
  const user = new InProcessUser(files);
  const { exitCode, stdout, stderr } = await user.run(`${TEST} ${options}`);
  return { exitCode, output: stdout + stderr, log: () => user.read('runs/latest/logs/n1.log') };
}

const withCommand = (command: string) => tutorial.target().replace(/run: \[.*\],/, () => command);
const SERVER = "installFolder + '/server.mjs', host, String(PORT)";

describe('a program that', () => {
  it.each([
    [
      'throws at once',
      "throw new RangeError('early');",
      2,
      /before it opened port 8080.*RangeError: early.*server\.mjs:1:7/,
    ],
    [
      'throws later',
      'setTimeout(() => null.x, 1000);',
      1,
      /n1 exited unexpectedly.*TypeError.*server\.mjs:1:23/,
    ],
    ['exits', "setTimeout(() => { console.error('bye'); process.exit(3); }, 1000);", 1, /exit code 3.*bye/],
    ['ends at once, as a daemon does', 'process.exit(0);', 2, /exit code 0; .* must stay in the foreground/],
    ['never listens', 'await new Promise(() => setInterval(() => {}, 1000));', 2, /did not open port 8080/],
    ['has a syntax error', 'const = 1;', 2, /SyntaxError.*server\.mjs:1:7/],
    ['imports a missing package', "import 'not-installed';", 2, /Cannot find package 'not-installed'/],
    [
      'only probes a TLS socket, as got does',
      "import tls from 'tls'; import s from 'stream'; new tls.TLSSocket(new s.PassThrough())._handle._parentWrap;",
      0,
      /^VALID/,
    ],
    ['leaks timers', 'setInterval(() => setInterval(() => {}, 50), 50);', 0, /^VALID/],
    ['polls with setImmediate', 'const poll = () => setImmediate(poll); poll();', 0, /^VALID/],
    ['only imports child_process', "import { exec } from 'node:child_process'; void exec;", 0, /^VALID/],
    [
      'uses child_process, and catches the error',
      "import { exec } from 'node:child_process'; try { exec('true'); } catch {}",
      254,
      /child_process\.exec, used at server\.mjs:1:\d+, is not simulated; .*nativeFallback.*pass --on local/,
    ],
    [
      'reads the real clock',
      "setTimeout(() => new Function('return Date.now()')(), 1000);",
      2,
      /the real Date\.now was called at server\.mjs:1:\d+/,
    ],
    [
      'sets a real timer while it starts',
      "new Function('return this')().setTimeout(() => {});",
      2,
      /the real setTimeout was called at server\.mjs:1:\d+/,
    ],
    [
      'opens a real file',
      "setTimeout(() => new Function('return process')().getBuiltinModule('fs').stat('.', () => {}), 900);",
      2,
      /a real FSREQCALLBACK was created at server\.mjs:1:\d+/,
    ],
    [
      'violates an assertion',
      "import { always } from 'faultline'; setTimeout(() => always(false, 'it holds'), 500);",
      1,
      /assertions.*it holds/s,
    ],
  ])('%s', async (_, code, expectedExit, message) => {
    const { exitCode, output } = await outcomeOf(filesWith(code));
    expect(output).toMatch(message);
    expect(exitCode, output).toBe(expectedExit);
  });

  it('opens an unknown host', async () => {
    const code = "fetch('http://db.invalid/').catch((error) => console.log('got', error.cause.code));";
    const { exitCode, log } = await outcomeOf(filesWith(code));
    expect(log()).toMatch(/db\.invalid.*\n.*got ENOTFOUND/);
    expect(exitCode).toBe(0);
  });

  it('creates a global in a callback, which other nodes do not see', async () => {
    const sloppy = `const tick = () => { count = typeof count === 'undefined' ? 1 : count + 1; console.log('count', count); };
      setTimeout(tick, 100); setTimeout(tick, 900);`;
    const { log } = await outcomeOf(
      { ...filesWith("import './sloppy.cjs';"), 'sloppy.cjs': sloppy },
      '--nodes 3',
    );
    expect(log().match(/count \d+/g)).toEqual(['count 1', 'count 2']);
  });

  it('changes shared objects, which other nodes, its next start and faultline do not see', async () => {
    const code = `import { EventEmitter } from 'events'; import dc from 'diagnostics_channel';
      const own = process.pid;
      console.log('before', 'owner' in [], 'owner' in Reflect, EventEmitter.defaultMaxListeners);
      Object.defineProperty(Array.prototype, 'owner', { get: () => own });
      Reflect.owner = EventEmitter.defaultMaxListeners = own;
      process.env.TZ = own < 20000 ? 'Asia/Tokyo' : 'America/Lima';
      let received = 0;
      dc.subscribe('tick', () => received++);
      setTimeout(() => Object.defineProperty(String.prototype, 'owner', { value: own }), 10);
      setTimeout(() => {
        dc.channel('tick').publish();
        const seen = [[].owner, ''.owner, Reflect.owner, EventEmitter.defaultMaxListeners];
        const isOwnZone = new Date(0).getHours() === (own < 20000 ? 9 : 19);
        console.log('after', seen.every((each) => each === own), received, isOwnZone);
      }, 50);`;
    const { log } = await outcomeOf(
      filesWith(code),
      '--nodes 2 --nemesis kill --nemesis-interval 0.3 --recovery 1',
    );
    expect(new Set(log().match(/(before|after) .*/g))).toEqual(
      new Set(['before false false 10', 'after true 1 true']),
    );
    expect(log().match(/before/g)!.length).toBeGreaterThan(1);
    expect(['owner' in [], 'owner' in Reflect, new Date().constructor]).toEqual([false, false, Date]);
  });

  it('assigns to shared objects after it has loaded, which is as private', async () => {
    const code = `import { Hash } from 'crypto'; import events from 'events';
      const own = process.pid;
      const holders = [BigInt.prototype, Map.prototype, Hash.prototype, TextDecoder.prototype, Set.prototype];
      setTimeout(() => {
        console.log('before', holders.some((each) => 'owner' in each), events.defaultMaxListeners);
        BigInt.prototype.owner = Map.prototype['owner'] ??= own;
        Hash.prototype.owner = TextDecoder.prototype.owner = events.defaultMaxListeners = own;
      }, 10);
      setTimeout(() => Object.assign(Set.prototype, { owner: own }), 20);
      setTimeout(() => console.log('after', holders.every((each) => each.owner === own)), 50);`;
    const { log } = await outcomeOf(
      filesWith(code),
      '--nodes 2 --nemesis kill --nemesis-interval 0.3 --recovery 1',
    );
    expect(new Set(log().match(/(before|after) .*/g))).toEqual(new Set(['before false 10', 'after true']));
    expect(['owner' in new Map(), 'owner' in new TextDecoder()]).toEqual([false, false]);
  });

  it('needs a native addon', async () => {
    const files = {
      ...filesWith("import './native.cjs';"),
      'native.cjs': "require('./a.node');",
      'a.node': '',
    };
    const { exitCode, output } = await outcomeOf(files);
    expect(output).toMatch(/native addon \S+a\.node, required by \S+native\.cjs, .*"nativeFallback: false"/);
    expect(exitCode).toBe(254);
  });

  it('uses the decorators that its tsconfig.json selects', async () => {
    const { log } = await outcomeOf({
      ...filesWith("import './decorated.ts';"),
      'tsconfig.json': '{ "extends": "./base.json" }',
      'base.json': '{ /* legacy */ "compilerOptions": { "experimentalDecorators": true } }',
      'decorated.ts':
        "const d = (_: object, name: string) => console.log('on', name);\nclass A { @d m() {} }\nawait 0;",
    });
    expect(log()).toMatch(/ on m\n/);
  });

  it('is written in TypeScript, with stacks that point into its source', async () => {
    const user = new InProcessUser({
      ...filesWith('', withCommand("run: ['npx', 'tsx', installFolder + '/main.ts', host, String(PORT)],")),
      'main.ts':
        "import { where } from './lib/where.js';\nimport './server.mjs';\nconsole.log(await where());",
    });
    mkdirSync(`${user.dir}/lib`);
    user.write(
      'lib/where.ts',
      'enum A { B }\ntype C = A;\nexport const where = async (c: C = A.B) =>\n  new Error(A[c]).stack;',
    );
    expect((await user.run(TEST)).exitCode).toBe(0);
    expect(user.read('runs/latest/logs/n1.log')).toMatch(
      /Error: B\n.*lib\/where\.ts:4:3\)\n.*main\.ts:3:\d+\)\n.*listening/,
    );
  });
});

describe('a target that', () => {
  it('has files, a prepare step, a sidecar and an environment', async () => {
    const command = `run: ['node', '--enable-source-maps', ${SERVER}],
      files: { 'seed.txt': 'seeded' }, environment: { WORD: 'configured' },
      prepare: [['node', installFolder + '/prepare.cjs']], beside: [['node', installFolder + '/sidecar.cjs']],`;
    const { exitCode, output, log } = await outcomeOf(
      {
        ...filesWith('', withCommand(command)),
        'prepare.cjs': "require('fs').appendFileSync('seed.txt', ' prepared');",
        'sidecar.cjs':
          "console.log(require('fs').readFileSync('seed.txt', 'utf8'), process.env.WORD); setInterval(() => {}, 1e3);",
      },
      '--nemesis power --nemesis-interval 0.5 --recovery 1',
    );
    expect(exitCode, output).toBe(1);
    expect(log().match(/seeded prepared configured/g)!.length).toBeGreaterThan(1);
  });

  it.each([
    [
      'runs a missing program',
      "run: ['no-such-server'],",
      /faultline: install no-such-server: .*no program no-such-server in PATH/,
    ],
    [
      'passes an option to node',
      `run: ['node', '--inspect', ${SERVER}],`,
      /--inspect of node is not simulated; .* "nativeFallback: false"/,
    ],
    ['names a missing script', "run: ['node', 'missing.mjs'],", /no script missing\.mjs in \/data\/n1 or /],
    ['names a missing package script', "run: ['npm', 'run', 'serve'],", /package\.json/],
  ])('%s', async (_, command, message) => {
    const { exitCode, output } = await outcomeOf(filesWith('', withCommand(command)));
    expect(output).toMatch(message);
    expect(exitCode).toBe(254);
  });

  it('fails to start while a declared program is missing', async () => {
    const target = tutorial
      .target()
      .replace('install: {', "$& programs: ['no-such-tool'], packages: ['tools'],");
    const { exitCode, output } = await outcomeOf(filesWith('process.exit(1);', target));
    expect(output).toMatch(/install tools: .*exit code 1/);
    expect(exitCode).toBe(2);
  });

  it.each([
    "run: ['npm', 'start', '--', host, String(PORT)],",
    "run: ['node', 'server.mjs', host, String(PORT)],",
  ])('has %s', async (command) => {
    const manifest = JSON.stringify({ type: 'module', scripts: { start: 'node server.mjs' } });
    const { exitCode, output } = await outcomeOf({
      ...filesWith('', withCommand(command)),
      'package.json': manifest,
    });
    expect(exitCode, output).toBe(0);
  });

  it('has a client that leaves a rejection unhandled', async () => {
    const target = tutorial
      .target()
      .replace('const url =', "Promise.reject(new Error('stray')); const url =");
    const { exitCode, output } = await outcomeOf(filesWith('', target));
    expect(output).toMatch(/uncaught error in your code.*stray, at .*my-server\.ts:\d+/);
    expect(exitCode).toBe(2);
  });

  it('waits for readiness in virtual time', async () => {
    // Longer than the timeout of a test, so a wait in real time would fail it.
    const target = tutorial
      .target()
      .replace('nodeCount: 1,', 'nodeCount: 1, ready: () => false, readyTimeoutS: 200,');
    const { exitCode, output } = await outcomeOf(filesWith('', target));
    expect(output).toMatch(/did not get ready within 200 s.*returned false/);
    expect(exitCode).toBe(2);
  });
});
