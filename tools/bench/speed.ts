/**
 * Whole commands, side by side with another build: `FAULTLINE_BASELINE=../faultline-0.1.0 npm run bench --
 * speed`. `FAULTLINE_ROWS` is a regular expression that selects rows. The two builds alternate, so both see
 * the same load on the machine.
 */

import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { KeyedRandom } from '../../src/core/random.ts';
import { exportedText } from '../../src/formats/export.ts';
import { PROJECT } from '../paths.ts';
import { type Bench, median, type Row } from './main.ts';
import { serialHistory } from './shared/txn-history.ts';

interface Command {
  readonly what: string;
  readonly args: string;
  readonly repeats: number;
  /** Writes its input into the working directory. */
  prepare?(directory: string): void;
}

const COMMANDS: readonly Command[] = [
  {
    what: 'soak raft, fixed load and faults',
    args:
      'soak raft --seeds 40 --jobs 1 --rate 100 --nodes 5 --concurrency 10 --time-limit 20 --no-report ' +
      '--nemesis partition,kill --nemesis-interval 1.2 --nemesis-targets one,leader,majority --op-timeout 5',
    repeats: 3,
  },
  {
    what: "the README's main command",
    args: 'test raft --nemesis partition,kill --time-limit 60 --seed 2',
    repeats: 5,
  },
  {
    what: 'check of a 7 kB etcd log',
    args: 'check etcd.log --no-report',
    repeats: 21,
    prepare: writeEtcdLog,
  },
  {
    what: 'check of 1 M list-append transactions in EDN',
    args: 'check history.edn --no-report',
    repeats: 3,
    prepare: writeTransactions,
  },
];

const CLI = 'dist/src/cli.js';
/**
 * Preloaded into each command and inherited by its workers; its figures include all threads. A worker ends by
 * SIGKILL, so it reports with each message that it sends.
 */
const PROBE = `if (require('node:worker_threads').isMainThread) {
  const report = () =>
    require('node:fs').writeFileSync('usage/' + process.pid, JSON.stringify(process.resourceUsage()));
  process.on('exit', report);
  const send = process.send?.bind(process);
  if (send) process.send = (...all) => (report(), send(...all));
}`;

/** Like Porcupine's etcd logs: five clients read, write and compare-and-set one register. */
function writeEtcdLog(directory: string): void {
  const random = new KeyedRandom(1, 'etcd log');
  const lines: string[] = [];
  const log = (...columns: readonly unknown[]) => lines.push(`INFO  jepsen.util - ${columns.join('\t')}\n`);
  let register: number | 'nil' = 'nil';
  for (let round = 0; round < 18; round++) {
    const calls = [0, 1, 2, 3, 4].map((process) => {
      random.at(5 * round + process);
      const [f, old, next] = [[':read', ':write', ':cas'][random.int(3)], random.int(5), random.int(5)];
      const value = f === ':read' ? 'nil' : f === ':write' ? next : `[${old} ${next}]`;
      log(process, ':invoke', f, value);
      return { process, f, old, next, value };
    });
    for (const { process, f, old, next, value } of calls.reverse()) {
      const fails = f === ':cas' && register !== old;
      if (f !== ':read' && !fails) register = next;
      log(process, fails ? ':fail' : ':ok', f, f === ':read' ? register : value);
    }
  }
  writeFileSync(path.join(directory, 'etcd.log'), lines.join(''));
}

function writeTransactions(directory: string): void {
  const history = serialHistory({ txns: 1_000_000, processes: 20, opsMax: 4, writesPerKey: 32 });
  for (const text of exportedText(history, 'edn')) appendFileSync(path.join(directory, 'history.edn'), text);
}

function usageOf(root: string, { args }: Command, cwd: string) {
  const argv = ['--require', './probe.cjs', path.join(root, CLI), ...args.split(' ')];
  const reports = path.join(cwd, 'usage');
  rmSync(reports, { recursive: true, force: true });
  mkdirSync(reports);
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, { cwd, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${root}: faultline ${args} exited with ${status}\n${stdout}${stderr}`);
  const usages = readdirSync(reports).map(
    (pid) => JSON.parse(readFileSync(path.join(reports, pid), 'utf8')) as NodeJS.ResourceUsage,
  );
  return {
    cpuS: usages.reduce((sum, usage) => sum + usage.userCPUTime + usage.systemCPUTime, 0) / 1e6,
    peakMb: Math.max(...usages.map(({ maxRSS }) => maxRSS)) / 1024,
  };
}

function rowOf(command: Command, baseline: string, directory: string): Row {
  command.prepare?.(directory);
  const pairs = Array.from({ length: command.repeats }, () => ({
    before: usageOf(baseline, command, directory),
    now: usageOf(PROJECT, command, directory),
  }));
  const figure = (of: (pair: (typeof pairs)[number]) => number) => median(pairs.map(of));
  return {
    what: command.what,
    figures: {
      baselineCpuS: figure(({ before }) => before.cpuS),
      cpuS: figure(({ now }) => now.cpuS),
      speedup: figure(({ before, now }) => before.cpuS / now.cpuS),
      baselinePeakMb: figure(({ before }) => before.peakMb),
      peakMb: figure(({ now }) => now.peakMb),
    },
  };
}

const speed: Bench = {
  about:
    'CPU time and peak memory of whole commands, beside the build in FAULTLINE_BASELINE; medians of alternating runs.',
  async measure() {
    const { FAULTLINE_BASELINE: baseline, FAULTLINE_ROWS: rows = '' } = process.env;
    if (baseline === undefined || !existsSync(path.join(baseline, CLI)))
      throw new Error(`set FAULTLINE_BASELINE to a built checkout of faultline, one that has ${CLI}`);
    const directory = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
    try {
      writeFileSync(path.join(directory, 'probe.cjs'), PROBE);
      const selected = COMMANDS.filter(({ what }) => new RegExp(rows).test(what));
      return selected.map((command) => rowOf(command, path.resolve(baseline), directory));
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
};

export default speed;
