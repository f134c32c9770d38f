/** Checks that system programs are installed before they are needed. */
import { accessSync, constants } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';

/** The programs that are not found. An absolute path is not looked up in PATH. */
export function missingPrograms(names: readonly string[]): string[] {
  const directories = (process.env.PATH ?? '').split(delimiter);
  return names.filter((name) =>
    isAbsolute(name)
      ? !isExecutable(name)
      : !directories.some((directory) => isExecutable(join(directory, name))),
  );
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
