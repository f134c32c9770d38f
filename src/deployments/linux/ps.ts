/** The process table of a system without /proc, such as macOS. The options work with BSD's ps and procps. */
import { spawnSync } from 'node:child_process';
import { FaultlineError } from '../../core/errors.ts';

export interface ListedProcess {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly uid: number;
  /** T stopped, Z zombie; R, S, I, D or U otherwise. */
  readonly state: string;
  /** The date and time of its start, to the second, without spaces. */
  readonly started: string;
}

/** One option per column: in BSD's ps, everything after `=` is the header. */
const COLUMNS = ['pid', 'ppid', 'pgid', 'uid', 'stat', 'lstart'].flatMap((name) => ['-o', `${name}=`]);
const ROW = /^ *(\d+) +(\d+) +(\d+) +(-?\d+) +(\S)\S* +(\S.*?) *$/gm;

export function hasProc(): boolean {
  return process.platform === 'linux';
}

export function listedProcesses(): ListedProcess[] {
  return parseListing(ps(['-A', ...COLUMNS]));
}

export function listedProcess(pid: number): ListedProcess | undefined {
  return parseListing(ps(['-p', String(pid), ...COLUMNS]))[0];
}

export function parseListing(text: string): ListedProcess[] {
  return [...text.matchAll(ROW)].map(([, pid, parent, group, uid, state, started]) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    uid: Number(uid),
    state: state!,
    started: started!.replace(/ +/g, '-'),
  }));
}

/**
 * The processes whose environment has `NAME=VALUE`. `ps` prints it after the arguments, if it may read it.
 */
export function pidsWithVariable(entry: string): number[] {
  const lines = ps(['axeww', '-o', 'pid=', '-o', 'command=']).split('\n');
  const pids = lines
    .filter((line) => `${line} `.includes(` ${entry} `))
    .map((line) => Number.parseInt(line, 10));
  return pids.filter((pid) => pid > 0);
}

/** Throws if `ps` does not run, because a missing row means that a process is dead. */
function ps(args: readonly string[]): string {
  // Start times are compared between processes, which may differ in their time zone and locale.
  const env = { PATH: process.env.PATH, LC_ALL: 'C', TZ: 'UTC0' };
  // Its own process group, so that Ctrl-C does not end it.
  const options = { env, encoding: 'latin1', maxBuffer: Infinity, detached: true } as const;
  const { error, signal, stdout } = spawnSync('ps', args, options);
  if (error === undefined && signal === null) return stdout;
  throw new FaultlineError(
    'cannot-spawn',
    `cannot list processes with ps: ${error?.message ?? signal}`,
    error,
  );
}
