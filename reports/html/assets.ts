/**
 * Reads the templates, styles and scripts of the page. They ship uncompiled and are found from the package
 * root, both from source and from compiled code.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { assert } from '../../src/index.ts';

const DIRECTORY = join('reports', 'html');

/** The nearest ancestor directory that holds the package. */
function packageRoot(): string {
  let directory = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(directory, 'package.json'))) {
    const parent = dirname(directory);
    assert(parent !== directory, 'the page is part of a package');
    directory = parent;
  }
  return directory;
}

/** The text of a file in this source directory. */
export function readAsset(name: string): string {
  return readFileSync(join(packageRoot(), DIRECTORY, name), 'utf8');
}
