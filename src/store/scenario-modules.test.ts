import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { sampleRun } from '../../reports/testing/sample-run.ts';
import { authorizeModules } from './scenario-modules.ts';

const top = realpathSync(mkdtempSync(path.join(tmpdir(), 'scenario-modules-')));
afterAll(() => rmSync(top, { recursive: true }));

for (const file of [
  'outside.ts',
  'download/scenario.json',
  'download/m.ts',
  'project/package.json',
  'project/target.ts',
  'project/a.yaml',
  'project/sub/b.yaml',
  'outside.yaml',
  'project/sub/near.ts',
  'project/sub/runs/r/scenario.json',
  'project/runs/beside.ts',
  'project/a/index.ts',
  'project/b/index.ts',
  'project/artifact/scenario.json',
  'project/artifact/modules/m.ts',
  'project/other/scenario.json',
  'project/other/history.jsonl',
  'project/other/m.ts',
  'project/shard/suite.json',
  'project/shard/results.jsonl',
  'project/shard/m.ts',
]) {
  mkdirSync(path.dirname(path.join(top, file)), { recursive: true });
  writeFileSync(path.join(top, file), '');
}
symlinkSync('../outside.ts', path.join(top, 'project/link.ts'));

const base = { ...sampleRun({ opCount: 4, valid: true }).result.scenario, bug: null };
const authorize = (fields: object, { cwd = 'project', origin = 'project/artifact', ...rest } = {}) =>
  authorizeModules(
    { ...base, ...fields },
    { cwd: path.join(top, cwd), origin: path.join(top, origin), ...rest },
  );

test('bundled plug-ins need no authorization', () => {
  expect(authorize({})).toEqual({ scenario: base, notes: [] });
});

test.each([
  ['./target.ts', {}, './target.ts'],
  ['target.ts', {}, 'target.ts'],
  [path.join(top, 'project/target.ts'), {}, path.join(top, 'project/target.ts')],
  ['./target.ts', { cwd: 'project/sub', origin: 'download' }, '../target.ts'],
  ['./near.ts', { origin: 'project/sub/runs/r' }, './sub/near.ts'],
])('%s in the project is loaded (%j)', (target, request, usable) => {
  expect(authorize({ target }, request)).toEqual({
    scenario: { ...base, target: usable },
    notes: [`loading the target ${usable} from the current project`],
  });
});

test.each([
  ['../outside.ts', {}, 'outside the current project'],
  [path.join(top, 'outside.ts'), {}, 'outside the current project'],
  ['./link.ts', {}, 'outside the current project'],
  ['./artifact/modules/m.ts', {}, 'stored results'],
  ['./other/m.ts', {}, 'stored results'],
  ['./shard/m.ts', {}, 'stored results'],
  ['./runs/beside.ts', {}, 'stored results'],
  ['./m.ts', { cwd: 'download', origin: 'download' }, 'stored results'],
  ['./gone.ts', {}, 'no such file'],
])('%s is rejected in every field (%j)', (name, request, reason) => {
  for (const fields of [
    { target: name },
    { workload: name },
    { bug: name },
    { on: name },
    { nemeses: ['kill', name] },
    { extraCheckers: ['answered', name] },
    { nemesisOptions: { 'upgrade.installation': name } },
  ])
    expect(() => authorize(fields, request)).toThrow(reason);
});

test('the checkers come with the workload, and an installation is a path whatever its name', () => {
  const checking = { fields: ['workload'] } as object;
  expect(() => authorize({ extraCheckers: ['../outside.ts'] }, checking)).toThrow('outside the current');
  const upgrade = { nemesisOptions: { 'upgrade.installation': 'artifact' } };
  expect(() => authorize(upgrade)).toThrow('stored results');
  expect(authorize(upgrade, { given: ['artifact'] }).notes).toEqual([
    'loading the installation artifact from the command line',
  ]);
});

test('each of several Compose files is authorized by itself', () => {
  const targetOf = (target: string, options = {}) => authorize({ target }, options).scenario.target;
  expect(targetOf('a.yaml:sub/b.yaml', { cwd: 'project/sub' })).toBe('../a.yaml:./b.yaml');
  expect(() => targetOf('a.yaml:../outside.yaml')).toThrow('outside the current project');
  expect(targetOf('a.yaml:/ci/outside.yaml', { given: ['../outside.yaml'] })).toBe('a.yaml:../outside.yaml');
});

test('a module that is not needed is not examined', () => {
  expect(authorize({ target: '../outside.ts' }, { fields: ['workload'] } as object).notes).toEqual([]);
});

test('a workload that the target defines needs the target', () => {
  const fields = { target: '../outside.ts', isWorkloadInTarget: true };
  expect(() => authorize(fields, { fields: ['workload'] } as object)).toThrow('outside the current project');
});

test('a given file replaces the module with the most similar path, or else the target', () => {
  const fields = { target: '/ci/a/index.ts', workload: '/ci/b/index.ts' };
  const given = (...files: string[]) => authorize(fields, { given: files } as object).scenario;
  expect(given('b/index.ts', 'a/index.ts')).toMatchObject({
    target: './a/index.ts',
    workload: './b/index.ts',
  });
  expect(given('../outside.ts', 'b/index.ts').target).toBe('../outside.ts');
  expect(() => authorize({}, { given: ['target.ts'] } as object)).toThrow(/replaces nothing/);
});
