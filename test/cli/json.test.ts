/** docs/reference/json.md and json-commands.md document exactly the fields that the commands print. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';

const PAGE = ['json', 'json-commands']
  .map((name) => readFileSync(new URL(`../../docs/reference/${name}.md`, import.meta.url), 'utf8'))
  .join('\n');
const STALE = [
  '{"type":"invoke","process":0,"f":"write","value":1,"time":1}',
  '{"type":"ok","process":0,"f":"write","value":1,"time":2}',
  '{"type":"invoke","process":1,"f":"read","value":null,"time":3}',
  '{"type":"ok","process":1,"f":"read","value":null,"time":4}',
].join('\n');

const user = new InProcessUser({ 'stale.jsonl': STALE });

interface Fields {
  readonly all: readonly string[];
  /** The required fields. */
  readonly sure: readonly string[];
}

/** The fields in the first table after this text. */
function fieldsAfter(words: string): Fields {
  const from = PAGE.indexOf(words);
  expect(from, words).toBeGreaterThan(0);
  const rows = /(?:^\|.*\n)+/m.exec(PAGE.slice(from))![0].split('\n').slice(2, -1);
  const names = (row: string) => [...row.split('|')[1]!.matchAll(/`(\w+)`/g)].map(([, name]) => name!);
  return {
    all: rows.flatMap(names),
    sure: rows.filter((row) => !/; optional \|$/.test(row)).flatMap(names),
  };
}

function expectSchema(object: object, { all, sure }: Fields): void {
  const keys = Object.keys(object).filter((key) => !['version', 'command', 'exitCode'].includes(key));
  expect(all).toEqual(expect.arrayContaining(keys));
  expect(keys).toEqual(expect.arrayContaining(sure.filter((key) => key !== 'version')));
}

describe('the schema of --json', () => {
  const ofTest = fieldsAfter('## `test`');

  it('matches a run, its faults and its result file', async () => {
    const answer = await user.runJson(
      'test raft --nemesis kill --nemesis-interval 1 -t 5 -r 20 -s 1 --no-report',
    );
    expectSchema(answer, ofTest);
    const [fault] = answer.faults as object[];
    expectSchema(fault!, fieldsAfter('A fault:'));
    const file = JSON.parse(readFileSync(path.join(answer.run, 'result.json'), 'utf8'));
    expectSchema(file, fieldsAfter('## The file `result.json`'));
  });

  it('matches a soak', async () => {
    const answer = await user.runJson('soak raft --nemesis kill -t 5 -r 20 --seeds 1');
    const own = fieldsAfter('## `soak`');
    const ofFailure = ofTest.all.filter((name) => name in answer);
    expectSchema(answer, { all: [...own.all, ...ofFailure], sure: own.sure });
  });

  it('matches a suite', async () => {
    const tests = 'tests: [{ targets: raft, workloads: register, nemeses: none, seeds: 1, time-limit: 1 }]';
    const answer = await new InProcessUser({ 'suite.yaml': tests }).runJson('suite suite.yaml --night a');
    expectSchema(answer, fieldsAfter('## `suite`'));
  });

  it('matches a check and its anomalies', async () => {
    const answer = await user.runJson(
      'check stale.jsonl --results out/run.json,out/junit.xml,out/summary.md,github',
    );
    expectSchema(answer, fieldsAfter('## `check`'));
    expectSchema((answer.anomalies as object[])[0]!, fieldsAfter('An anomaly:'));
    expect(JSON.parse(user.read('out', 'run.json'))).toMatchObject({ command: 'check', valid: false });
    expect(user.read('out', 'junit.xml')).toContain('<failure type="invalid"');
    expect(user.read('out', 'summary.md')).toContain('INVALID');
    const { stderr } = await user.run('check stale.jsonl --no-report --results github');
    expect(stderr).toMatch(/^::error title=/m);
  });

  it('rejects an unknown results format before anything runs', async () => {
    const other = new InProcessUser();
    const { exitCode, stderr } = await other.run('test raft --results out.txt');
    expect({ exitCode, stderr }).toEqual({
      exitCode: 254,
      stderr: 'faultline: --results takes files that end in .xml, .md, .json, or github, not "out.txt"',
    });
    expect(() => other.runs()).toThrow('ENOENT');
  });
});
