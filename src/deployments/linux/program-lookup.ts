/** Examines the file of a program, for the commands that this process starts itself. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { wordsOf } from '../../core/escaping/shell-word.ts';
import { findInPath } from '../../runtimes/host-programs.ts';

const FIRST_LINE_BYTES_MAX = 256;
/** Matches the name or absolute path of a program, and not a mistake in a command such as `PORT=80`. */
export const PROGRAM_NAME: RegExp = /^(\/[\w.+/-]+|[\w.+-]+)$/;
const ENV_OPTION_WITH_VALUE = /^(-[uCP]|--unset|--chdir)$/;

export function isFile(file: string): boolean {
  try {
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/**
 * What must be installed before a program can start: the program, or the interpreter in its `#!` line. A
 * path that does not exist is a mistake in the command, for which there is nothing to install.
 */
export function toInstallFor(program: string, PATH?: string): string | undefined {
  const file = program.includes('/') ? program : findInPath(program, PATH);
  if (file === undefined) return PROGRAM_NAME.test(program) ? program : undefined;
  const { interpreter, envArgs } = shebangOf(file);
  const [name = ''] = interpreter;
  // The arguments of `env` may change where it looks.
  if (envArgs.length > 0 || !PROGRAM_NAME.test(name)) return undefined;
  return findInPath(name, PATH) === undefined ? name : undefined;
}

/** A script's `#!` line. All lists are empty for any other file. */
export interface Shebang {
  /** What Linux puts before the script's path: a program, and the rest of the line as one argument. */
  readonly argv: readonly string[];
  /** The options and assignments of `env`, other than `-S`. */
  readonly envArgs: readonly string[];
  /** The program and its arguments, without `env`. */
  readonly interpreter: readonly string[];
}

export function shebangOf(file: string): Shebang {
  const [, program = '', rest = ''] = /^#![ \t]*(\S+)[ \t]*(.*)/.exec(startOf(file)) ?? [];
  const argv = [program, rest.trim()].filter((each) => each !== '');
  if (!program.endsWith('/env')) return { argv, envArgs: [], interpreter: argv.flatMap(wordsOf) };
  const words = wordsOf(rest.replace(/^(-S|--split-string=)/, ''));
  let count = 0;
  while (/^(-|\w+=)/.test(words[count] ?? '')) count += ENV_OPTION_WITH_VALUE.test(words[count]!) ? 2 : 1;
  return { argv, envArgs: words.slice(0, count), interpreter: words.slice(count) };
}

function startOf(file: string): string {
  const bytes = Buffer.alloc(FIRST_LINE_BYTES_MAX);
  let fd: number | undefined;
  try {
    fd = openSync(file, 'r');
    return bytes.toString('utf8', 0, readSync(fd, bytes));
  } catch {
    return '';
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}
