/** A run directory may come from anywhere: damage, newer versions and links are rejected by name. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { SAMPLE_COPIES } from '../../reports/testing/sample-copies.ts';
import { storedSample } from '../serve/testing/stored-sample.ts';
import { readContained, writeContained } from './contained-file.ts';
import { readPlan, readRun } from './stored-run.ts';
import { TrialLog } from './trial-log.ts';

let top: string;
let dir: string;
beforeEach(async () => {
  top = mkdtempSync(path.join(tmpdir(), 'stored-run-'));
  dir = await storedSample({
    runsDir: path.join(top, 'runs'),
    startedAt: new Date(0),
    valid: true,
    opCount: 20,
  });
  writeFileSync(path.join(dir, 'plan.json'), '{"version":1,"ops":[]}');
  writeFileSync(path.join(top, 'outside'), '{}\n');
});
afterEach(() => rmSync(top, { recursive: true }));

function edit(name: string, fields: object): void {
  writeContained(dir, name, JSON.stringify({ ...JSON.parse(readContained(dir, name) ?? '{}'), ...fields }));
}

function readAll() {
  new TrialLog(path.join(dir, 'trials.jsonl'), 'hash').close();
  return { ...readRun(dir), plan: readPlan(dir) };
}

const error = (code: string, text: string) =>
  expect.objectContaining({ code, message: expect.stringContaining(text) });

describe('versions', () => {
  test('are written, and a file without one is version 1', () => {
    const before = readAll();
    for (const name of ['scenario.json', 'result.json', 'plan.json', 'trials.jsonl']) {
      expect(JSON.parse(readContained(dir, name)!).version).toBe(1);
      edit(name, { version: undefined });
    }
    expect(readAll()).toEqual(before);
  });

  test.each(['scenario.json', 'result.json', 'plan.json', 'explanation.json', 'trials.jsonl'])(
    'a newer %s is rejected',
    (name) => {
      edit(name, { version: 2 });
      expect(readAll).toThrow(error('newer-run', `${name} was written by a newer faultline (version 2`));
    },
  );

  test('an unknown field is retained', () => {
    edit('scenario.json', { future: [1] });
    expect(readRun(dir).scenario).toHaveProperty('future', [1]);
  });
});

test.each([
  ['scenario.json', { nodes: 1e9 }, 'nodes must be an integer from 1 to 99, not 1000000000'],
  ['scenario.json', { nemeses: 'kill' }, 'nemeses must be a list, not "kill"'],
  ['scenario.json', { hosts: { names: ['$(true)'] } }, 'hosts.names[0] must be a host or user name'],
  ['scenario.json', { version: '1' }, 'its version is not a positive integer'],
  ['result.json', { results: [{ checker: 'c' }] }, '"results[0].valid" is missing'],
  ['result.json', { x: JSON.parse('['.repeat(300) + ']'.repeat(300)) }, 'values are nested deeper than 256'],
  ['plan.json', { ops: [{ thread: 0, timeNs: -1, f: 'read' }] }, 'ops[0].timeNs must be a number from 0'],
  ['explanation.json', { summary: 'why' }, '"findings" is missing'],
])('a damaged %s is rejected (%#)', (name, fields, reason) => {
  edit(name, fields);
  expect(readAll).toThrow(error('malformed-run', `${path.join(dir, name)} is damaged: ${reason}`));
});

describe('the copies of an explanation', () => {
  const cause = { summary: '', findings: [], curve: [], story: { lanes: [], leftOut: 0, rows: [] } };
  const copies = SAMPLE_COPIES.unsynced;

  test('are read as they were written', () => {
    edit('explanation.json', { ...cause, copies, simulatedCopies: copies });
    expect(readRun(dir).cause).toEqual({ ...cause, copies, simulatedCopies: copies });
  });

  test.each([
    [{ lanes: 'n1' }, 'lanes must be a list'],
    [{ fromMs: Number.NaN }, 'fromMs must be a number'],
    [{ untilMs: 1e308 }, 'untilMs must be a number from'],
    [{ marks: [{ ...copies.marks[0], kind: '" onload="' }] }, 'marks[0].kind must be a kind of mark'],
  ])('are rejected if they are damaged (%#)', (fields, reason) => {
    for (const name of ['copies', 'simulatedCopies']) {
      edit('explanation.json', { ...cause, copies, [name]: { ...copies, ...fields } });
      expect(readAll).toThrow(error('malformed-run', `is damaged: ${name}.${reason}`));
    }
  });
});

describe('links', () => {
  const NAMES = [
    'scenario.json',
    'history.jsonl',
    'result.json',
    'plan.json',
    'explanation.json',
    'trials.jsonl',
  ];
  const link = (name: string, target: string) => {
    rmSync(path.join(dir, name), { force: true, recursive: true });
    symlinkSync(target, path.join(dir, name));
  };

  test.each([...NAMES, 'logs', 'logs/n1.log'])('%s is not followed out of the directory', (name) => {
    mkdirSync(path.join(dir, 'logs'), { recursive: true });
    link(name, name === 'logs' ? top : path.join(top, 'outside'));
    expect(readAll).toThrow(error('unsafe-path', name));
    expect(readFileSync(path.join(top, 'outside'), 'utf8')).toBe('{}\n');
  });

  test('a dangling one creates nothing', () => {
    link('trials.jsonl', path.join(top, 'created'));
    expect(readAll).toThrow(error('unsafe-path', 'trials.jsonl'));
    link('shrunk.json', path.join(top, 'created'));
    link('shrunk.json.part', path.join(top, 'created'));
    writeContained(dir, 'shrunk.json', 'text');
    expect([existsSync(path.join(top, 'created')), readContained(dir, 'shrunk.json')]).toEqual([
      false,
      'text',
    ]);
  });

  test('neither a linked directory nor a name leads a write outside', () => {
    link('failures', top);
    for (const name of ['failures/created', '../../created'])
      expect(() => writeContained(dir, name, '')).toThrow(expect.objectContaining({ code: 'unsafe-path' }));
    expect(existsSync(path.join(top, 'created'))).toBe(false);
  });

  test('are followed inside the directory, and to the directory', () => {
    const { result } = readRun(dir);
    writeContained(dir, 'copy.json', readContained(dir, 'result.json')!);
    link('result.json', 'copy.json');
    expect(readRun(path.join(top, 'runs', 'latest')).result).toEqual(result);
  });
});
