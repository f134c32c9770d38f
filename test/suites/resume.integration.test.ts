/** What `--resume` and `merge` may combine, and how a suite spends its budget. */
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { beforeSeed, Project } from './project.ts';
import { withoutGit } from './without-git.ts';

withoutGit();

beforeEach(() => void beforeSeed.mockReset());

const TEST = { seeds: 2, set: { defect: 'none' } };

describe.each([
  ['night', () => ({ night: 'tue' }), /its night is (mon|tue), not/],
  ['setting', (p) => void p.define({}, { ...TEST, set: { defect: 'forget' } }), /other options/],
  ['load', (p) => void p.define({}, { ...TEST, rate: 99 }), /other options/],
  ['number of seeds', (p) => void p.define({}, { ...TEST, seeds: 3 }), /tests differ/],
  ['target', (p) => p.write('target.mjs', `${p.read('target.mjs')}\n`), /other code/],
  ['file of the project', (p) => p.write('helper.mjs', '// edited'), /other code/],
])('with another %s', (_, change, message) => {
  it('a valid suite is not resumed, and shards are not merged', async () => {
    const project = new Project().define({}, TEST);
    expect((await project.suite({ out: 'o', resume: true })).outcome.valid).toBe(true);
    await project.suite({ out: 'a', shard: '1/2' });
    const changed = change(project);
    await expect(project.suite({ out: 'o', resume: true, ...changed })).rejects.toThrow(message);
    await project.suite({ out: 'b', shard: '2/2', ...changed });
    await expect(project.merge(['a', 'b'], 'm')).rejects.toThrow(message);
  });
});

