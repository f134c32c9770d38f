/** Reads the `#!` line of a script. */

import fs from 'node:fs';
import { wordsOf } from '../core/escaping/shell-word.ts';

export const FIRST_LINE_BYTES_MAX = 256;
/** Linux splits the line only at spaces and tabs, so a carriage return is part of the last word. */
const LINE = /^#![ \t]*([^ \t\n]+)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/;
const ENV_OPTION_WITH_VALUE = /^(-[uCP]|--unset|--chdir)$/;

type Disk = Pick<typeof fs, 'openSync' | 'readSync' | 'closeSync'>;

/** A script's `#!` line, as its author meant it. All lists are empty for any other file. */
export interface Shebang {
  /** A program, and the rest of the line as one argument. */
  readonly argv: readonly string[];
  /** The options and assignments of `env`, other than `-S`. */
  readonly envArgs: readonly string[];
  /** The program and its arguments, without `env`. */
  readonly interpreter: readonly string[];
  /** Why the operating system would not find that program, even if it is installed. */
  readonly mistake: string | undefined;
}

/** What Linux puts before the path of a script that begins with `head`. */
export function interpreterArgv(head: string): string[] {
  const [, ...argv] = LINE.exec(head) ?? [];
  return argv.filter((each) => each !== '');
}

export function shebangOf(file: string, disk: Disk = fs): Shebang {
  const exact = interpreterArgv(startOf(file, disk));
  const mistake = findMistake(file, exact);
  const argv = exact.map((each) => each.trim()).filter((each) => each !== '');
  const [program = '', rest = ''] = argv;
  if (!program.endsWith('/env')) return { argv, envArgs: [], interpreter: argv.flatMap(wordsOf), mistake };
  const words = wordsOf(rest.replace(/^(-S|--split-string=)/, ''));
  let count = 0;
  while (/^(-|\w+=)/.test(words[count] ?? '')) count += ENV_OPTION_WITH_VALUE.test(words[count]!) ? 2 : 1;
  return { argv, envArgs: words.slice(0, count), interpreter: words.slice(count), mistake };
}

function findMistake(file: string, [program = '', rest = '']: readonly string[]): string | undefined {
  const name = program.endsWith('/env') && !rest.startsWith('-') ? rest : program;
  if (name.endsWith('\r'))
    return `the #! line of ${file} ends with CRLF, as on Windows; save the file with LF line endings`;
  // macOS splits the arguments of a `#!` line.
  if (/[ \t]/.test(name) && process.platform === 'linux')
    return `the #! line of ${file} makes env look for a program named "${name}"; write "env -S ${name}"`;
  return undefined;
}

function startOf(file: string, disk: Disk): string {
  const bytes = Buffer.alloc(FIRST_LINE_BYTES_MAX);
  let fd: number | undefined;
  try {
    fd = disk.openSync(file, 'r');
    return bytes.toString('utf8', 0, disk.readSync(fd, bytes));
  } catch {
    return '';
  } finally {
    if (fd !== undefined) disk.closeSync(fd);
  }
}
