/**
 * The CPU time of `explain` until it prints the conclusion about the minimal run. Linux only.
 * `FAULTLINE_BASELINE` names another built checkout, which takes turns with this one. `FAULTLINE_ROWS` is a
 * regular expression that selects rows, and `FAULTLINE_COMPOSE` names a copy of the Compose example.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { EXIT } from '../../../src/core/verdict/verdict.ts';
import { PROJECT } from '../../paths.ts';
import { median, type Row } from '../main.ts';
import { runMetered } from '../shared/metered-command.ts';

const BUDGET_S = 150;
/** The baseline is stopped at this multiple of this build's time, so its figure may be a lower bound. */
const SPEEDUP_MAX = 3.5;
/** A seed may stop failing when the simulator changes, so the following ones are tried too. */
const SEEDS_MAX = 20;
const MINIMAL = /removing\s+any\s+one\s+fault/;

const DELAYS =
  '--nemesis step --nemesis-targets hold-step,pause-step --nemesis-option step.perRound=8 ' +
  '-c 24 -r 7 -t 45 --op-timeout 15 --short-recovery --recovery-rate 5';
const RESETS =
  '--nemesis step --nemesis-targets kill-step,reset-step --nemesis-option step.perRound=14 ' +
  '--nemesis-interval 1 -c 24 -r 28 -t 9';
const PAUSES =
  '--nemesis pause --nemesis-targets all,worker-1 --nemesis-interval 10 --pace brief ' +
  '-c 24 -r 150 -t 5 --load-delay 5 --short-recovery --recovery-rate 5';

interface Subject {
  readonly what: string;
  readonly file: string;
  readonly seed: number;
  readonly options: string;
}

function service(what: string, seed: number, options: string): Subject {
  const [system, mistake] = what.split(' ');
  const file = path.join(PROJECT, 'test/fixtures/database-services', system!, 'target.ts');
  return { what, file, seed, options: `${options} --set mistake=${mistake}` };
}

/** The five of the 24 mistakes whose names have the lowest `hashString`, as a default soak found them. */
const SERVICES: readonly Subject[] = [
  service('payments stale-cache-fill', 7, `-w counter ${DELAYS}`),
  service('helpdesk capped-stream', 22, `-w counter ${PAUSES}`),
  service('warehouse unfenced-lease', 8, `-w effects ${DELAYS}`),
  service(
    'payments ignores-failed-invalidation',
    5,
    `-w counter ${RESETS} --short-recovery --recovery-rate 5`,
  ),
  service('payments check-then-insert', 1, '-w effects -c 64 -r 2000 -t 0.1 --op-timeout 10'),
];

/** Infinity if the budget ends first. Each build stores the failing run by itself. */
async function secondsToExplain(subject: Subject, root: string, budgetS: number): Promise<number> {
  const { what, file, seed, options } = subject;
  const build = { root: path.resolve(root), cwd: mkdtempSync(path.join(tmpdir(), 'faultline-explain-')) };
  try {
    for (let tried = seed; ; tried++) {
      const args = ['test', file, '--on', 'sim', '--no-report', '--seed', `${tried}`, ...options.split(' ')];
      const { exitCode, all } = await runMetered(build, args);
      console.error(`${what}, seed ${tried} of ${root}: ${/✗.*/.exec(all)?.[0] ?? 'no anomaly'}`);
      if (exitCode === EXIT.invalid) break;
      if (tried === seed + SEEDS_MAX) throw new Error(`${what}: no seed fails\n${all}`);
    }
    const args = ['explain', 'latest', '--module', file, '--jobs', '1', '--budget', '1h'];
    const { cpuS, cpuSAtMatch = Infinity, all } = await runMetered(build, args, budgetS, MINIMAL);
    if (cpuSAtMatch === Infinity && cpuS <= budgetS) throw new Error(`${what}: no minimal run\n${all}`);
    console.error(`${cpuSAtMatch.toFixed(1)} s: ${/Shrunk to.*/.exec(all)?.[0] ?? 'not shrunk'}`);
    return cpuSAtMatch;
  } finally {
    rmSync(build.cwd, { recursive: true, force: true });
  }
}

async function measuredRow(subject: Subject): Promise<Row> {
  const cpuS = await secondsToExplain(subject, PROJECT, BUDGET_S);
  const baseline = process.env.FAULTLINE_BASELINE;
  if (baseline === undefined) return { what: subject.what, figures: { cpuS } };
  if (cpuS === Infinity) return { what: subject.what, figures: { cpuS, speedup: 0 } };
  const budgetS = Math.min(BUDGET_S, SPEEDUP_MAX * cpuS);
  const measuredS = await secondsToExplain(subject, baseline, budgetS);
  const baselineS = Math.min(measuredS, budgetS);
  const isLowerBound = Number(measuredS > budgetS);
  return { what: subject.what, figures: { cpuS, baselineS, speedup: baselineS / cpuS, isLowerBound } };
}

export async function serviceRows(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const subject of SERVICES.filter(({ what }) =>
    new RegExp(process.env.FAULTLINE_ROWS ?? '').test(what),
  ))
    rows.push(await measuredRow(subject));
  const medians = ['cpuS', 'speedup'].map((name) => [
    name,
    median(rows.flatMap(({ figures }) => figures[name] ?? [])),
  ]);
  return [...rows, { what: 'median of the services', figures: Object.fromEntries(medians) }];
}

export async function composeRows(): Promise<Row[]> {
  const file = path.resolve(PROJECT, process.env.FAULTLINE_COMPOSE ?? 'examples/compose', 'lossy.yaml');
  const options = `-w effects ${RESETS} --recovery 130 --recovery-rate 1`;
  return [await measuredRow({ what: 'the Compose example', file, seed: 1, options })];
}
