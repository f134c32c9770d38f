/** Does `faultline bisect` find the commit that added a mutant, and how fast? */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execaNode } from 'execa';
import { Catalog } from '../../src/catalog.ts';
import type { bisectJson } from '../../src/text/bisect.ts';
import type { Mutant } from '../mutation/sample.ts';
import { DIST } from '../paths.ts';
import { createHistory, MARK, TARGET_FILE } from './bisect/history.ts';
import type { Bench, Row } from './main.ts';
import { killedMutants, SHORT_RUN, SOAKED_SEEDS, TARGETS } from './root-cause/bugs.ts';
import { cached, selected, summaryOf } from './shared/resumable.ts';

const HISTORIES_PER_TARGET = 2;
const TICKS_PER_SECOND = 100;
const SHORT_OPTIONS = [`--time-limit=${SHORT_RUN.timeLimitS}`, `--rate=${SHORT_RUN.rate}`, '--no-report'];

type Result = ReturnType<typeof bisectJson> & {
  readonly valid?: boolean | 'unknown';
  readonly error?: { readonly message: string };
};

/** The CPU time of all descendants that have exited; NaN except on Linux. */
function childrenCpuS(): number {
  if (process.platform !== 'linux') return Number.NaN;
  const [user, system] = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ').slice(13, 15);
  return (Number(user) + Number(system)) / TICKS_PER_SECOND;
}

async function measure(target: string, mutant: Mutant): Promise<Row> {
  const cwd = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
  const faultline = async (...args: string[]) => {
    const jobs = args[0] === 'test' ? [] : ['--jobs', '1'];
    const { stdout } = await execaNode(path.join(DIST, 'src/cli.js'), [...args, ...jobs, '--json'], {
      cwd,
      reject: false,
    });
    return JSON.parse(stdout) as Result;
  };
  try {
    const { good, culprit } = createHistory(cwd, target, mutant);
    // Faults excuse some mutants, which mutation testing catches in a fault-free run of each workload.
    const calm = Object.keys((await new Catalog().target(target)).plugin.clients).map((workload) => [
      ...['test', TARGET_FILE, '--workload', workload, '--seed', '0'],
      ...SHORT_OPTIONS,
    ]);
    const soak = [
      'soak',
      TARGET_FILE,
      '--workload',
      'all',
      '--seeds',
      String(SOAKED_SEEDS),
      '--first-seed',
      '0',
    ];
    for (const args of [[...soak, ...SHORT_OPTIONS], ...calm])
      if ((await faultline(...args)).valid === false) break;
    const [startMs, startCpuS] = [performance.now(), childrenCpuS()];
    const {
      error,
      firstBad,
      isEstablished,
      hunks,
      steps = [],
    } = await faultline('bisect', 'latest', '--good', good);
    const [hunk, ...others] = hunks?.needed ?? [];
    const figures = {
      isRight: Number(firstBad?.commit === culprit && isEstablished),
      isWrong: Number(firstBad?.commit !== culprit && isEstablished === true),
      isHunkRight: Number(others.length === 0 && hunk?.added.join().includes(MARK) === true),
      revisions: steps.length,
      seconds: (performance.now() - startMs) / 1000,
      cpuSeconds: childrenCpuS() - startCpuS,
    };
    if (figures.isRight === 0) console.error(mutant.place, JSON.stringify(steps));
    return { what: `${mutant.place} ${error?.message ?? mutant.mutation.what}`, figures };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

const bench: Bench = {
  about: 'Histories of 30 commits with one mutant each; one worker, default budget, shrinking included.',
  async measure() {
    const groups = TARGETS.map((target) =>
      killedMutants(target)
        .slice(0, HISTORIES_PER_TARGET)
        .map((mutant) => ({ target, mutant })),
    );
    const rows: Row[] = [];
    for (const { target, mutant } of selected(groups))
      rows.push(await cached(`bisect/${target}.${mutant.id}`, () => measure(target, mutant)));
    return [...rows, summaryOf('histories', rows)];
  },
};

export default bench;
