/** What an engine does before a command of a container runs, and what it says if the command cannot run. */
import { getSystemErrorName } from 'node:util';
import { Inode } from '../../sim/inode.ts';
import type { ContainerFiles } from '../../sim/kernel/containers/container-files.ts';
import { nameFiles } from '../../sim/kernel/containers/name-files.ts';
import { attempt, Errno } from '../../sim/kernel/errno.ts';
import { exec, type Invocation } from './guest/exec.ts';
import type { GuestProcess } from './guest/process.ts';

const EXIT = { CANNOT_EXECUTE: 126, NOT_FOUND: 127 } as const;
const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  ENOEXEC: 'exec format error',
  ENOTDIR: 'not a directory',
  ELOOP: 'too many levels of symbolic links',
  E2BIG: 'argument list too long',
};

export interface ContainerCommand extends Omit<Invocation, 'file'> {
  readonly PATH: string;
  /** No other command has run since the container started. */
  readonly isFirst: boolean;
}

/** Returns false if the process has ended instead. */
export function startInContainer(
  process: GuestProcess,
  container: ContainerFiles,
  { argv, environment, PATH, isFirst }: ContainerCommand,
): boolean {
  const { files, task } = process;
  if (isFirst) container.mount(nameFiles(task.process.machine, container.spec));
  const entered = attempt(() => {
    container.makeDirectory(task.cwd);
    files.startIn(container.locate(task.cwd));
  });
  if (entered instanceof Errno)
    return refuse(process, EXIT.CANNOT_EXECUTE, `chdir to cwd ("${task.cwd}"): ${reasonOf(entered.code)}`);
  const [name = ''] = argv;
  const file = name.includes('/') ? name : inPath(process, name, PATH);
  if (file === undefined)
    return refuse(process, EXIT.NOT_FOUND, `exec: "${name}": executable file not found in $PATH`);
  const result = attempt(() => exec(process.firstThread, { file, argv, environment }));
  if (result === 0) return task.isAlive;
  const code = result instanceof Errno ? result.code : getSystemErrorName(result);
  return refuseExec(process, name, code);
}

/** Ends the process of a program whose `execve` has failed with `code`. */
export function refuseExec(process: GuestProcess, name: string, code: string): false {
  const exitCode = code === 'ENOENT' ? EXIT.NOT_FOUND : EXIT.CANNOT_EXECUTE;
  return refuse(process, exitCode, `exec: "${name}": ${reasonOf(code)}`);
}

function inPath({ files }: GuestProcess, name: string, PATH: string): string | undefined {
  const isProgram = (file: string): boolean => {
    const { entry } = files.find(files.absolute(file), true);
    return entry instanceof Inode && (files.vfs.tree.attributes(entry).mode & 0o111) !== 0;
  };
  return PATH.split(':')
    .map((directory) => `${directory || '.'}/${name}`)
    .find((file) => attempt(() => isProgram(file)) === true);
}

function reasonOf(code: string): string {
  return REASONS[code] ?? code;
}

function refuse(process: GuestProcess, code: number, message: string): false {
  process.onOutput('stderr', Buffer.from(`${message}\n`));
  process.end({ code });
  return false;
}
