/** What a suite says about cells that are not valid, and about the files and faults that it was to use. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { cellsOf } from '../../src/cli/suite/cells.ts';
import { readSuite } from '../../src/cli/suite/suite-file.ts';
import { swarm } from '../../src/engine/seeds/swarm.ts';
import { register } from '../cli/faulty-register.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { REFUSING } from '../cli/modules.ts';

const SHORT = 'nemeses: none, seeds: 1, time-limit: 1, rate: 100';
const SUITE = 'suite s.yaml -j 1 --night a --out o --results o.md,o.xml';

const SERVER = `import { createServer } from 'node:http';
let served = 0;
createServer((_, response) => {
  if (++served === 20) throw new TypeError('the index is corrupt');
  response.end();
}).listen(7310, process.argv[2]);`;
const SERVER_TARGET = `export default {
  name: 'server', summary: 'loses every write', nodeCount: 1, ports: [7310],
  command: ({ host }) => ({ run: ['node', new URL('server.mjs', import.meta.url).pathname, host] }),
  clients: { register: ({ host }) => ({
    async invoke({ f, value }) {
      await (await fetch('http://' + host + ':7310/')).text();
      return { type: 'ok', value: f === 'read' ? null : value };
    },
  }) },
};`;

/** The console, the page, the job summary and JUnit, without markup. */
async function outputsOf(user) {
  const { stdout, exitCode } = await user.run(SUITE);
  const texts = [stdout, ...['o/index.html', 'o.md', 'o.xml'].map((name) => user.read(name))];
  return { exitCode, texts: texts.map(plain), outcome: JSON.parse(user.read('o/outcome.json')) };
}
const plain = (text) => text.replace(/<\/?(span|wbr)[^>]*>|\\/g, '');

describe('every output of a suite', () => {
  it.each([
    ['a program on Env', register("throw new TypeError('the index is corrupt');")],
    ['a Node server', SERVER_TARGET],
  ])('leads with the error of %s that crashed, and has its command and run', async (_, target) => {
    const user = new InProcessUser({
      't.mjs': target,
      'server.mjs': SERVER,
      's.yaml': `shrink: 0\ntests: [{ targets: ./t.mjs, ${SHORT} }]`,
    });
    const { exitCode, texts, outcome } = await outputsOf(user);
    const [{ id, reason, reproduce, report }] = outcome.failures;
    expect([exitCode, existsSync(path.join(user.dir, 'o', report))]).toEqual([1, true]);
    expect(reason).toContain('the index is corrupt');
    if (target === SERVER_TARGET)
      expect(outcome.coverage.code).toMatchObject([{ kind: 'function', reached: 1 }]);
    for (const text of [...texts, plain(user.read(`o/failures/${id}.md`))])
      for (const part of ['the index is corrupt', reproduce, report]) expect(text).toContain(part);
  });

  it('has a reason and a command for each unknown cell', async () => {
    const tests = `tests:\n- { targets: ./no.mjs, ${SHORT} }\n- { targets: ./t.mjs, ${SHORT.replace('none', 'partition')} }`;
    const user = new InProcessUser({ 'no.mjs': REFUSING, 't.mjs': register(), 's.yaml': tests });
    const { exitCode, texts, outcome } = await outputsOf(user);
    expect([exitCode, ...outcome.cells.map(({ valid }) => valid)]).toEqual([2, 'unknown', 'unknown']);
    for (const { reason, reproduce, row, report } of outcome.cells) {
      expect(reproduce).toContain(`faultline test ${row.split(' ')[0]} `);
      expect(existsSync(path.join(user.dir, 'o', report))).toBe(true);
      for (const text of texts)
        for (const part of [reproduce, report, reason.split('"')[0]]) expect(text).toContain(part);
    }
  });

  it('mentions a pattern without a match', async () => {
    const file = `regressions: [gone/*.json]\ntests: [{ targets: ./t.mjs, ${SHORT} }]`;
    const { texts } = await outputsOf(new InProcessUser({ 't.mjs': register(), 's.yaml': file }));
    for (const text of texts.slice(0, 3))
      expect(text).toContain('line 1: the pattern gone/*.json matches no file');
  });
});

const REGRESSION = JSON.parse(
  readFileSync(new URL('../../suites/regressions/cache-empty-store.json', import.meta.url), 'utf8'),
);
/** It has one operation, a short scenario and few variants, so that its check is quick. */
const BRIEF_REGRESSION = JSON.stringify({
  ...REGRESSION,
  scenario: { ...REGRESSION.scenario, nemeses: [], timeLimitS: 0.5, recoveryS: 0 },
  plan: { version: 1, ops: REGRESSION.plan.ops.slice(0, 1) },
  baseline: { readyNs: 0, variants: { retimed: { failing: 7, runs: 7 } } },
});

