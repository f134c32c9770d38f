/** Commands that report their CPU time: a build of faultline, or a peer's program. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { peakMbIn } from '../shared/process-memory.ts';
import type { Contender, Ending } from './turns.ts';

export const CLI = 'dist/src/cli.js';

export interface Usage {
  readonly cpuS: number;
  readonly peakMb?: number;
}

export interface Meter extends Contender {
  readonly exitCode: number;
  usage(ending: Ending): Usage;
}

type Probed = NodeJS.CpuUsage & { readonly status: string };

/**
 * Preloaded into each command and inherited by its workers; its figures include all threads. A command
 * reports after its own exit handlers. A worker ends by SIGKILL, so it reports with each message that it
 * sends.
 */
const PROBE = `
  const report = () => {
    const fs = require('node:fs');
    const usage = { ...process.cpuUsage(), status: fs.readFileSync('/proc/self/status', 'utf8') };
    fs.writeFileSync('usage/' + process.pid, JSON.stringify(usage));
  };
  for (const name of ['reallyExit', 'send']) {
    const original = process[name]?.bind(process);
    if (original) process[name] = (...all) => (report(), original(...all));
  }`;

/** `root` is a built checkout. Its cache is in `cwd`, so a new directory starts without one. */
export function faultlineMeter(root: string, cwd: string, args: readonly string[], exitCode: number): Meter {
  const reports = path.join(cwd, 'usage');
  rmSync(reports, { recursive: true, force: true });
  mkdirSync(reports, { recursive: true });
  writeFileSync(path.join(cwd, 'probe.cjs'), PROBE);
  return {
    argv: [process.execPath, '--require', './probe.cjs', path.join(root, CLI), ...args],
    cwd,
    // Node would parse the machine's extra certificates in each process, which most users do not have.
    env: { XDG_CACHE_HOME: path.join(cwd, 'cache'), NODE_EXTRA_CA_CERTS: '' },
    exitCode,
    usage() {
      const usages = readdirSync(reports).map(
        (pid) => JSON.parse(readFileSync(path.join(reports, pid), 'utf8')) as Probed,
      );
      return {
        cpuS: usages.reduce((sum, usage) => sum + usage.user + usage.system, 0) / 1e6,
        peakMb: Math.max(...usages.map(({ status }) => peakMbIn(status))),
      };
    },
  };
}

export function peerMeter({ argv, cwd }: Contender): Meter {
  return {
    argv: ['bash', '-c', 'TIMEFORMAT="%U %S"; time "$@" >&2', 'bash', ...argv],
    cwd,
    env: { LC_ALL: 'C' },
    exitCode: 0,
    usage({ output }) {
      const [userS, systemS] = output.split('\n').at(-1)!.split(' ').map(Number);
      return { cpuS: userS! + systemS! };
    },
  };
}
