/** `faultline debug` on a TypeScript service, through the inspector protocol and with `--disk`. */
import { existsSync, readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { transformSync } from 'esbuild';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Op } from '../../src/core/history/op.ts';
import { nightly, sample } from '../tiers.ts';
import { DebuggerClient } from './debugger-client.ts';
import { InProcessUser } from './in-process.ts';
import { COMMAND } from './user.ts';

const SERVER = `import { appendFileSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { viaBuild } from './built.js';
import { viaCommonJs } from './common.cjs';
import { viaModule } from './module.mjs';

interface Change {
  key: string;
  value: number;
}

const values = new Map<string, number>();
symlinkSync('/etc', 'link');
createServer((request, response) => {
  const [, key, value, expected] = request.url!.split('/');
  if (value === undefined) return response.end(JSON.stringify(values.get(key) ?? null));
  if (expected !== undefined && values.get(key) !== +expected) return response.writeHead(412).end();
  const change: Change = { key, value: viaBuild(viaCommonJs(viaModule(+value))) };
  appendFileSync('journal', \`\${request.url}\\n\`);
  if (values.size > 0 && process.env.CRASH) throw new Error('planted');
  values.set(change.key, change.value);
  response.end();
}).listen(7300);
`;
const body = (parameter) => `(${parameter}) {\n\n  // comment\n  const same = given;\n  return same;\n}\n`;
const BUILT = `type Value = number;\n\nexport function viaBuild${body('given: Value')}`;
const built = transformSync(BUILT, { loader: 'ts', sourcemap: true, sourcefile: 'source.ts', minify: false });
const target = (environment) => `export default {
  name: 'service',
  summary: 'a register',
  nodeCount: 1,
  ports: [7300],
  install: { from: import.meta.dirname },
  command: ({ installFolder }) => ({ run: ['env', ${environment} 'node', installFolder + '/server.ts'] }),
  clients: {
    register: ({ host }) => ({
      async invoke({ f, key, value }) {
        const tail = f === 'read' ? '' : f === 'write' ? '/' + value : '/' + value[1] + '/' + value[0];
        const response = await fetch('http://' + host + ':7300/' + key + tail);
        const text = await response.text();
        if (!response.ok) return { type: 'fail', error: 'precondition-failed' };
        return f === 'read' ? { type: 'ok', value: JSON.parse(text) } : { type: 'ok' };
      },
    }),
  },
};`;

const user = new InProcessUser({
  'package.json': '{ "type": "module" }',
  'target.mjs': target(''),
  'crashing.mjs': target("'CRASH=1',"),
  'server.ts': SERVER,
  'module.mjs': `export function viaModule${body('given')}`,
  'common.cjs': `exports.viaCommonJs = function viaCommonJs${body('given')}`,
  'source.ts': BUILT,
  'built.js': `${built.code}//# sourceMappingURL=built.js.map\n`,
  'built.js.map': built.map,
});
const LOAD = '--on sim -t 0.08 --recovery 0 --rate 2000 --concurrency 8 --seed 1 --no-report';
let run: string;
let history: Op[];
/** Invoked while other requests are in flight. */
let write: Op;

beforeAll(async () => {
  ({ run } = await user.runJson(`test ./target.mjs ${LOAD}`));
  history = user.read(path.relative(user.dir, run), 'history.jsonl').trim().split('\n').map(JSON.parse);
  const isInvoke = (op) => op?.type === 'invoke';
  write = history.findLast((op, i) => op.f === 'write' && isInvoke(op) && isInvoke(history[i - 1]));
});

/** `debug` opens the inspector of its process, so it gets a process of its own. */
const debug = (flags) => user.start(`debug ${run} ${flags}`);

async function attach(args, nodeFlags = []) {
  const options = { cwd: user.dir, reject: false };
  const command = execa(process.execPath, [...nodeFlags, COMMAND, ...args.split(' ')], options);
  onTestFinished(() => command.kill('SIGKILL'));
  return { ended: () => command, client: await DebuggerClient.of(command) };
}

