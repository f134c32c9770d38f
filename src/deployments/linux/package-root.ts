/** Finds the package directory, from the sources, the compiled modules and the bundle alike. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT: string = packageRoot(dirname(fileURLToPath(import.meta.url)));

/** The nearest directory with a package.json. */
function packageRoot(directory: string): string {
  if (existsSync(join(directory, 'package.json')) || dirname(directory) === directory) return directory;
  return packageRoot(dirname(directory));
}