it.each([
  ['old/*.json', 'ci/old'],
  ['old/*.json', 'old'],
  ['old/a.json', 'ci/old'],
])('the regressions %s of ci/s.yaml are found in %s', async (pattern, dir) => {
  const user = new InProcessUser();
  mkdirSync(path.join(user.dir, 'ci'));
  user.write('ci/s.yaml', `regressions: ["${pattern}"]`);
  expect((await user.run('suite ci/s.yaml')).exitCode).toBe(254);
  user.write(path.join(dir, 'a.json'), BRIEF_REGRESSION);
  const { cells, warnings } = await user.runJson('suite ci/s.yaml -j 1');
  expect({ cells, warnings }).toMatchObject({ cells: [{ id: `${dir}/a.json`, ran: 1 }], warnings: [] });
});

describe('faults that are left open', () => {
  const catalog = new Catalog();
  const NODE_SERVER = fileURLToPath(new URL('../../examples/npm/lowdb/target.ts', import.meta.url));

  it.each([
    ['raft', 'local'],
    ['raft', 'docker'],
    [NODE_SERVER, 'netns'],
  ])('are sampled for %s on %s', async (target, on) => {
    for (let seed = 0; seed < 10; seed++)
      expect((await swarm({ target, on }, seed, catalog)).nemeses).not.toEqual([]);
  });

  it('leave a stored cell unknown if it injected none', async () => {
    const user = new InProcessUser({
      't.mjs': register(),
      's.yaml': `tests: [{ targets: ./t.mjs, ${SHORT} }]`,
    });
    expect((await user.run('suite s.yaml -j 1 --night a --shard 1/1 --out o')).exitCode).toBe(0);
    const head = JSON.parse(user.read('o/suite.json'));
    // As an earlier version stored it.
    const cells = [{ ...head.cells[0], column: 'drawn faults on local', drawsFaults: undefined }];
    user.write('o/suite.json', JSON.stringify({ ...head, cells }));
    expect(await user.runJson('merge o')).toMatchObject({
      exitCode: 2,
      cells: [{ reason: expect.stringContaining('no fault') }],
    });
  });

  it('leave a suite unknown if a shard is missing, which is no failure of faultline', async () => {
    const user = new InProcessUser({
      't.mjs': register(),
      's.yaml': `tests: [{ targets: ./t.mjs, ${SHORT} }]`,
    });
    await user.run('suite s.yaml -j 1 --night a --shard 1/2 --out o');
    expect(await user.runJson('merge o')).toMatchObject({ exitCode: 2, troubles: [{ isShard: true }] });
    expect((await user.run('merge o --out m')).stdout).toMatch(/^ {2}shard 2 of 2: its results are missing/m);
    expect(user.read('m/index.html')).toContain('1 shard missing or incomplete');
    expect(user.read('o/index.html').replace(/<[^>]*>/g, '')).toContain('--shard 1/2');
  });

  it('are reported only by the shards that run them', async () => {
    const user = new InProcessUser({
      't.mjs': register(),
      's.yaml': 'tests: [{ targets: ./t.mjs, nemeses: [none, pause], seeds: 1, time-limit: 2 }]',
    });
    const suite = 'suite s.yaml -j 1 --night a';
    const { stdout } = await user.run(`${suite} --shard 1/3 --out o --results j.xml,m.md`);
    for (const text of [stdout, user.read('m.md')]) {
      expect(text).toMatch(/^1 test case .*1 valid.*, 1 seed/m);
      expect(text).not.toContain('pause');
    }
    expect(user.read('j.xml').match(/<testcase /g)).toHaveLength(1);
    expect(user.read('o/index.html')).toContain('No failure in 1 test case');
    expect(JSON.parse(user.read('o/outcome.json')).cells).toMatchObject([{ ran: 1 }, { ran: 0 }]);
    expect((await user.run(`${suite} --shard 3/3`)).stdout).toContain('belong to other shards');
  });

  it('are sampled on the deployment of "test" unless the target runs Node programs', async () => {
    const server = `export default { name: 's', summary: 's', nodeCount: 1, ports: [7311],
      command: () => ({ run: ['sleep', '9'] }), clients: { register: () => ({ invoke: async () => ({ type: 'ok' }) }) } };`;
    const user = new InProcessUser({ 's.mjs': server });
    user.write('s.yaml', `tests: [{ targets: ["${user.dir}/s.mjs", "${NODE_SERVER}"] }]`);
    const cells = await cellsOf({ suite: await readSuite(`${user.dir}/s.yaml`), night: 'a', catalog });
    expect(cells.map(({ column }) => column)).toEqual(['drawn faults on local', 'drawn faults']);
    for (const { work } of cells)
      expect((await swarm(work.input, work.firstSeed, catalog)).nemeses).not.toEqual([]);
  });
});
