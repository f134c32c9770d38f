/**
 * What record.mjs runs with the release 08e85d8a, which is 0.4.0: what it adds to 0.3.0, such as resources,
 * logins, declared bounds, recipes and diagnoses. Recording needs Node 20, for which 0.4.0 was written.
 */
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const SHORT = '--on sim -t 1 --recovery 1 --op-timeout 0.5 -r 20 -c 2 --nemesis-interval 0.3';
const LOSSY = `target.yaml -w resources ${SHORT} --nemesis power`;
const LATE = 'test target.yaml --config config.yaml';
const RAFT = 'raft -w register --nodes 3 -t 2 -r 10';
const SUITE = `name: compat
shrink: 120
tests:
  - targets: ./target.yaml
    workloads: counter
    nemeses: [kill]
    nemesis-interval: 0.3
    on: sim
    seeds: 1
    time-limit: 1
    recovery: 1
    recover-within: 0.8
    op-timeout: 0.5
    rate: 10
    concurrency: 2
  - { targets: raft, workloads: register, nemeses: [random], nodes: 3, seeds: 2, time-limit: 2, rate: 10 }
`;

export const hasSearchRecipes = true;
export const targetFiles = ['target.yaml', 'resources.yaml', 'roles.yaml', 'kubernetes.yaml'];

export async function fixtures({ project, faultline, stored, interruptSuite }) {
  const at = (...parts) => path.join(project, ...parts);
  const suite = (night, more) => faultline(`suite suite.yaml -j 1 --night ${night} ${more}`).json;
  // An earlier run of the same scenario, for the route previous.html.
  stored(`test ${LOSSY} -s 2 --no-report`);
  const runs = {
    explained: stored(`test ${LOSSY} -s 1 --no-report`),
    late: stored(`${LATE} --no-report`),
  };
  faultline(`explain ${runs.explained} -j 1`);

  // The first night finds a crash. The user keeps it as a regression, and acknowledges it without a fix.
  writeFileSync(at('suite.yaml'), SUITE);
  const [crash] = suite('a', '--out suites/a').failures;
  faultline(`keep suites/a/${crash.shrunk.file} -j 1 --out regressions/crash.json`);
  const entry = `  - failure: ${crash.signature}\n    reason: counters have no file format yet\n`;
  appendFileSync(at('suite.yaml'), `acknowledged:\n${entry}`);
  for (const i of [1, 2]) suite('b', `--previous suites/a --shard ${i}/2 --out suites/shard-${i}`);
  faultline('merge suites/shard-1 suites/shard-2 --out suites/complete');
  rmSync(at('suites/a'), { recursive: true });
  await interruptSuite();
  return runs;
}

/** Trace hashes are not pinned: they are equal only within one version. */
export function commands(runs) {
  const verdict = 'valid anomalies.0.type';
  const checked = 'valid anomalies.*.type anomalies.*.ops lines complete';
  const options = ['recoverWithinS', 'loadDelayS', 'testsFirstStart', 'schedule', 'resources'];
  const scenario = options.map((field) => `scenario.${field}`).join(' ');
  const suite = 'valid cells.*.id failures.*.id failures.*.acknowledged';
  const history = 'history.nights.*.night history.failures.*.firstSeen.night history.failures.*.relapses';
  return {
    unit: [
      [`check ${runs.explained} --no-report`, checked],
      [`check ${runs.late} --no-report`, checked],
      ['check durations.csv --fields duration=latency_ms --no-report', checked],
      ['check ranges.jsonl --no-report', checked],
      ['list runs', 'runs.*.name runs.*.valid'],
    ],
    system: [
      [`replay ${runs.explained}`, `${verdict} ${scenario} scenario.learning.digest`],
      [`report ${runs.explained}`, 'valid'],
      ['merge suites/shard-1 suites/shard-2', `${suite} failures.*.signature totals.seeds ${history}`],
      ['init session.har', ''],
    ],
    nightly: [
      [`${LATE} --no-report`, `${verdict} ${scenario}`],
      [`replay ${runs.late}`, `${verdict} ${scenario}`],
      [`test ${runs.explained}/shrunk.json --no-report`, verdict],
      ['test regressions/crash.json --no-report', `${verdict} fix.status`],
      [`export ${runs.explained} --finding finding`, 'reproduces copied.*.path'],
      [`explain ${runs.explained} -j 1`, 'failure diagnosis'],
      [`soak ${RAFT} --recipe leader-kills --seeds 1 -j 1 --no-report`, 'valid seeds.*.recipe'],
      ['suite long-suite.yaml -j 1 --resume --out suites/interrupted', `${suite} totals.seeds startedAt`],
      ['suite suite.yaml -j 1 --night c --previous suites/complete', `${suite} previous ${history}`],
      // Without a history, as in a pull request, only the signature in the suite file accepts the crash.
      ['suite suite.yaml -j 1 --night c', suite],
      ['list', ''],
    ],
  };
}
