/**
 * Finds the files that receive faultline's own output. After `faultline | sed … | tee log`, the process `sed`
 * reads faultline's pipe, `tee` reads the pipe of `sed`, and `tee` has `log` open for writing only.
 *
 * It does not suffice that some other process has a file open: the user's own server may have the database
 * open that the run is about to change. Without `/proc`, only a direct redirection is found.
 */
import { constants, fstatSync, lstatSync, readFileSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { namesIn } from './file-listing.ts';

const OUTPUT_FDS = [1, 2] as const;

export function ownOutputFiles(): Stats[] {
  const direct = OUTPUT_FDS.map((fd) => fstatSync(fd));
  return [...direct, ...relays().flatMap(writeOnlyFiles)].filter((stats) => stats.isFile());
}

/** The processes that have started faultline, such as `script`, and those that its output is piped to. */
function relays(): string[] {
  const own = String(process.pid);
  const found = new Set([own]);
  for (let pid = parentOf(own); pid !== undefined; pid = parentOf(pid)) found.add(pid);
  const inputs = namesIn('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => ({ pid, input: unlessGone(() => readlinkSync(`/proc/${pid}/fd/0`)) }));
  // The loop also visits the readers that it adds.
  for (const writer of found) {
    const pipes = outputPipes(writer);
    for (const { pid, input } of inputs) if (input !== undefined && pipes.includes(input)) found.add(pid);
  }
  found.delete(own);
  return [...found];
}

function parentOf(pid: string): string | undefined {
  return unlessGone(() => /^PPid:\s*([1-9]\d*)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}

function outputPipes(pid: string): string[] {
  return OUTPUT_FDS.map((fd) => `/proc/${pid}/fd/${fd}`).flatMap(
    (link) => unlessGone(() => (statSync(link).isFIFO() ? readlinkSync(link) : undefined)) ?? [],
  );
}

/** The permissions of a descriptor's link show how the file is open. A database is also open for reading. */
function writeOnlyFiles(pid: string): Stats[] {
  const isWriteOnly = (link: string): boolean => (lstatSync(link).mode & constants.S_IRUSR) === 0;
  return namesIn(`/proc/${pid}/fd`)
    .map((fd) => `/proc/${pid}/fd/${fd}`)
    .flatMap((link) => unlessGone(() => (isWriteOnly(link) ? statSync(link) : undefined)) ?? []);
}

/** A process may exit at any time, or belong to another user. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
