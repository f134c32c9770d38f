/**
 * What record.mjs runs with the release 3870c82a, which is 0.2.0: what it adds to 3f510be7. Recording needs
 * Linux on x86-64, `redis-server` and Compose. Reports are dropped, because they are large and derived.
 */
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { withLostWrites } from '../observe.mjs';

const SHORT = '-t 1 --recovery 1 --op-timeout 0.5 -r 30 -c 2';
const SERVER = `./target.mjs --on sim ${SHORT}`;
const KILLED = `${SERVER} --nemesis kill --nemesis-interval 0.3`;
const SUITE = `name: compat
shrink: 60
tests:
  - targets: ./target.mjs
    workloads: [register, counter]
    nemeses: [kill]
    nemesis-interval: 0.3
    on: sim
    seeds: 2
    time-limit: 1
    recovery: 1
    op-timeout: 0.5
    rate: 25
    concurrency: 2
`;

export const composeTargets = ['compose.yaml', './compose-target.mjs'];

export async function fixtures({ project, faultline, stored, interruptSuite, abandonRun }) {
  const at = (...parts) => path.join(project, ...parts);
  const suite = (night, more) => faultline(`suite suite.yaml -j 1 --night ${night} ${more}`).json;
  stored(`test ${SERVER} -s 2 --no-report`);
  const runs = {
    valid: stored(`test ${SERVER} -s 1`),
    explained: stored(`test ${KILLED} -w counter -s 1 --no-report`),
    native: stored(
      `test redis -w set --on sim --nemesis power --set appendfsync=always ${SHORT} -s 1 --nemesis-interval 0.3`,
    ),
    quiet: stored('test raft --config config.yaml --no-report'),
    abandoned: await abandonRun('test ./target.mjs --on local -t 60 -r 10 -c 2 -s 3 --no-report'),
  };
  faultline(`explain ${runs.explained} -j 1`);

  // The first night finds two bugs. The user keeps and fixes one of them, and acknowledges the other.
  const server = readFileSync(at('server.mjs'), 'utf8');
  writeFileSync(at('server.mjs'), withLostWrites(server));
  writeFileSync(at('suite.yaml'), SUITE);
  const { failures } = suite('a', '--out suites/a');
  const [fixed, open] = ['register', 'counter'].map((name) => failures.find(({ id }) => id.includes(name)));
  faultline(`keep suites/a/${fixed.shrunk.file} --out regressions/lost-write.json --vitest`);
  // Under its own name, the test would be one of this repository's.
  renameSync(at('regressions/lost-write.test.ts'), at('regressions/lost-write.vitest.ts'));
  writeFileSync(at('server.mjs'), server);
  const acknowledged = `acknowledged:\n  - failure: ${open.signature}\n    reason: counters have no journal\n`;
  writeFileSync(at('suite.yaml'), `${SUITE}regressions: [regressions/*.json]\n${acknowledged}`);
  suite('b', '--previous suites/a --out suites/b');
  suite('c', '--previous suites/b --out suites/complete');
  for (const i of [1, 2]) suite('d', `--previous suites/complete --shard ${i}/2 --out suites/shard-${i}`);
  for (const night of ['a', 'b']) rmSync(at('suites', night), { recursive: true });
  await interruptSuite();

  for (const file of readdirSync(project, { recursive: true }))
    if (file.endsWith('.html') && file !== `${runs.valid}/report.html`) rmSync(at(file), { force: true });
  return runs;
}

/** Trace hashes are not pinned: they are equal only within one version. */
export function commands(runs) {
  const verdict = 'valid anomalies.*.type';
  const checked = `${verdict} anomalies.*.ops lines complete`;
  const suite = 'valid cells.*.id cells.*.valid cells.*.ran failures.*.id failures.*.acknowledged';
  const tracked = ['signature', 'firstSeen.night', 'lastSeen.night', 'fixedIn.night', 'relapses'];
  const history = `history.nights.*.night ${tracked.map((field) => `history.failures.*.${field}`).join(' ')}`;
  return {
    unit: [
      [`check ${runs.explained} --no-report`, checked],
      [`check ${runs.native} --no-report`, checked],
      ['list runs', 'runs.*.name runs.*.valid'],
    ],
    system: [
      [`report ${runs.explained}`, 'valid'],
      [`heal ${runs.abandoned}`, 'folders'],
      ['suite long-suite.yaml -j 1 --resume --out suites/interrupted', `${suite} totals.seeds startedAt`],
      ['merge suites/shard-1 suites/shard-2', `${suite} totals.seeds ${history}`],
    ],
    nightly: [
      [`replay ${runs.explained}`, verdict],
      [`check ${runs.abandoned}`, checked],
      [`replay ${runs.quiet}`, `${verdict} scenario.quiet`],
      [`report ${runs.native}`, 'valid'],
      [`export ${runs.native} --out history.edn`, 'lines format complete'],
      ['test raft --config config.yaml --no-report', 'valid scenario.quiet scenario.rotates'],
      ['test raft --config config.yaml --quiet 0.5/2 --no-report', 'scenario.quiet'],
      ['test regressions/lost-write.json --no-report', 'valid fix.status'],
      [`soak ${KILLED} -w counter --seeds 3 -j 1 --no-report`, 'valid'],
      [`shrink ${runs.explained} -j 1 --no-report`, 'valid originalSize anomalies.*.type'],
      [`explain ${runs.explained} -j 1`, 'failure'],
      [`keep ${runs.explained} -j 1 --out regressions/counter.json --vitest`, 'isConclusive'],
      [`debug ${runs.explained} --disk disks`, ''],
      ['suite suite.yaml -j 1 --night d --previous suites/complete', `${suite} previous ${history}`],
      ['serve --export site', 'runs'],
      ['list', ''],
      ['init', ''],
    ],
    native: [[`replay ${runs.native}`, verdict]],
  };
}
