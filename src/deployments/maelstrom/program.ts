/** Finds the program of a Maelstrom node, and the command line that starts it. */
import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import { isNodeProgram, type MaelstromCommand } from '../../core/maelstrom-command.ts';
import type { ClusterSpec } from '../deployment.ts';

/** The absolute path. A name without a slash is also looked up in `PATH`. Throws `BadInputError`. */
export function locateProgram(command: MaelstromCommand): string {
  const { program } = command;
  const file = isFile(program) ? path.resolve(program) : findInPath(program);
  if (file === undefined) {
    const hint = /\s/.test(program) ? '; give its arguments as separate words after it' : '';
    throw new BadInputError('no-such-file', `there is no program ${quoted(program)} to run as a node${hint}`);
  }
  if (isNodeProgram(command) || isExecutable(file)) return file;
  throw new BadInputError(
    'not-executable',
    `${quoted(program)} is not executable; run chmod +x ${quoted(program)}`,
  );
}

/** TypeScript is compiled into `directory`. JavaScript needs neither a shebang nor the executable bit. */
export async function commandLineOf(
  command: MaelstromCommand,
  directory: string,
  bundle: ClusterSpec['bundle'],
): Promise<readonly [string, ...string[]]> {
  const file = locateProgram(command);
  // Nodes run in their own directories, so `--bin python3 node.py` needs the script's full path.
  const isInterpreted = !command.program.includes('/') && file !== path.resolve(command.program);
  const args = command.args.map((arg) => (isInterpreted && isFile(arg) ? path.resolve(arg) : arg));
  if (!isNodeProgram(command) || runsByShebang(file)) return [file, ...args];
  if (file.endsWith('js')) return [process.execPath, file, ...args];
  const compiled = path.join(directory, 'node.bundle.mjs');
  await bundle(file, compiled);
  return [process.execPath, compiled, ...args];
}

/** Whether an executable script names an installed interpreter other than plain `node`, such as Deno. */
function runsByShebang(file: string): boolean {
  const shebang = isExecutable(file) ? /^#!(.*)/.exec(readFileSync(file, 'utf8'))?.[1] : undefined;
  const words = (shebang?.match(/\S+/g) ?? []).filter((word) => !/^\w+=/.test(word));
  const [interpreter, ...args] = words[0]?.endsWith('/env') ? words.slice(words[1] === '-S' ? 2 : 1) : words;
  if (interpreter === undefined) return false;
  const name = path.basename(interpreter);
  if (name === 'node' && args.length === 0) return false;
  if (findInPath(interpreter) !== undefined) return true;
  // Node can stand in for a missing TypeScript loader, but it lacks Deno's API.
  if (name !== 'deno') return false;
  throw new BadInputError(
    'not-installed',
    `the first line of ${quoted(file)} names deno, which is not installed`,
  );
}

function findInPath(program: string): string | undefined {
  const directories = program.includes('/') ? ['.'] : (process.env.PATH ?? '').split(path.delimiter);
  return directories.map((dir) => path.resolve(dir, program)).find(isFile);
}

function isFile(file: string): boolean {
  try {
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