describe('--resume', () => {
  it('does not take a finished suite for that of today, or one shard for another', async () => {
    const project = new Project().define({}, TEST);
    await project.suite({ out: 'o', shard: '1/2' });
    const again = { out: 'o', resume: true };
    await expect(project.suite({ ...again, shard: '1/2', night: undefined })).rejects.toThrow(/night is mon/);
    await expect(project.suite({ ...again, shard: '2/2' })).rejects.toThrow(/is shard 1 of 2, not shard 2/);
  });

  it('checks the options of a suite that has no fingerprint against its results', async () => {
    const project = new Project().define({}, TEST);
    await project.suite({ out: 'o' });
    project.write('o/suite.json', project.read('o/suite.json').replace('"fingerprint"', '"other"'));
    await expect(project.suite({ out: 'o', resume: true })).rejects.toThrow(/does not record which code/);
    rmSync(project.path('o/outcome.json'));
    for (const other of [{ rate: 99 }, { set: { defect: 'forget' } }])
      await expect(
        project.define({}, { ...TEST, ...other }).suite({ out: 'o', resume: true }),
      ).rejects.toThrow(/other options/);
    expect((await project.define({}, TEST).suite({ out: 'o', resume: true })).outcome.valid).toBe(true);
  });

  it('continues a suite of another version only if it is unfinished, and that version is earlier', async () => {
    const project = new Project().define({}, TEST);
    await project.suite({ out: 'o' });
    const head = project.read('o/suite.json');
    const resumeFrom = (version) => {
      project.write('o/suite.json', head.replace(/"faultline": "[^"]+"/, `"faultline": "${version}"`));
      return project.suite({ out: 'o', resume: true });
    };
    await expect(resumeFrom('0.2.0')).rejects.toThrow(/version of faultline is 0.2.0/);
    rmSync(project.path('o/outcome.json'));
    await expect(resumeFrom('100.0.0')).rejects.toThrow(/version of faultline is 100.0.0/);
    expect((await resumeFrom('0.2.0')).outcome.valid).toBe(true);
  });

  it('accepts that an upgrade has changed a bundled target, but not that the user has changed theirs', async () => {
    const bundled = { targets: 'raft', workloads: 'register', seeds: 1, rate: 20 };
    const project = new Project().define({}, TEST, bundled);
    const { valid } = (await project.suite({ out: 'o' })).outcome;
    rmSync(project.path('o/outcome.json'));
    const head = project.read('o/suite.json').replace(/"code": "\w+"/, '"code": "other"');
    const resumeWith = (text) => {
      project.write('o/suite.json', text);
      return project.suite({ out: 'o', resume: true });
    };
    const earlier = head.replace(/"faultline": "[^"]+"/, '"faultline": "0.2.0"');
    await expect(resumeWith(head)).rejects.toThrow(/other code/);
    await expect(resumeWith(earlier.replace('"userCode"', '"other"'))).rejects.toThrow(/other code/);
    const target = project.read('target.mjs');
    project.write('target.mjs', `${target}\n`);
    await expect(resumeWith(earlier)).rejects.toThrow(/other code/);
    project.write('target.mjs', target);
    expect((await resumeWith(earlier)).outcome).toMatchObject({ valid, totals: { seeds: 3 } });
  });

  it('continues an interrupted suite of the same night only', async () => {
    const project = new Project().define({}, TEST);
    const stop = new AbortController();
    beforeSeed.mockImplementation(({ unit }) => unit.place === 1 && stop.abort());
    const cut = await project.suite({ signal: stop.signal });
    expect(cut.outcome.valid).toBe('unknown');
    expect((await project.suite({ night: 'tue', resume: true })).dir).not.toBe(cut.dir);
    expect(await project.suite({ night: undefined, resume: true })).toMatchObject({
      dir: cut.dir,
      outcome: { valid: true, night: 'mon' },
    });
  });

  it.each([
    ['fixed seeds', {}, { seeds: 4 }, 'o'],
    ['a budget that is used up', { budget: 4 }, {}, undefined],
  ])('reruns the scenario of a worker that was killed, with %s', async (_, suite, test, out) => {
    const project = new Project().define(suite, test);
    beforeSeed.mockImplementation(({ unit }) => unit.place === 1 && new Error('the worker died'));
    const first = await project.suite({ out });
    expect(first.outcome).toMatchObject({ valid: 'unknown', troubles: [{ sentence: 'the worker died' }] });
    const [lost] = beforeSeed.mock.calls[1];
    beforeSeed.mockReset();
    const { outcome, dir } = await project.suite({ out, resume: true });
    expect({ dir, ...outcome }).toMatchObject({
      dir: first.dir,
      valid: true,
      troubles: [],
      totals: { seeds: 4 },
    });
    expect(beforeSeed.mock.calls.map(([{ spec }]) => JSON.stringify(spec))).toEqual([
      JSON.stringify(lost.spec),
    ]);
  });
});

it.each(['index.html', 'results.jsonl'])('--out does not overwrite a %s that it finds', async (name) => {
  const project = new Project().define({}, TEST);
  mkdirSync(project.path('site'));
  project.write(`site/${name}`, 'mine');
  await expect(project.suite({ out: 'site' })).rejects.toThrow(`but ${name}, which a suite would overwrite`);
  expect([project.read('site', name), existsSync(project.path('site/suite.json'))]).toEqual(['mine', false]);
});

it.each([
  [5, 2],
  [1, 3],
])('with %i seeds per cell, each of %i shards is valid by itself', async (seeds, count) => {
  const project = new Project().define({}, { name: 'x', seeds }, { name: 'y', seeds });
  const dirs = Array.from({ length: count }, (_, i) => String(i + 1));
  for (const out of dirs)
    expect((await project.suite({ out, shard: `${out}/${count}` })).outcome).toMatchObject({
      valid: true,
      shard: { count },
    });
  expect((await project.merge(dirs, 'm')).outcome).toMatchObject({
    valid: true,
    totals: { seeds: 2 * seeds },
  });
});

it.each([
  ['both are open-ended', {}, {}, [6, 6]],
  ['the real one is short', {}, { seeds: 2 }, [10, 2]],
  ['the simulated one is short', { seeds: 1 }, {}, [1, 11]],
  ['the simulated one needs more than its share', { seeds: 9 }, {}, [9, 3]],
])('a simulated and a real cell share the budget if %s', async (_, simulated, real, ran) => {
  const project = new Project().define({ budget: 12 }, simulated, { ...real, on: 'local' });
  const { outcome } = await project.suite();
  expect(outcome.cells.map((cell) => cell.ran)).toEqual(ran);
  expect(outcome.valid).toBe(true);
});
