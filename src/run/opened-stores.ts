/**
 * A store such as LevelDB leaves the user's files behind when it opens: it deletes some of them, and then
 * appends to a new one. Watching only the user's own files would miss every write to such a store.
 */
import path from 'node:path';
import { fileVersion, type Listing, namesIn } from '../deployments/user-files/file-listing.ts';
import { contains, type UserFiles } from '../deployments/user-files/user-files.ts';

/**
 * Call after the start. Returns the new files of each directory in which the start has deleted one data file
 * and retained another. A start that replaces all of them has reset the directory on purpose, and the
 * project's own directory holds the server's logs beside everything else.
 */
export function successorFiles(files: UserFiles, before: Listing, retained: readonly string[]): string[] {
  const deleted = before
    .changedFiles()
    .filter((file) => fileVersion(file) === undefined && !before.isHidden(file) && !files.isLogOrCache(file));
  const withRetained = new Set(retained.map((file) => path.dirname(file)));
  return [...new Set(deleted.map((file) => path.dirname(file)))]
    .filter((directory) => withRetained.has(directory) && !contains(directory, files.directory))
    .flatMap((directory) => namesIn(directory).map((name) => path.join(directory, name)))
    .filter((file) => !before.has(file) && files.matters(file));
}
