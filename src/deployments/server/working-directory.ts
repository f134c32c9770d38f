/** Where the programs of a server run, on every deployment. */
import { statSync } from 'node:fs';
import path from 'node:path';
import type { ServerCommand } from '../../target/server-target.ts';

export interface WorkingDirectory {
  readonly cwd: string;
  /** Whether it is the data directory or inside it. faultline creates only such a directory. */
  readonly isInData: boolean;
}

export function workingDirectory(
  command: Pick<ServerCommand, 'workingDirectory'>,
  dataDirectory: string,
): WorkingDirectory {
  const cwd = path.resolve(dataDirectory, command.workingDirectory ?? '.');
  return { cwd, isInData: path.relative(dataDirectory, cwd).split(path.sep)[0] !== '..' };
}

/** Why no program can run there, as far as this machine's files show. */
export function whyNotEntered({ cwd, isInData }: WorkingDirectory): string | undefined {
  if (isInData || statSync(cwd, { throwIfNoEntry: false })?.isDirectory()) return undefined;
  return `its workingDirectory ${cwd} is not a directory`;
}
