/**
 * Whole commands. `FAULTLINE_BASELINE` is another built checkout, which takes turns with this one.
 * `FAULTLINE_PORCUPINE` is a checkout of Porcupine with its compiled tests, `porcupine.test`.
 * `FAULTLINE_ROWS` is a regular expression that selects rows.
 */
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { EXIT } from '../../src/core/verdict/verdict.ts';
import { PROJECT } from '../paths.ts';
import { type Bench, median, type Row } from './main.ts';
import { writeEtcdLog, writeTransactions } from './speed/histories.ts';
import { CLI, faultlineMeter, type Meter, peerMeter, type Usage } from './speed/meters.ts';
import { type Contender, runInTurns } from './speed/turns.ts';

interface Command {
  readonly what: string;
  readonly args: readonly string[];
  readonly repeats: number;
  readonly exitCode?: number;
  /** By default, a run that is not measured fills the code cache first. */
  readonly hasEmptyCache?: true;
  readonly peer?: Contender;
  /** Writes the command's input into the parent of its working directory. */
  prepare?(directory: string): void;
}

type Round = Partial<Record<'current' | 'baseline' | 'peer', Usage>>;

const MAIN_COMMAND = 'test raft --nemesis partition,kill --time-limit 60 --seed 2'.split(' ');
/** The options fix the load and the faults, which each release would otherwise sample in its own way. */
const SOAK =
  'soak raft --seeds 30 --jobs 1 --rate 100 --nodes 5 --concurrency 10 --time-limit 20 --no-report ' +
  '--nemesis partition,kill --nemesis-interval 1.2 --nemesis-targets one,leader,majority --op-timeout 5';

const COMMANDS: readonly Command[] = [
  { what: "the README's main command", args: MAIN_COMMAND, repeats: 5 },
  {
    what: "the README's main command, with an empty cache",
    args: MAIN_COMMAND,
    repeats: 3,
    hasEmptyCache: true,
  },
  { what: 'soak raft, 30 seeds', args: SOAK.split(' '), repeats: 3 },
  {
    what: 'check of a 7 kB etcd log',
    args: ['check', '../etcd.log', '--no-report'],
    repeats: 21,
    prepare: writeEtcdLog,
  },
  {
    what: 'check of 1 M list-append transactions in EDN',
    args: ['check', '../history.edn', '--no-report'],
    repeats: 3,
    prepare: writeTransactions,
  },
];

/** Porcupine's tests leave out the one empty log, and take a failed compare-and-set as an observation. */
function porcupineCommand(checkout: string): Command {
  const directory = path.join(checkout, 'test_data/jepsen');
  const logs = readdirSync(directory)
    .map((name) => path.join(directory, name))
    .filter((file) => statSync(file).size > 0);
  return {
    what: `check of Porcupine's ${logs.length} etcd logs`,
    args: ['check', ...logs, '-o', 'failObserves=true', '--no-report'],
    repeats: 9,
    exitCode: EXIT.invalid,
    peer: { argv: ['./porcupine.test', '-test.run', '^TestEtcdJepsen'], cwd: checkout },
  };
}

async function measureRound(meters: Readonly<Record<string, Meter>>): Promise<Round> {
  const endings = await runInTurns(Object.values(meters));
  const usages = Object.entries(meters).map(([name, meter], i) => {
    const { exitCode, output } = endings[i]!;
    if (exitCode !== meter.exitCode)
      throw new Error(`${meter.argv.join(' ')} exited with ${exitCode}\n${output}`);
    return [name, meter.usage(endings[i]!)];
  });
  return Object.fromEntries(usages);
}

async function rowOf(command: Command, baseline: string | undefined, directory: string): Promise<Row> {
  const { what, args, repeats, exitCode = EXIT.valid, hasEmptyCache, peer } = command;
  const meter = (root: string, name: string): Meter => {
    const cwd = path.join(directory, name);
    if (hasEmptyCache) rmSync(cwd, { recursive: true, force: true });
    return faultlineMeter(root, cwd, args, exitCode);
  };
  const builds = (): Record<string, Meter> => ({
    current: meter(PROJECT, 'current'),
    ...(baseline !== undefined && { baseline: meter(baseline, 'baseline') }),
  });
  command.prepare?.(directory);
  if (!hasEmptyCache) await measureRound(builds());
  const rounds: Round[] = [];
  while (rounds.length < repeats)
    rounds.push(await measureRound({ ...builds(), ...(peer && { peer: peerMeter(peer) }) }));

  const figure = (of: (round: Required<Round>) => number): number =>
    median((rounds as Required<Round>[]).map(of));
  const figures: Record<string, number> = {
    cpuS: figure(({ current }) => current.cpuS),
    peakMb: figure(({ current }) => current.peakMb!),
  };
  if (baseline !== undefined) {
    figures.baselineCpuS = figure((round) => round.baseline.cpuS);
    figures.baselinePeakMb = figure((round) => round.baseline.peakMb!);
    figures.speedup = figure((round) => round.baseline.cpuS / round.current.cpuS);
  }
  if (peer !== undefined) {
    figures.peerCpuS = figure((round) => round.peer.cpuS);
    figures.timesPeer = figure((round) => round.current.cpuS / round.peer.cpuS);
  }
  return { what, figures };
}

/** The directory that an environment variable names, if it is set. */
function checkoutIn(variable: string, builtFile: string): string | undefined {
  const directory = process.env[variable];
  if (directory === undefined) return undefined;
  if (!existsSync(path.join(directory, builtFile)))
    throw new Error(`${variable} must name a checkout that has ${builtFile}`);
  return path.resolve(directory);
}

const speed: Bench = {
  about:
    'CPU time and peak memory of whole commands; medians of rounds in which the compared commands take turns.',
  async measure() {
    const baseline = checkoutIn('FAULTLINE_BASELINE', CLI);
    const porcupine = checkoutIn('FAULTLINE_PORCUPINE', 'porcupine.test');
    if (porcupine === undefined)
      console.error("Porcupine's logs are not measured, because FAULTLINE_PORCUPINE is not set.");
    const commands = porcupine === undefined ? COMMANDS : [...COMMANDS, porcupineCommand(porcupine)];
    const selection = new RegExp(process.env.FAULTLINE_ROWS ?? '');
    const directory = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
    try {
      const rows: Row[] = [];
      for (const command of commands)
        if (selection.test(command.what)) rows.push(await rowOf(command, baseline, directory));
      return rows;
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  },
};

export default speed;
