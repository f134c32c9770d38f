/** Paths into faultline's own tree that users' commands and option files name, and that have since moved. */
import { existsSync } from 'node:fs';

const FORMER_EXTERNAL = /(?<=(?:^|[\\/])targets[\\/])foreign(?=[\\/][^\\/])/;

/** The file's new path if it has moved; otherwise `file`, whether or not it exists. */
export function currentPath(file: string): string {
  const moved = file.replace(FORMER_EXTERNAL, 'external');
  return moved !== file && !existsSync(file) && existsSync(moved) ? moved : file;
}
