/** The catalog gives every target its kind, whatever the form of the user's definition. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { isSimulated } from '../../src/core/scenario.ts';
import { resolveScenario } from '../../src/run/resolve.ts';

const sdk = createRequire(import.meta.url)('faultline');
const catalog = new Catalog();

async function load(text) {
  const dir = mkdtempSync(path.join(tmpdir(), 'faultline-kinds-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(path.join(dir, 'target.mjs'), text);
  return (await catalog.target(path.join(dir, 'target.mjs'))).plugin;
}

it.each([
  ['kv', undefined, 'env', { on: 'sim', rate: 200 }],
  ['etcd', undefined, 'server', { on: 'local', rate: 1000 }],
  ['maelstrom:./node.js', 'echo', 'maelstrom', { on: 'sim', rate: 5, concurrency: 5 }],
  ['maelstrom:./node.py', 'echo', 'maelstrom', { on: 'local', rate: 5, concurrency: 5 }],
])('%s has its kind, and the defaults of that kind', async (target, workload, kind, defaults) => {
  expect((await catalog.target(target)).plugin.kind).toBe(kind);
  expect(await resolveScenario({ target, workload }, catalog)).toMatchObject(defaults);
});

it('a frozen definition with a kind of its own still sees that one', async () => {
  const warning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warning.mockRestore());
  const target = await load(`export default Object.freeze({
    name: 'mine', kind: 'cache', nodeCount: 1, protocol: {}, clients: {},
    program() { return this.kind; } });`);
  expect([target.kind, target.program()]).toEqual(['env', 'cache']);
});

it('an instance of a class keeps its methods, accessors and private state', async () => {
  const target = await load(`class Base { get connection() { throw new Error('not connected'); } }
    export default new (class extends Base {
      #starts = 0; name = 'mine'; nodeCount = 1; ports = []; clients = {};
      get summary() { return this.#starts + ' starts'; }
      command() { return { run: ['server', String(++this.#starts)] }; }
    })();`);
  expect(target.kind).toBe('server');
  expect([target.command().run, target.summary]).toEqual([['server', '1'], '1 starts']);
});

it('the released functions take definitions that have no kind', () => {
  const server = {
    name: 's',
    command: () => {},
    install: { from: 'x' },
    roles: { db: { count: 2 }, api: {} },
    clientRole: 'api',
  };
  const targets = [
    { name: 'p', program: () => {} },
    server,
    { name: 'c', command: () => {}, stack: {}, layout: [{ id: 'web' }] },
    { name: 'm', maelstrom: {}, nodeNames: () => ['n0'] },
  ];
  expect(targets.map(sdk.isServerTarget)).toEqual([false, true, true, false]);
  expect(targets.map(sdk.isComposeTarget)).toEqual([false, false, true, false]);
  expect(targets.map(sdk.isMaelstromTarget)).toEqual([false, false, false, true]);
  expect(targets.map((each) => sdk.layoutOf(each, 1).map(({ id }) => id))).toEqual([
    ['n1'],
    ['db-1', 'db-2', 'api-1'],
    ['web'],
    ['n0'],
  ]);
  expect([sdk.clientNodesOf(server, 3), sdk.installationOf(server)]).toEqual([['api-1'], { from: 'x' }]);
  expect(sdk.serverTarget(server)).toBe(server);
  expect(() => sdk.programTarget(server)).toThrow('s is an external server');
});

it('a scenario counts as simulated exactly if its deployment is deterministic', async () => {
  for (const { name, deterministic = false } of await catalog.all('deployment'))
    expect(isSimulated({ on: name }), name).toBe(deterministic);
});