describe('with a debugger', () => {
  it('stops where the service handles an operation, and time stands still', async () => {
    const { ended, client } = await attach(`debug ${run} --op ${write.index} --port 0 --json`);
    expect(client.url).toMatch(/^ws:\/\/127\.0\.0\.1:/);
    // Only the last replay gets the short timeout. On a busy machine, the earlier ones could exceed it.
    const expression = "process.env.FAULTLINE_HANG_TIMEOUT = '1'";
    expect((await client.send('Runtime.evaluate', { expression })).result.value).toBe('1');
    const stop = await client.until('Runtime.runIfWaitingForDebugger');
    expect(stop.at).toBe('server.ts:15');
    expect(await stop.read('request.url')).toBe(`/${write.key}/${write.value}`);
    // Longer than the hang timeout.
    await sleep(2500);
    expect((await client.until('Debugger.stepOver')).at).toBe('server.ts:16');

    for (const [file, line, variable] of [
      ['module.mjs', 4, 'given'],
      ['common.cjs', 5, 'same'],
      ['source.ts', 7, 'same'],
      ['server.ts', 21, 'change.value'],
    ]) {
      const remove = await client.breakAt(file, line);
      const frame = await client.until('Debugger.resume');
      expect([frame.at, await frame.read(variable)]).toEqual([`${file}:${line}`, write.value]);
      await remove();
    }
    await client.send('Debugger.resume');
    const { stdout, exitCode } = await ended();
    expect(JSON.parse(stdout)).toMatchObject({
      stop: { node: 'n1', line: 15 },
      valid: true,
      sameTrace: true,
    });
    expect(exitCode).toBe(0);
  });

  nightly(() => {
    it('stops at the request that crashes the node, and notices a change of the run', async () => {
      await user.run(`test ./crashing.mjs ${LOAD}`);
      const { ended, client } = await attach('debug latest --port 0');
      const stop = await client.until('Runtime.runIfWaitingForDebugger');
      await client.breakAt('server.ts', 20);
      const url = await stop.read('request.url');
      const throwing = await client.until('Debugger.resume');
      expect(await throwing.read('[request.url, values.size]')).toEqual([url, 1]);
      await throwing.read('values.clear()');
      client.detach();
      expect((await ended()).stdout).toMatch(/node-exit at .*\n.*server\.ts:15.*\n.*has changed the run/);
    });

    it('stops in faultline if no code of the user is left to run', async () => {
      const { ended, client } = await attach(`debug ${run} --op ${history.length - 1} --port 0`);
      expect((await client.until('Runtime.runIfWaitingForDebugger')).functionName).toBe('pauseAt');
      client.detach();
      expect((await ended()).stdout).toContain('faultline itself');
    });

    it('stops in a program on Env at a violated invariant', async () => {
      await user.run(
        'test raft --bug reply-before-sync --nodes 3 -t 1 --recovery 0 --rate 20 --seed 1 --no-report',
      );
      const { ended, client } = await attach('debug latest --port 0 --json');
      await client.until('Runtime.runIfWaitingForDebugger');
      client.detach();
      const { moment, stop, sameTrace } = JSON.parse((await ended()).stdout);
      expect(stop).toMatchObject({ timeNs: moment.timeNs, file: expect.stringContaining('/targets/raft/') });
      expect(sameTrace).toBe(true);
    });
  });
});

nightly(() => {
  it('maps breakpoints around coverage probes under node --inspect', async () => {
    user.write('server.ts', `${SERVER}debugger;`);
    onTestFinished(() => user.write('server.ts', SERVER));
    const { ended, client } = await attach(`replay ${run}`, ['--inspect-brk=127.0.0.1:0']);
    await client.until('Runtime.runIfWaitingForDebugger');
    // The service's `debugger` statement, by which time its modules are loaded.
    await client.until('Debugger.resume');
    await client.breakAt('common.cjs', 5);
    const frame = await client.until('Debugger.resume');
    expect([frame.at, await frame.read('same === given')]).toEqual(['common.cjs:5', true]);
    client.detach();
    expect((await ended()).stdout).toContain('same trace hash');
  });
});

describe('--disk', () => {
  it('has a write after its completion, but not at its invocation', async () => {
    const first = history.find(({ f }) => f === 'write');
    const done = history.find(({ index, process }) => index > first.index && process === first.process);
    await user.run(`debug ${run} --op ${first.index} --disk before`);
    expect(existsSync(path.join(user.dir, 'before/n1/journal'))).toBe(false);
    const { stdout, exitCode } = await user.run(`debug ${run} --op ${done.index} --disk after --json`);
    const { disks } = JSON.parse(stdout);
    expect(exitCode).toBe(0);
    expect(disks).toMatchObject([{ node: 'n1', unsynced: ['journal'], links: ['link -> /etc'] }]);
    expect(readdirSync(path.join(user.dir, 'after/n1'))).toEqual(['journal']);
    expect(user.read('after/n1/journal').split('\n')).toContain(`/${first.key}/${first.value}`);
  });
});

it.each([
  ['--at 0.01 --disk .', 'needs a new or empty directory'],
  ['--at 0.01 --disk server.ts', 'needs a new or empty directory'],
  ['--at 0.01 --op 1', 'not both'],
  ['--op 1 --node n9', 'has no node "n9", only n1'],
])('rejects debug RUN %s before a replay', async (flags, message) => {
  const { exitCode, stderr } = await user.run(`debug ${run} ${flags}`);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining(message)]);
});

it.each(
  sample(
    [
      ['--at 99', 'after the end of the run'],
      ['--op 99999', 'there is no op 99999'],
      ['', 'has no violation'],
    ],
    1,
  ),
)('rejects debug RUN %s after a replay', async (flags, message) => {
  const { exitCode, stderr } = await debug(flags);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining(message)]);
});

nightly(() => {
  it('rejects a port that is in use', async () => {
    const server = createServer();
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { exitCode, stderr } = await debug(`--op 1 --port ${server.address().port}`);
    server.close();
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('choose another --port')]);
  });
});
