/**
 * What record.mjs runs with the release 3cd3832b, which is 0.3.0: what it adds to 0.2.0, such as target
 * files, step faults and conclusions. Recording needs Linux on x86-64, `redis-server` and Compose.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { withLostWrites } from '../observe.mjs';

const SHORT = '--on sim -t 1 --recovery 1 --op-timeout 0.5 -r 30 -c 2';
const KILLED = `target.yaml ${SHORT} --nemesis kill --nemesis-interval 0.3`;
const STEPS = 'test target.yaml --config config.yaml';
const SUITE = `name: compat
shrink: 60
tests:
  - targets: ./target.yaml
    workloads: counter
    nemeses: [kill]
    nemesis-interval: 0.3
    on: sim
    seeds: 1
    time-limit: 1
    recovery: 1
    op-timeout: 0.5
    rate: 25
    concurrency: 2
  - { targets: raft, workloads: queue, nemeses: [random], nodes: 3, seeds: 1, \
time-limit: 2, rate: 10, backlog: 5 }
`;

export const composeTargets = ['compose.yaml'];
export const targetFiles = ['roles.yaml', 'kubernetes.yaml'];

export async function fixtures({ project, faultline, stored, interruptSuite }) {
  const at = (...parts) => path.join(project, ...parts);
  // An earlier run of the same scenario, for the route previous.html.
  stored(`${STEPS} -s 2 --no-report`);
  const runs = {
    steps: stored(STEPS),
    explained: stored(`test ${KILLED} -w counter --pace brief -s 1 --no-report`),
    native: stored(`test redis.yaml ${SHORT} --nemesis power --nemesis-interval 0.3 -s 1 --no-report`),
  };
  faultline(`explain ${runs.explained} -j 1`);

  // The user keeps a failure as a regression, and fixes it.
  const server = readFileSync(at('server.mjs'), 'utf8');
  writeFileSync(at('server.mjs'), withLostWrites(server));
  faultline(`keep ${stored(`test ${KILLED} -s 1 --no-report`)} -j 1 --out regressions/lost-write.json`);
  writeFileSync(at('server.mjs'), server);

  // This night finds that counters are lost, and the next one retries the stored failure.
  writeFileSync(at('suite.yaml'), SUITE);
  for (const i of [1, 2]) faultline(`suite suite.yaml -j 1 --night b --shard ${i}/2 --out suites/shard-${i}`);
  faultline('merge suites/shard-1 suites/shard-2 --out suites/complete');
  await interruptSuite();
  return runs;
}

/** Trace hashes are not pinned: they are equal only within one version. */
export function commands(runs) {
  const verdict = 'valid anomalies.0.type';
  const checked = 'valid anomalies.*.type anomalies.*.ops lines complete';
  const options = ['nemeses', 'nemesisOptions', 'quiet', 'shortRecovery', 'smallCounters', 'startTimeoutS'];
  const scenario = options.map((field) => `scenario.${field}`).join(' ');
  const suite = 'valid cells.*.id failures.*.id';
  const history = 'history.nights.*.night history.failures.*.signature history.failures.*.firstSeen.night';
  return {
    unit: [
      [`check ${runs.explained} --no-report`, checked],
      ['list runs', 'runs.*.name runs.*.valid'],
    ],
    system: [
      [`replay ${runs.steps}`, `${verdict} ${scenario}`],
      [`report ${runs.explained}`, 'valid'],
      ['merge suites/shard-1 suites/shard-2', `${suite} cells.*.valid totals.seeds ${history}`],
    ],
    nightly: [
      [`${STEPS} --no-report`, `valid ${scenario}`],
      [`replay ${runs.explained}`, `${verdict} scenario.pace`],
      ['test regressions/lost-write.json --no-report', 'valid fix.status'],
      [`soak ${KILLED} -w counter --seeds 3 -j 1 --no-report`, 'valid'],
      [`explain ${runs.explained} -j 1`, 'failure'],
      ['suite long-suite.yaml -j 1 --resume --out suites/interrupted', `${suite} totals.seeds startedAt`],
      ['suite suite.yaml -j 1 --night c --previous suites/complete', `${suite} previous ${history}`],
      ['init openapi.yaml', ''],
      ['list', ''],
      ['cache', ''],
    ],
    native: [[`replay ${runs.native}`, verdict]],
  };
}
