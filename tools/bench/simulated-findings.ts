/**
 * How often the findings of third-party servers show in the simulator, and whether their controls raise false
 * alarms. `FAULTLINE_ROWS` is a regular expression that selects files, and `FAULTLINE_SEEDS` is the number of
 * seeds of each.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execaNode } from 'execa';
import { EXIT } from '../../src/core/verdict/verdict.ts';
import { PROJECT } from '../paths.ts';
import type { Bench, Row } from './main.ts';

const SEEDS = process.env.FAULTLINE_SEEDS ?? '20';
const ROWS = new RegExp(process.env.FAULTLINE_ROWS ?? '');
/** MariaDB, Galera and MongoDB have their findings only on real deployments. */
const OPTION_FILE = /^(?!mariadb|galera|mongodb)[\w-]+\/(findings|controls)\//;

/** The fields of `soak --json` that are read here. */
interface SoakOutput {
  readonly totals: { readonly seeds: number; readonly invalid: number; readonly unknown: number };
}

function filesIn(directory: string): string[] {
  return readdirSync(path.join(PROJECT, directory), { recursive: true, encoding: 'utf8' })
    .filter((name) => OPTION_FILE.test(name))
    .map((name) => path.join(directory, name))
    .filter((file) => ROWS.test(file))
    .sort();
}

async function rowOf(file: string, options: readonly string[]): Promise<Row> {
  // A soak would sample faults where a single run has none.
  const hasFaults = /^(nemesis|schedule):/m.test(readFileSync(path.join(PROJECT, file), 'utf8'));
  const runs = mkdtempSync(path.join(tmpdir(), 'faultline-bench-'));
  const args = [
    ...['soak', '--config', file, '--on', 'sim', '--seeds', SEEDS, '--keep-going', ...options],
    ...['--runs', runs, '--no-report', '--json', ...(hasFaults ? [] : ['--nemesis', 'none'])],
  ];
  const { exitCode, stdout, stderr } = await execaNode('dist/src/cli.js', args, {
    cwd: PROJECT,
    reject: false,
  });
  rmSync(runs, { recursive: true });
  if (exitCode === undefined || exitCode > EXIT.unknown) throw new Error(`${file}: ${stdout}${stderr}`);
  const { seeds, invalid, unknown } = (JSON.parse(stdout) as SoakOutput).totals;
  return { what: file, figures: { seeds, invalid, unknown } };
}

const bench: Bench = {
  about: `Findings and controls in the simulator: how many of ${SEEDS} seeds are invalid, and how many unknown.`,
  async measure() {
    const rows: Row[] = [];
    for (const file of filesIn('targets/external')) rows.push(await rowOf(file, ['--rate', '30']));
    for (const file of filesIn('examples/servers')) rows.push(await rowOf(file, []));
    return rows;
  },
};
export default bench;
