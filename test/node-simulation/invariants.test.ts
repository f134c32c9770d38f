/** State invariants of Node programs, from the command line to the verdict. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { tutorial } from '../e2e/tutorial.ts';
import { nightly } from '../tiers.ts';
import { EXPORTING, TEST, userWith } from './monitored-server.ts';

const KILLS = '--nemesis kill --nemesis-interval 0.4';
const GUIDE = readFileSync(new URL('../../docs/guides/simulating-node-programs.md', import.meta.url), 'utf8');
const COMMON_JS = `${tutorial.inMemory().replace(/import (.*) from (.*);/, 'const $1 = require($2);')}
  module.exports = { registers };`;
const NEVER_SHRINKS = `{
  size: 0,
  afterTurn({ program: { registers } }) {
    if (registers.size < this.size) cluster.fail({ invariant: 'kept', message: 'keys are gone' });
    this.size = registers.size;
  },
}`;

async function resultOf(user, options = '') {
  const { stdout, stderr } = await user.run(`${TEST} ${options}`.trim());
  expect(stdout, stderr).not.toBe('');
  const { results, traceHash } = JSON.parse(user.read('runs/latest/result.json'));
  return { ...results.find(({ checker }) => checker === 'invariants'), traceHash };
}

it("the guide's invariant shows a missing sync without a fault", async () => {
  const [, monitor] = /^invariants: \(cluster\) => \((.*?)\),\n```/ms.exec(GUIDE);
  expect((await resultOf(userWith(monitor, tutorial.unsynced()))).summary).toBe('violated: durable-write');
  expect((await resultOf(userWith(monitor, tutorial.synced()), KILLS)).valid).toBe(true);
});

it.each([
  ['an ES module', EXPORTING, 'server.mjs'],
  ['CommonJS', COMMON_JS, 'server.cjs'],
  ['TypeScript', EXPORTING, 'server.ts'],
  ['a module with top-level await', `await new Promise((r) => setTimeout(r, 9));${EXPORTING}`, 'server.mjs'],
])('monitors see the exports of %s, in each incarnation', async (_, server, script) => {
  const user = userWith(NEVER_SHRINKS, server, script);
  expect((await resultOf(user)).valid).toBe(true);
  expect((await resultOf(user, KILLS)).anomalies).toMatchObject([
    { type: 'kept', detail: { nodes: ['n1'] } },
  ]);
});

nightly(() => {
  it('monitors see the exports of the server among the programs of a start script', async () => {
    const user = userWith(NEVER_SHRINKS);
    user.write('start.sh', 'node migrate.cjs && node "$@"; echo ended');
    user.write('migrate.cjs', 'exports.up = setTimeout(() => {}, 5);');
    user.write('my-server.ts', user.read('my-server.ts').replace(/run: \[[^,]*,/, "run: ['sh', 'start.sh',"));
    expect((await resultOf(user)).valid).toBe(true);
    expect((await resultOf(user, KILLS)).anomalies).toMatchObject([{ type: 'kept' }]);
  });
});

it('a monitor does not change the run, even if it reads clocks', async () => {
  const server = `${EXPORTING}\nexport const now = () => Date.now();`;
  const read = '({ program }) { for (let i = 0; i < 1100; i++) program.now(); Date.now(); }';
  const { traceHash } = await resultOf(userWith('', server), KILLS);
  const watched = await resultOf(userWith(`{ afterTurn${read}, onLog${read} }`, server), KILLS);
  expect(watched).toMatchObject({ valid: true, traceHash });
});

it('onLog gets the printed line', async () => {
  const user = userWith(`{ onLog: (_, { text }) => cluster.fail({ invariant: 'quiet', message: text }) }`);
  expect((await resultOf(user)).anomalies[0].message).toMatch(/on n1: listening on [\d.]+:8080$/);
});

it.each([
  [30, true],
  [90, false],
])('eventually, with a clean-up after %i s, holds: %s', async (delayS, valid) => {
  const server = `${EXPORTING}\nsetTimeout(() => registers.clear(), ${delayS}e3);`;
  const monitor = `{ eventually() {
    if (cluster.nodes[0].program.registers.size > 0) cluster.fail({ invariant: 'drained', message: 'left' });
  } }`;
  expect((await resultOf(userWith(monitor, server))).valid).toBe(valid);
});

it.each([
  [['a/log', 'a', '.'], '3'],
  [['a/log', 'a'], 'null'],
  [['a/log', '.'], 'null'],
  [['a', '.'], '0'],
])('the durable size of a file in a directory, after syncing %j, is %s', async (synced, size) => {
  const server = `import fs from 'node:fs'; fs.mkdirSync('a'); fs.writeFileSync('a/log', 'abc');
    for (const name of ${JSON.stringify(synced)}) fs.fsyncSync(fs.openSync(name));${EXPORTING}`;
  const monitor = `{ onLog: (node) => cluster.fail({ invariant: 'size', message: '' + node.durableSize('a/log') }) }`;
  expect((await resultOf(userWith(monitor, server))).anomalies[0].message).toContain(`n1: ${size}`);
});

it.each([
  ['{ onSend() {} }', EXPORTING, 'onSend is never called for this kind of target'],
  ['{ async afterTurn() {} }', EXPORTING, 'afterTurn must not be async'],
  [NEVER_SHRINKS, tutorial.inMemory(), 'an invariant monitor threw'],
  [NEVER_SHRINKS, `${EXPORTING}\nawait new Promise(() => {});`, 'n1, whose script never finished evaluating'],
])('a monitor that cannot check anything makes the run unknown (%#)', async (monitor, server, reason) => {
  const { exitCode, stdout } = await userWith(monitor, server).run(TEST);
  expect(stdout).toContain(reason);
  expect(exitCode).toBe(2);
});
