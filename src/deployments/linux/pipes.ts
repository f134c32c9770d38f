/**
 * Real pipes for the standard streams of a child. Node would give it sockets, on which opening `/dev/stdin`
 * or `/dev/stderr` fails, and shell scripts and several language runtimes do that.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { FaultlineError, messageOf } from '../../core/errors.ts';

const { O_RDONLY, O_WRONLY, O_NONBLOCK } = constants;

export interface Pipes {
  /** The child's ends. Close them once it has been spawned, which makes them blocking. */
  readonly childFds: readonly number[];
  readonly stdin: Socket;
  readonly stdout: Socket;
  readonly stderr: Socket;
}

export function openPipes(): Pipes {
  const directory = mkdtempSync(path.join(tmpdir(), 'faultline-pipes-'));
  try {
    const files = ['stdin', 'stdout', 'stderr'].map((name) => path.join(directory, name));
    execFileSync('mkfifo', files, { stdio: 'ignore' });
    // A child that runs as another user must be able to open them again. The directory keeps others out.
    for (const file of files) chmodSync(file, 0o666);
    const [stdin, stdout, stderr] = files.map(openEnds) as [Ends, Ends, Ends];
    return {
      childFds: [stdin.read, stdout.write, stderr.write],
      stdin: new Socket({ fd: stdin.write, readable: false, writable: true }),
      stdout: new Socket({ fd: stdout.read, readable: true, writable: false }),
      stderr: new Socket({ fd: stderr.read, readable: true, writable: false }),
    };
  } catch (error) {
    throw new FaultlineError('cannot-spawn', `cannot create pipes for a node: ${messageOf(error)}`, error);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

interface Ends {
  readonly read: number;
  readonly write: number;
}

/** The reading end comes first: a pipe without one cannot be opened for writing. */
function openEnds(file: string): Ends {
  return { read: openSync(file, O_RDONLY | O_NONBLOCK), write: openSync(file, O_WRONLY | O_NONBLOCK) };
}
