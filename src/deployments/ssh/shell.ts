/** Shell quoting. SSH transmits a command as one string, which the remote login shell parses again. */
import { assert } from '../../core/errors.ts';
import { singleQuoted } from '../../core/escaping/shell-word.ts';

/** Quotes any text as a single POSIX shell word. */
export function shellWord(text: string): string {
  assert(!text.includes('\0'), 'no argument of a program can hold a zero byte');
  return singleQuoted(text);
}

/** A command line whose program gets exactly these arguments. */
export function shellCommand(argv: readonly string[]): string {
  return argv.map(shellWord).join(' ');
}

/** The sbin directories are not in every user's PATH. */
const PATHS = 'PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin; export PATH\n';

/** Passes the arguments as $1, $2, …, so that no value is ever interpolated into a script. */
export function shellScript(script: string, args: readonly string[]): string[] {
  return ['sh', '-c', PATHS + script, 'sh', ...args];
}
