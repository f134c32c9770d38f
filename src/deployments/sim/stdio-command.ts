/**
 * A Maelstrom node or a client program: a command that the control process starts itself on `local`, and
 * talks to over its standard streams.
 */
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import type { CommandContext, Environment } from '../../runtimes/program-runtime.ts';
import type { FileTree } from '../../sim/kernel/fs/file-tree.ts';
import { findInPath, interpreterOf } from '../linux/program-lookup.ts';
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
  const given = { environment: environmentFor(programs), cwd, projects: [cwd] };
  const check = { ...given, hostname: '', hasAllFiles: true };
  // There is nowhere to set `runtime` for a Maelstrom node, so what Node's runtime rejects runs natively.
  const context = {
    ...given,
    runtime: NODE_RUNTIME.whyNot(words, check) === undefined ? runtime : 'native',
  } as const;
  const reason =
    programs.length === 0
      ? `there is no program ${JSON.stringify(words[0])}`
      : runtimeFor(words, context).whyNot(words, check)?.reason.concat('; use --on local');
  if (reason !== undefined)
    throw new BadInputError('not-simulated', `${subject} cannot be simulated: ${reason}`);
  for (const each of [cwd, ...programs, ...words.filter((word) => path.isAbsolute(word))]) files.expose(each);
  return { words, context };
}

/** The program's file and, for a script, that of its interpreter. */
function programsOf([program = '']: readonly string[]): string[] {
  const file = findInPath(program);
  if (file === undefined) return [];
  const [interpreter = ''] = interpreterOf(file);
  return [file, findInPath(interpreter) ?? []].flat();
}

/** The rest of this process's `PATH` stays out, because the length of a variable can change a run. */
function environmentFor(programs: readonly string[]): Environment {
  const standard = ENVIRONMENT.PATH.split(':');
  const own = process.env.PATH?.split(path.delimiter).map((each) => path.resolve(each)) ?? [];
  const directories = programs
    .map((file) => path.dirname(file))
    .filter((each) => own.includes(each) && !standard.includes(each));
  return { ...ENVIRONMENT, PATH: [...new Set(directories), ...standard].join(':') };
}
