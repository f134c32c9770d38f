/** Starts one program of a server, and reads its output line by line. */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { closeSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import type { ProcessExit } from '../incarnation.ts';
import { afterPipesDrain } from '../pipe-drain.ts';
import { openPipes, type Pipes } from '../pipes.ts';

export interface LoggedProgram {
  /** The child has no `pid` if it could not be started. */
  readonly child: ChildProcess;
  /** Resolves when the program has exited and its output has been read. */
  readonly ended: Promise<ProcessExit>;
}

export interface OutputEvents {
  onStdout(line: string): void;
  onStderr(line: string): void;
}

export function spawnLogged(
  [program, ...args]: readonly string[],
  options: Omit<SpawnOptions, 'stdio'>,
  { onStdout, onStderr }: OutputEvents,
): LoggedProgram {
  const pipes = pipesIfPossible();
  const [, outFd, errFd] = pipes?.childFds ?? [];
  let child: ChildProcess;
  try {
    child = spawn(program!, args, { ...options, stdio: ['ignore', outFd ?? 'pipe', errFd ?? 'pipe'] });
  } finally {
    pipes?.stdin.destroy();
    for (const fd of pipes?.childFds ?? []) closeSync(fd);
  }
  const { stdout, stderr } = pipes ?? child;
  const drained = Promise.all([readLines(stdout!, onStdout), readLines(stderr!, onStderr)]);
  child.once('error', (error) => onStderr(`cannot be started: ${error.message}`));
  child.once('exit', () =>
    afterPipesDrain(() => {
      stdout!.destroy();
      stderr!.destroy();
    }).unref(),
  );
  const closed = new Promise<ProcessExit>((resolve) =>
    child.once('close', (code, signal) => resolve({ code, signal })),
  );
  return { child, ended: drained.then(() => closed) };
}

/** A machine may lack `mkfifo` or a writable temporary directory. Most servers also run on Node's sockets. */
function pipesIfPossible(): Pipes | undefined {
  try {
    return openPipes();
  } catch {
    return undefined;
  }
}

async function readLines(stream: Readable, onLine: (line: string) => void): Promise<void> {
  const lines = new LineSplitter(onLine);
  stream.setEncoding('utf8').on('data', (text: string) => lines.push(text));
  await new Promise((resolve) => stream.once('close', resolve));
  lines.end();
}
