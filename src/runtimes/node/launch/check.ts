/** Tries a command before the run, on a read-only view of the real disk. */
import fs from 'node:fs';
import type { Disk, JobContext } from './job.ts';
import { jobOf } from './launch.ts';

/** The simulator has its own. Reading the real ones may never end, or may disclose this machine's secrets. */
const NOT_SHARED = /^\/(dev|proc|sys|run)\//;

const ignore = (): undefined => {};

function guarded<Read extends (file: string, ...rest: never[]) => unknown>(read: Read): Read {
  return ((file, ...rest) => {
    if (!NOT_SHARED.test(file)) return read(file, ...rest);
    throw Object.assign(new Error(`ENOENT: no such file or directory, open '${file}'`), { code: 'ENOENT' });
  }) as Read;
}

const DISK: Disk = {
  existsSync: (file) => !NOT_SHARED.test(String(file)) && fs.existsSync(file),
  statSync: fs.statSync,
  realpathSync: guarded(fs.realpathSync),
  readFileSync: guarded(fs.readFileSync),
  openSync: guarded(fs.openSync),
  readSync: fs.readSync,
  closeSync: fs.closeSync,
  mkdirSync: ignore,
  rmSync: ignore,
  expose: ignore,
};

/**
 * Throws a `LaunchError` if the simulator cannot run the command, as far as can be seen without running it:
 * every program succeeds, and nothing is written.
 */
export function checkCommand(
  commandLine: readonly (string | number)[],
  context: Pick<JobContext, 'environment' | 'cwd' | 'projects' | 'hostname'>,
): void {
  const job = jobOf(commandLine.map(String), {
    ...context,
    disk: DISK,
    depth: 0,
    onStdout: ignore,
    onStderr: ignore,
  });
  while (job.next(0).done !== true);
}
