import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { git } from '../../src/engine/bisect/repository.ts';
import { Measurement } from './measurement.ts';
import { currentOrigin } from './origin.ts';
import { PAGES } from './pages.ts';

const ORIGIN = { commit: '0123abcd', machine: 'a CPU', host: 'one' };
const ROWS = [{ what: 'writes', figures: { perS: 5 } }];
const STEPS = ['a', 'b', 'c'].map((part) => ({
  bench: 'raft',
  part,
  minutes: 1,
  figures: [{ label: 'Writes', row: 'writes', text: '{perS}/s' }],
}));

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'faultline-performance-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

/** One invocation of the command, with `bench` in place of the benchmarks. */
async function measure({ origin = ORIGIN, originAfter = () => origin, bench = (_env) => ROWS } = {}) {
  const ran = [];
  const problems = await new Measurement(directory, origin).complete(STEPS, {
    origin: async () => originAfter(),
    async run({ part }, file, env) {
      ran.push(part);
      writeFileSync(file, '{"rows": [');
      writeFileSync(file, JSON.stringify({ rows: bench(env) }));
    },
  });
  return { ran, problems };
}

function fail(message) {
  throw new Error(message);
}

it.each([
  ['has failed', () => fail('no engine'), 'no engine'],
  ['lacks a value', () => [], 'its result lacks perS of "writes"'],
])('continues after a step that %s, and repeats only that step', async (_, broken, message) => {
  expect(await measure({ bench: (env) => (env.BENCH_PARTS === 'b' ? broken() : ROWS) })).toEqual({
    ran: ['a', 'b', 'c'],
    problems: [`BENCH_PARTS=b npm run bench -- raft: ${message}`],
  });
  expect(await measure()).toEqual({ ran: ['b'], problems: [] });
  expect(await measure()).toEqual({ ran: [], problems: [] });
});

it.each(['commit', 'machine', 'host'])('reuses no result or stored case of another %s', async (field) => {
  const bench = (env) => {
    // This call fails if an earlier step had the same directory.
    mkdirSync(env.BENCH_RESULTS);
    return ROWS;
  };
  await measure({ bench });
  expect(await measure({ bench, origin: { ...ORIGIN, [field]: 'other' } })).toEqual({
    ran: ['a', 'b', 'c'],
    problems: [],
  });
});

it.each([
  ['commit', () => ({ ...ORIGIN, commit: 'other' })],
  ['tree', () => fail('the tree changed')],
])('discards a step during which the %s changed', async (_, originAfter) => {
  let cases = '';
  const bench = (env) => {
    cases = env.BENCH_RESULTS;
    mkdirSync(cases);
    return ROWS;
  };
  await expect(measure({ bench, originAfter })).rejects.toThrow('changed');
  expect(existsSync(cases)).toBe(false);
  expect((await measure()).ran).toEqual(['a', 'b', 'c']);
});

it("passes on where the inputs are, but not the caller's budgets", async () => {
  vi.stubEnv('FAULTLINE_BUDGET', '1');
  vi.stubEnv('FAULTLINE_CORPORA', '/corpora');
  const bench = vi.fn(() => ROWS);
  await measure({ bench });
  const [env] = bench.mock.lastCall;
  expect([env.FAULTLINE_BUDGET, env.FAULTLINE_CORPORA]).toEqual([undefined, '/corpora']);
});

it.each(['tracked.ts', 'untracked.ts'])('rejects a change of %s, but not of the page', async (file) => {
  const write = (name, text) => writeFileSync(path.join(directory, name), text);
  mkdirSync(path.join(directory, 'docs'));
  const pages = PAGES.map(({ file }) => file);
  for (const name of [...pages, 'tracked.ts']) write(name, 'old');
  for (const args of ['init', 'add .', '-c user.name=a -c user.email=a@localhost commit --no-gpg-sign -m a'])
    await git(directory, args.split(' '));
  for (const name of pages) write(name, 'new');
  expect((await currentOrigin(directory)).commit).toBe(
    (await git(directory, ['rev-parse', 'HEAD'])).slice(0, 8),
  );
  write(file, 'new');
  await expect(currentOrigin(directory)).rejects.toThrow(file);
});
