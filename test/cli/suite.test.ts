/** `faultline suite` rejects a bad suite file or option before anything runs. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { readSuite } from '../../src/cli/suite/suite-file.ts';
import { InProcessUser } from './in-process.ts';

const WRONG: readonly (readonly [name: string, text: string, sentence: RegExp])[] = [
  [
    'a field',
    'tests:\n  - target: raft\n',
    /wrong\.yaml, line 2: unknown field "target"; did you mean "targets"\?/,
  ],
  [
    'a name',
    'tests:\n  - targets: raftt\n',
    /wrong\.yaml, line 2: unknown target "raftt"; did you mean "raft"\?/,
  ],
  [
    'a workload',
    'tests: [{ targets: raft, workloads: regster }]',
    /line 1: .*"regster"; did you mean "register"/,
  ],
  [
    'a nemesis',
    'tests: [{ targets: raft, nemeses: [kil] }]',
    /line 1: unknown nemesis "kil"; did you mean "kill"/,
  ],
  ...[
    ['nemeses: partition,kil', '3: unknown nemesis'],
    ['nemesis: [partition, kil]', '3: unknown nemesis'],
    ['nemeses:\n      - kill\n      - paws', '5: unknown nemesis'],
    ['workloads: regster', '3: unknown workload'],
    ['on: simm', '3: unknown deployment'],
    ['set:\n      nothing: 1', '4: unknown setting'],
    ['rate: 0', '3: --rate must be'],
    ['rate: 0\n    nemeses: kill\n    name: rate', '3: --rate must be'],
    ['seeds: 2\n    nodes: 100', '4: '],
    ['on: simm\n    workloads: regster', '4: unknown workload'],
    ['set:\n      nothing: 1\n      reads: lease', '4: unknown setting'],
    ['time-limit: soon', '3: time-limit must be a duration'],
  ].map(([field, error]) => [
    JSON.stringify(field),
    `tests:\n  - targets: raft\n    ${field}`,
    new RegExp(`^faultline: wrong\\.yaml, line ${error}`),
  ]),
  ['no time', 'budget: 0\ntests: [{ targets: raft }]', /line 1: budget must be above 0, not 0/],
  ['nothing', 'name: nothing', /line 1: there is nothing to run/],
  ['no list', 'tests: raft', /line 1: tests must be a list, not "raft"/],
  [
    'a test twice',
    'tests: [{ targets: raft, seeds: 1 }, { targets: raft, seeds: 2 }]',
    /is there already; give/,
  ],
  [
    'an id in place of a signature',
    'tests: [{ targets: raft }]\nacknowledged: [{ failure: raft-register, reason: later }]',
    /line 2: "raft-register" is not the signature of a shrunk failure/,
  ],
  [
    'an acknowledgement without shrinking',
    'shrink: 0\ntests: [{ targets: raft }]\nacknowledged: [{ failure: a-123456, reason: later }]',
    /line 3: .* remove "shrink: 0"/,
  ],
  ['a lost file', 'regressions: [gone.json]', /line 1: .*gone\.json/],
  [
    'chance',
    'regressions: [faultline test raft]',
    /line 1: .*has no --seed, so it would be another run each time/,
  ],
];

it('--budget takes the place of the budget in the file, and "random" is the same as "drawn"', async () => {
  const tests = 'tests: [{ targets: raft, nemeses: [random, drawn] }]';
  const user = new InProcessUser({ 'long.yaml': `budget: 30m\n${tests}`, 'none.yaml': tests });
  for (const name of ['long.yaml', 'none.yaml'])
    expect(await readSuite(path.join(user.dir, name), 2000)).toMatchObject({
      budgetS: 2,
      tests: [{ seeds: null, nemeses: ['drawn', 'drawn'] }],
    });
  expect((await user.run('suite long.yaml --budget 0')).stderr).toContain('must be a duration above 0');
});

describe.concurrent('a one-line error with the line number, before anything runs, for', () => {
  it.each(WRONG)('%s', async (_, text, sentence) => {
    const user = new InProcessUser({ 'wrong.yaml': text });
    const { exitCode, stdout, stderr } = await user.run('suite wrong.yaml');
    expect(stderr).toMatch(sentence);
    expect(stderr.split('\n')).toHaveLength(1);
    expect({ exitCode, stdout }).toEqual({ exitCode: 254, stdout: '' });
    expect(() => user.runs()).toThrow();
  });

  it('a nonexistent shard, and a directory of another version', async () => {
    const user = new InProcessUser({
      'fine.yaml': 'tests: [{ targets: raft }]',
      'suite.json': '{ "version": 99 }',
    });
    expect((await user.run('suite fine.yaml --shard 5/4')).stderr).toMatch(
      /--shard must be .* as in 2\/4, not "5\/4"/,
    );
    expect((await user.run('merge .')).stderr).toMatch(/written by a newer faultline \(version 99, /);
  });
});
