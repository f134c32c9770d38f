/** Checks a server's command on the node's machine, before its first start and after a failed one. */

import fs from 'node:fs';
import path from 'node:path';
import type { ExecProblem } from '../../../core/install-advice.ts';
import { execProblem } from '../../../runtimes/exec-problem.ts';
import { findInPath, isFile } from '../../../runtimes/host-programs.ts';
import { runsNearestPackage } from '../../../runtimes/node/launch/package-command.ts';
import { exitProblem } from '../../../runtimes/script-problem.ts';
import type { CommandLine } from '../../../target/server-target.ts';
import { StartError } from '../../server/start-error.ts';
import { whyNotEntered } from '../../server/working-directory.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { packageMismatch } from './package-fence.ts';
import { environmentOf, type ServerSpec, workingDirectoryOf } from './spec.ts';

/** Throws a `StartError` if the command is wrong. A restart policy would only repeat its start. */
export function checkCommand(spec: ServerSpec, command: CommandLine): void {
  const reason = whyNotEntered(workingDirectoryOf(spec));
  if (reason !== undefined) throw new StartError('node-died', spec.id, `cannot start, because ${reason}`);
  checkExecutable(spec, command);
  if (runsNearestPackage(command)) checkPackage(spec, command);
}

/** The problem of a command that has exited because one of its scripts did not find a program. */
export function commandExitProblem(
  spec: ServerSpec,
  words: CommandLine,
  code: number | null,
  lines: readonly string[],
): ExecProblem | undefined {
  const { PATH } = { ...inheritedEnvironment(spec), ...environmentOf(spec) };
  const projects = spec.projectDirectory === undefined ? [] : [spec.projectDirectory];
  return exitProblem(code, lines, { words: words.map(String), PATH, projects });
}

function checkPackage(spec: ServerSpec, [manager]: CommandLine): void {
  const { cwd, isInData } = workingDirectoryOf(spec);
  const hasPackage = (directory: string): boolean => fs.existsSync(path.join(directory, 'package.json'));
  if (!isInData || [cwd, spec.dataDirectory].some(hasPackage)) return;
  const mismatch = packageMismatch(spec, manager);
  if (mismatch !== undefined) throw new StartError('node-died', spec.id, mismatch.predicate);
}

function checkExecutable(spec: ServerSpec, [program = '']: CommandLine): void {
  const { PATH } = { ...inheritedEnvironment(spec), ...environmentOf(spec) };
  const { cwd } = workingDirectoryOf(spec);
  const resolved = (file: string): string => path.resolve(cwd, file);
  const directories = PATH?.split(path.delimiter).map(resolved).join(path.delimiter);
  // `DATA=/tmp` is a misplaced variable, unless there is such a file.
  const located = (name: string): string =>
    name.includes('/') && (!/^\w+=/.test(name) || isFile(resolved(name))) ? resolved(name) : name;
  const problem = execProblem(located(program), (name) => findInPath(located(name), directories));
  if (problem === undefined) return;
  const isWrongPath = located(program) !== program && !isFile(resolved(program));
  const where = spec.command.workingDirectory === undefined ? 'its data directory' : cwd;
  const hint = isWrongPath ? `; a node runs in ${where}, and {dir} is the target's directory` : '';
  const predicate = `cannot start, because ${problem.reason}${hint}`;
  throw new StartError('node-died', spec.id, predicate).advise(problem.toInstall);
}
