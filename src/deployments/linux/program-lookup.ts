/** Finds programs as this process would, for the commands that it starts itself on `local`. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import path from 'node:path';

const FIRST_LINE_BYTES_MAX = 256;

export function findInPath(program: string): string | undefined {
  const directories = program.includes('/') ? ['.'] : (process.env.PATH ?? '').split(path.delimiter);
  return directories.map((dir) => path.resolve(dir, program)).find(isFile);
}

export function isFile(file: string): boolean {
  try {
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** The program and arguments in a script's `#!` line, without `env`. Empty for any other file. */
export function interpreterOf(file: string): string[] {
  const shebang = /^#!(.*)/.exec(startOf(file))?.[1];
  const words = (shebang?.match(/\S+/g) ?? []).filter((word) => !/^\w+=/.test(word));
  return words[0]?.endsWith('/env') ? words.slice(words[1] === '-S' ? 2 : 1) : words;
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
