/**
 * Initializes a server's data directory from `files` and `prepare`. The directory gets no other file, because
 * a server may take each file in it for one of its records.
 */

import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BadInputError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { exitCodeText, exitReason, lastLogLines, retainLine } from '../../server/exit-reason.ts';
import { StartError } from '../../server/start-error.ts';
import { syncPath } from '../agent/own-files.ts';
import { runCommand } from '../agent/run-command.ts';
import { checkCommand, commandExitProblem } from './command-check.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { spawnLogged } from './logged-program.ts';
import { packageFence } from './package-fence.ts';
import { isOpen } from './process.ts';
import { environmentOf, prepareTimeoutMs, type ServerSpec, workingDirectoryOf } from './spec.ts';
import { serverWrapper } from './wrapper.ts';

/**
 * Call before any node starts. A server that cannot bind one of its ports may run regardless, and its clients
 * and peers would then write to whatever listens there.
 */
export async function checkPortsFree(id: NodeId, host: string, ports: readonly number[]): Promise<void> {
  for (const port of ports) {
    if (!(await isOpen({ host, port }))) continue;
    const message = `port ${port} of node ${id} is already in use on ${host}, by a server that is not part of the run`;
    throw new BadInputError('port-in-use', `${message}; stop it, change the port, or use --on docker`);
  }
}

/** What faultline itself writes into the data directory. */
export function setUpFilesOf({ dataDirectory, command }: ServerSpec): string[] {
  return Object.keys(command.files ?? {}).map((name) => join(dataDirectory, name));
}

/** Clears the directory first, because an earlier attempt may have failed halfway. */
export async function prepareServer(
  spec: ServerSpec,
  wrapper: readonly string[],
  onLog: (line: string) => void,
): Promise<void> {
  const { id, dataDirectory, command, user } = spec;
  for (const name of readdirSync(dataDirectory)) rmSync(join(dataDirectory, name), { recursive: true });
  try {
    const { cwd, isInData } = workingDirectoryOf(spec);
    if (isInData) mkdirSync(cwd, { recursive: true });
    const fence = isInData ? packageFence(spec) : undefined;
    // Nodes may share a fence, which another node may be reading.
    if (fence !== undefined && !existsSync(fence.file)) writeDurably(fence.file, fence.text);
    for (const [name, text] of Object.entries(command.files ?? {}))
      writeDurably(join(dataDirectory, name), text, command.secretFiles?.includes(name) ? 0o600 : undefined);
    if (user !== undefined) await runCommand(['chown', '-R', `${user.uid}:${user.gid}`, dataDirectory]);
    for (const argv of command.prepare ?? []) await runStep(spec, argv, wrapper, onLog);
    syncPath(dataDirectory);
  } catch (error) {
    if (error instanceof StartError) throw error;
    throw new StartError('node-died', id, `could not be prepared: ${messageOf(error)}`, error);
  }
}

/** The command's output goes to the node's log, and the error of a failure quotes its end. */
async function runStep(
  spec: ServerSpec,
  argv: readonly string[],
  wrapper: readonly string[],
  onLog: (line: string) => void,
): Promise<void> {
  checkCommand(spec, argv);
  const lines: string[] = [];
  const onLine = (line: string): void => {
    onLog(line);
    if (line.trim() !== '') retainLine(lines, line);
  };
  const { child, ended } = spawnLogged(
    [...wrapper, ...serverWrapper(spec), ...argv],
    { cwd: workingDirectoryOf(spec).cwd, env: { ...inheritedEnvironment(spec), ...environmentOf(spec) } },
    { onStdout: onLine, onStderr: onLine },
  );
  const timeoutMs = prepareTimeoutMs(spec);
  const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
  const { code, signal } = await ended;
  clearTimeout(timer);
  if (code === 0) return;
  if (child.killed)
    throw new Error(`"${argv.join(' ')}" did not end within ${timeoutMs / 1000} s; ${lastLogLines(lines)}`);
  const problem = commandExitProblem(spec, argv, code, lines);
  // A package manager may log lines of its own after the shell's.
  const diagnostic = problem ? lastLogLines(lines) : exitReason(signal ?? exitCodeText(code), lines);
  const predicate = `could not be prepared: "${argv.join(' ')}" failed: ${diagnostic}`;
  throw new StartError('node-died', spec.id, predicate).explain(problem);
}

/** Synced, so that a simulated power failure cannot take the server's configuration. */
function writeDurably(path: string, text: string, mode = 0o666): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode });
  syncPath(path);
  syncPath(dirname(path));
}
