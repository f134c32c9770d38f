/**
 * A Maelstrom node or a client program: a command that the control process starts itself on `local`, and
 * talks to over its standard streams.
 */

import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { withInstallAdvice } from '../../core/install-advice.ts';
import { execProblem } from '../../runtimes/exec-problem.ts';
import { findInPath, isFile } from '../../runtimes/host-programs.ts';
import { searchPath } from '../../runtimes/native/search-path.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import { isRunner } from '../../runtimes/node/launch/node-command.ts';
import type { CommandContext, Environment } from '../../runtimes/program-runtime.ts';
import { shebangOf } from '../../runtimes/shebang.ts';
import type { FileTree } from '../../sim/kernel/fs/file-tree.ts';
import { runtimeFor } from './runtimes.ts';
import { ENVIRONMENT } from './server.ts';

export interface StdioCommand {
  readonly words: readonly string[];
  /** Its `cwd` is that of this process. */
  readonly context: CommandContext;
}

/** Throws a `BadInputError` that begins with `subject` if it cannot be simulated. */
export function stdioCommand(
  {
    words,
    runtime,
    subject,
  }: Pick<CommandContext, 'runtime'> & { words: readonly string[]; subject: string },
  files: FileTree,
): StdioCommand {
  const cwd = process.cwd();
  const programs = programsOf(words);
  const PATH = searchPath(words, { projects: [cwd] }, ENVIRONMENT.PATH);
  const given = { environment: { ...ENVIRONMENT, PATH }, cwd, projects: [cwd] };
  const check = { ...given, hostname: '', hasAllFiles: true };
  // There is nowhere to set `runtime` for a Maelstrom node, so what Node's runtime rejects runs natively.
  const context = {
    ...given,
    runtime: NODE_RUNTIME.whyNot(words, check) === undefined ? runtime : (runtime ?? 'native'),
  } as const;
  const reject = (reason: string, toInstall?: string): BadInputError =>
    new BadInputError(
      'not-simulated',
      withInstallAdvice(toInstall, `${subject} cannot be simulated: ${reason}`),
    );
  const problem = programs.length === 0 || context.runtime === 'native' ? execProblem(words[0]!) : undefined;
  if (problem !== undefined) throw reject(problem.reason, problem.toInstall);
  const obstacle = runtimeFor(words, context).whyNot(words, check);
  if (obstacle !== undefined) throw reject(`${obstacle.reason}; use --on local`, obstacle.toInstall);
  for (const each of [cwd, ...programs, ...words.filter((word) => path.isAbsolute(word))]) files.expose(each);
  return { words, context };
}

/** A JavaScript or TypeScript node, with the variables and Node's options in its `#!` line. */
export function nodeScriptCommand(file: string, args: readonly string[]): StdioCommand {
  const { envArgs, interpreter } = shebangOf(file);
  const reject = (reason: string): BadInputError =>
    new BadInputError('not-simulated', `the node's #! line cannot be simulated: ${reason}; use --on local`);
  const inherited: Environment = ENVIRONMENT;
  const environment = { ...inherited };
  for (const word of envArgs) {
    const [, name, value] = /^(\w+)=(.*)/.exec(word) ?? [];
    if (name === undefined) throw reject(`it passes the option ${word} to env`);
    environment[name] = value!.replace(/\$\{(\w+)\}/g, (_, other: string) => inherited[other] ?? '');
  }
  const hasOptions = interpreter.length > 1 && isRunner(interpreter[0]!);
  const words = [...(hasOptions ? interpreter : ['node']), file, ...args];
  const context = { environment, cwd: process.cwd() };
  if (hasOptions || envArgs.length > 0) {
    const obstacle = NODE_RUNTIME.whyNot(words, {
      ...context,
      projects: [],
      hostname: '',
      hasAllFiles: true,
    });
    if (obstacle !== undefined) throw reject(obstacle.reason);
  }
  return { words, context };
}

/** The program's file and, for a script, that of its interpreter. */
function programsOf([program = '']: readonly string[]): string[] {
  // The runtime for Node also runs a script that is not executable.
  const file = program.includes('/') && isFile(program) ? path.resolve(program) : findInPath(program);
  if (file === undefined) return [];
  const [interpreter = ''] = shebangOf(file).interpreter;
  return [file, findInPath(interpreter) ?? []].flat();
}
