/** Finds the program of a Maelstrom node, and the command line that starts it. */

import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import { withInstallAdvice } from '../../core/install-advice.ts';
import { isNodeProgram, type MaelstromCommand } from '../../core/maelstrom-command.ts';
import { execProblem, whyNotFound } from '../../runtimes/exec-problem.ts';
import { findInPath, isFile } from '../../runtimes/host-programs.ts';
import { shebangOf } from '../../runtimes/shebang.ts';
import type { ClusterSpec } from '../deployment.ts';

/** The absolute path. A name without a slash is also looked up in `PATH`. Throws `BadInputError`. */
export function locateProgram(command: MaelstromCommand): string {
  const { program } = command;
  const file = isFile(program) ? path.resolve(program) : findInPath(program);
  if (file === undefined) {
    const { toInstall, reason } = whyNotFound(program);
    throw new BadInputError('no-such-file', withInstallAdvice(toInstall, reason));
  }
  if (isNodeProgram(command) || isExecutable(file)) return file;
  throw new BadInputError(
    'not-executable',
    `${quoted(program)} is not executable; run chmod +x ${quoted(program)}`,
  );
}

/** Throws `BadInputError` if the program or its interpreter is missing. */
export function checkProgram(command: MaelstromCommand): void {
  const file = locateProgram(command);
  // Our own Node stands in for the interpreter of a JavaScript or TypeScript file.
  if (!isNodeProgram(command)) checkInterpreter(file);
}

function checkInterpreter(file: string): void {
  const problem = execProblem(file);
  if (problem !== undefined)
    throw new BadInputError('not-installed', withInstallAdvice(problem.toInstall, problem.reason));
}

/** Nodes run in their own directories, so `--bin python3 node.py` needs the script's full path too. */
export function locatedWords(command: MaelstromCommand): [string, ...string[]] {
  const file = locateProgram(command);
  const isInterpreted = !command.program.includes('/') && file !== path.resolve(command.program);
  return [file, ...command.args.map((arg) => (isInterpreted && isFile(arg) ? path.resolve(arg) : arg))];
}

/** TypeScript is compiled into `directory`. JavaScript needs neither a shebang nor the executable bit. */
export async function commandLineOf(
  command: MaelstromCommand,
  directory: string,
  bundle: ClusterSpec['bundle'],
): Promise<readonly [string, ...string[]]> {
  const [file, ...args] = locatedWords(command);
  if (!isNodeProgram(command) || runsByShebang(file)) return [file, ...args];
  const node = nodeCommandOf(file);
  if (file.endsWith('js')) return [...node, file, ...args];
  const compiled = path.join(directory, 'node.bundle.mjs');
  await bundle(file, compiled);
  return [...node, compiled, ...args];
}

/** Our own Node, unless the `#!` line names an installed one by its path, or passes it to `env -S`. */
function nodeCommandOf(file: string): readonly [string, ...string[]] {
  const { argv, interpreter } = shebangOf(file);
  const [program = '', rest = ''] = argv;
  const [node = ''] = interpreter;
  const isInstalled = path.basename(node) === 'node' && [program, node].every(isExecutable);
  const isSpecific = program === node || rest.startsWith('-');
  return isInstalled && isSpecific ? [program, ...argv.slice(1)] : [process.execPath];
}

/** Whether an executable script names an installed interpreter other than plain `node`, such as Deno. */
function runsByShebang(file: string): boolean {
  const [interpreter, ...args] = isExecutable(file) ? shebangOf(file).interpreter : [];
  if (interpreter === undefined) return false;
  const name = path.basename(interpreter);
  if (name === 'node' && args.length === 0) return false;
  if (findInPath(interpreter) !== undefined) return true;
  // Node can stand in for a missing TypeScript loader, but it lacks Deno's API.
  if (name !== 'deno') return false;
  checkInterpreter(file);
  return true;
}

function isExecutable(file: string): boolean {
  return findInPath(file) !== undefined;
}
