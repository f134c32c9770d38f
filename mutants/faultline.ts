/** Runs the CLI in a child process, and parses its JSON output. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

/** The directory of the compiled project. */
export const DIST = fileURLToPath(new URL('..', import.meta.url));
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;

/** Short runs under a light load cover more faults and settings in the same time. */
export const SHORT_RUN = { timeLimitS: 10, rate: 50 } as const;

/** The arguments for a soak of all workloads of a target. */
export function soakOf(target: string, seeds: number, firstSeed = 0): string[] {
  const range = ['--seeds', String(seeds), '--first-seed', String(firstSeed)];
  const short = ['--time-limit', String(SHORT_RUN.timeLimitS), '--rate', String(SHORT_RUN.rate)];
  return ['soak', target, '--workload', 'all', ...short, '--no-report', ...range];
}

export interface Soaked {
  readonly totals?: Readonly<Record<'seeds' | 'invalid' | 'unknown' | 'ownMs', number>>;
  readonly seeds?: readonly {
    readonly valid: boolean | 'unknown';
    readonly traceHash: string;
    readonly reproduce: string;
  }[];
  readonly error?: { readonly message: string };
}

/** The output of `--json`, or null if the process printed nothing. */
export async function faultline(argv: readonly string[]): Promise<Soaked | null> {
  const runs = mkdtempSync(path.join(tmpdir(), 'faultline-mutants-'));
  const args = [path.join(DIST, 'src/cli.js'), ...argv, '--json', '--runs', runs];
  try {
    const text = await new Promise<string>((resolve) => {
      execFile(process.execPath, args, { maxBuffer: OUTPUT_BYTES_MAX }, (_, stdout) => resolve(stdout));
    });
    return text.trim() === '' ? null : (JSON.parse(text) as Soaked);
  } finally {
    rmSync(runs, { recursive: true, force: true });
  }
}
