/** The pattern with which a user aims corruption at files. */
import { globPattern } from '../../glob.ts';

/**
 * Whether a path, relative to the data directory, is named by the glob or lies below a directory that is.
 * A glob without a slash applies at any depth.
 */
export function filePattern(glob: string): (path: string) => boolean {
  const pattern = globPattern(glob.includes('/') ? `/${glob.replace(/^\.\//, '')}` : `/**/${glob}`);
  return (path) => pattern.test(`/${path}`);
}

export function problemWithFilePattern(glob: string): string | undefined {
  if (glob === '' || glob.startsWith('/') || glob.split('/').includes('..'))
    return `"file" must be a pattern inside the node's data directory, such as wal/*.log, not "${glob}"`;
  try {
    filePattern(glob);
    return undefined;
  } catch {
    return `"file" has an invalid character class: ${glob}`;
  }
}
