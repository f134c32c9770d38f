/** The command, in a process of its own, whose answer is read as data. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

/** Where the compiled project is. */
export const DIST = fileURLToPath(new URL('..', import.meta.url));
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;

/** Short runs under a light load: in the same time they meet more faults, and more settings. */
export const SHORT_RUN: readonly string[] = ['--time-limit', '10', '--rate', '50', '--no-report'];

/** The words for a soak of all workloads of a target. */
export function soakOf(target: string, seeds: number, firstSeed = 0): string[] {
  const range = ['--seeds', String(seeds), '--first-seed', String(firstSeed)];
  return ['soak', target, '--workload', 'all', ...SHORT_RUN, ...range];
}

export interface Soaked {
  readonly valid?: boolean | 'unknown';
  readonly anomalies?: readonly { readonly checker: string; readonly type: string }[];
  readonly totals?: Readonly<Record<'seeds' | 'invalid' | 'unknown' | 'ownMs', number>>;
  readonly seeds?: readonly {
    readonly valid: boolean | 'unknown';
    readonly traceHash: string;
    readonly reproduce: string;
  }[];
  readonly error?: { readonly message: string };
}

export interface Place {
  /** Another compiled project than this one. */
  readonly dist?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** CPU time after which each of its processes is ended: a busy machine must not look like a hang. */
  readonly cpuS?: number;
}

/** What `--json` prints; null where the process said nothing. */
export async function faultline(words: readonly string[], place: Place = {}): Promise<Soaked | null> {
  const { dist = DIST, environment = {}, cpuS } = place;
  const runs = mkdtempSync(path.join(tmpdir(), 'faultline-mutants-'));
  const args = [path.join(dist, 'src/cli.js'), ...words, '--json', '--runs', runs];
  const options = {
    env: { ...process.env, ...environment },
    maxBuffer: OUTPUT_BYTES_MAX,
  };
  const limits = cpuS === undefined ? '' : `ulimit -c 0; ulimit -t ${cpuS}; `;
  try {
    const text = await new Promise<string>((resolve) => {
      execFile('sh', ['-c', `${limits}exec "$0" "$@"`, process.execPath, ...args], options, (_, stdout) =>
        resolve(stdout),
      );
    });
    return text.trim() === '' ? null : (JSON.parse(text) as Soaked);
  } finally {
    rmSync(runs, { recursive: true, force: true });
  }
}
