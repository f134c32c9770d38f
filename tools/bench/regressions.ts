/** Does a regression still fail after harmless edits, and what does it cost to see it pass after the fix? */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execaNode } from 'execa';
import { quietContext } from '../../src/engine/context.ts';
import { checkFix, readKnownFailure } from '../../src/engine/fix-check.ts';
import type { FixSummary } from '../../src/views/fix-check.ts';
import { PROJECT } from '../paths.ts';
import { type Bench, cpuMs, type Row } from './main.ts';
import { type Edit, FIX, HARMLESS_EDITS, MISTAKES, writeProject } from './regressions/project.ts';
import { cached, summaryOf } from './shared/resumable.ts';

/**
 * Each process of the command writes its CPU microseconds to a file; a worker, which is killed, as it
 * responds.
 */
const LOG_CPU = `data:text/javascript,${encodeURIComponent(`
  import { writeFileSync } from 'node:fs';
  const log = () => {
    const { user, system } = process.cpuUsage();
    writeFileSync(process.pid + '.cpu', String(user + system));
  };
  const send = process.send?.bind(process);
  if (send) process.send = (...all) => (log(), send(...all));
  process.on('exit', log);
`)}`;

async function inProject<T>(mistake: string, edit: Edit, use: (file: string) => Promise<T>): Promise<T> {
  const dir = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
  process.chdir(dir);
  try {
    return await use(writeProject(dir, mistake, edit));
  } finally {
    process.chdir(PROJECT);
    rmSync(dir, { recursive: true, force: true });
  }
}

async function afterEdit(file: string): Promise<Pick<FixSummary, 'status' | 'now'> & { cpuS: number }> {
  const startMs = cpuMs();
  const { status, now } = await checkFix({ known: readKnownFailure({ source: file }) }, quietContext());
  return { status, now, cpuS: (cpuMs() - startMs) / 1000 };
}

/** This check runs every variant, so it is the slowest, and is measured as a whole command. */
async function afterFix(file: string): Promise<Pick<FixSummary, 'status' | 'before'> & { cpuS: number }> {
  const options = { nodeOptions: [`--import=${LOG_CPU}`], ipc: false, reject: false };
  const command = path.join(PROJECT, 'dist/src/cli.js');
  const { stdout } = await execaNode(command, ['test', file, '--json'], options);
  const { status, before } = (JSON.parse(stdout) as { fix: FixSummary }).fix;
  const logs = readdirSync('.').filter((name) => name.endsWith('.cpu'));
  return {
    status,
    before,
    cpuS: logs.reduce((sum, name) => sum + Number(readFileSync(name, 'utf8')), 0) / 1e6,
  };
}

async function rowOf(mistake: string): Promise<Row> {
  const edited = [];
  for (const [name, edit] of Object.entries(HARMLESS_EDITS))
    edited.push(await cached(`regressions/${mistake} ${name}`, () => inProject(mistake, edit, afterEdit)));
  const fixed = await cached(`regressions/${mistake} fixed`, () => inProject(mistake, FIX, afterFix));
  const failing = edited.filter(({ status }) => status === 'fails');
  const figures = {
    failedBefore: fixed.before!.failing,
    variants: fixed.before!.runs,
    isFailingExactly: failing.filter(({ now }) => now.runs === 0).length,
    isFailing: failing.length,
    editCpuSMax: Math.max(...edited.map(({ cpuS }) => cpuS)),
    isFixed: Number(fixed.status === 'fixed'),
    fixCpuS: fixed.cpuS,
  };
  return { what: mistake, figures };
}

const bench: Bench = {
  about: 'Each regression after five harmless edits, by its exact run and with variants, and after the fix.',
  async measure() {
    const rows: Row[] = [];
    for (const mistake of MISTAKES) rows.push(await rowOf(mistake));
    return [...rows, summaryOf('all', rows)];
  },
};

export default bench;
