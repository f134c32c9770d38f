/**
 * Mistakes found per CPU-minute by the default soak, in Node programs without invariants. Linux only.
 * `FAULTLINE_ROWS` is a regular expression that selects rows, `FAULTLINE_BASELINE` another built checkout to
 * measure beside this one, `FAULTLINE_BUDGET` the CPU seconds of each soak, and `FAULTLINE_FIRST_SEED` its
 * first seed.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { Catalog } from '../../src/catalog.ts';
import { EXIT } from '../../src/core/verdict/verdict.ts';
import { PROJECT } from '../paths.ts';
import type { Bench, Row } from './main.ts';

const SYSTEMS = path.join(PROJECT, 'test/fixtures/node-systems');
const SERVICES = path.join(PROJECT, 'test/fixtures/node-mistakes');
const BUDGET_S = Number(process.env.FAULTLINE_BUDGET ?? 60);
const TICKS_PER_S = 100;
const POLL_MS = 100;

interface Subject {
  readonly system: string;
  readonly what: string;
  readonly file: string;
  readonly setting: string;
}

function targetsIn(directory: string): string[] {
  const files = readdirSync(directory);
  return files.filter((file) => file.endsWith('.ts') && files.includes(file.replace(/\.ts$/, '.mjs')));
}

async function subjects(): Promise<Subject[]> {
  const all: Subject[] = [];
  for (const name of targetsIn(SYSTEMS)) {
    const [system, file] = [path.basename(name, '.ts'), path.join(SYSTEMS, name)];
    const { doc } = (await new Catalog().target(file)).plugin.settings!.mistake!;
    for (const mistake of doc.split(': ')[1]!.split(', '))
      all.push({ system, what: `${system} ${mistake}`, file, setting: `mistake=${mistake}` });
  }
  for (const name of targetsIn(SERVICES)) {
    const what = `services ${path.basename(name, '.ts')}`;
    all.push({ system: 'services', what, file: path.join(SERVICES, name), setting: 'bug=true' });
  }
  return all.filter(({ what }) => new RegExp(process.env.FAULTLINE_ROWS ?? '').test(what));
}

/** Of the process, its running descendants and those that have ended; 0 if it is gone. */
function cpuSecondsOf(pid: number): number {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const times = stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .slice(11, 15);
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    const own = times.reduce((sum, ticks) => sum + Number(ticks) / TICKS_PER_S, 0);
    return children.reduce((sum, child) => sum + cpuSecondsOf(Number(child)), own);
  } catch {
    return 0;
  }
}

/** The CPU seconds until the command has reported the failure, with its report; Infinity for a miss. */
async function secondsToFind({ what, file, setting }: Subject, root: string): Promise<number> {
  const cwd = mkdtempSync(path.join(tmpdir(), 'faultline-detection-'));
  const seeds = ['--seeds', '100000', '--first-seed', process.env.FAULTLINE_FIRST_SEED ?? '0'];
  const args = ['soak', file, '--on', 'sim', '--set', setting, '--jobs', '1', ...seeds];
  const soak = execa('node', [path.join(root, 'dist/src/cli.js'), ...args], {
    cwd,
    reject: false,
    all: true,
  });
  let cpuS = 0;
  const timer = setInterval(() => {
    cpuS = Math.max(cpuS, cpuSecondsOf(soak.pid!));
    if (cpuS > BUDGET_S && !soak.killed) soak.kill('SIGINT');
  }, POLL_MS);
  const { exitCode, all } = await soak;
  clearInterval(timer);
  rmSync(cwd, { recursive: true, force: true });
  if (cpuS <= BUDGET_S && exitCode !== EXIT.invalid)
    throw new Error(`${what}: exit code ${exitCode}\n${all}`);
  const found = /^reproduce +(.*)$/m.exec(all)?.[1];
  console.error(`${what}: ${cpuS > BUDGET_S ? 'missed' : `${cpuS.toFixed(1)} s, ${found}`}`);
  return cpuS > BUDGET_S ? Infinity : cpuS;
}

const bench: Bench = {
  about: `CPU seconds of "soak TARGET --on sim --jobs 1" until it has reported the mistake, up to ${BUDGET_S}.`,
  async measure() {
    const baseline = process.env.FAULTLINE_BASELINE;
    const rows: Row[] = [];
    const totals = new Map<string, Record<string, number>>();
    for (const subject of await subjects()) {
      const cpuS = await secondsToFind(subject, PROJECT);
      const baselineS =
        baseline === undefined ? undefined : await secondsToFind(subject, path.resolve(baseline));
      rows.push({ what: subject.what, figures: { cpuS, ...(baselineS !== undefined && { baselineS }) } });
      const { mistakes = 0, found = 0, baselineFound = 0 } = totals.get(subject.system) ?? {};
      totals.set(subject.system, {
        mistakes: mistakes + 1,
        found: found + Number(cpuS < Infinity),
        ...(baselineS !== undefined && { baselineFound: baselineFound + Number(baselineS < Infinity) }),
      });
    }
    return [...rows, ...[...totals].map(([system, figures]) => ({ what: `all of ${system}`, figures }))];
  },
};

export default bench;
